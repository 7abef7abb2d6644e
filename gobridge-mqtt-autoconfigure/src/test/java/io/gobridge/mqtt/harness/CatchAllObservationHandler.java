package io.gobridge.mqtt.harness;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;

/** A handler that is told of every observation. */
public interface CatchAllObservationHandler extends ObservationHandler<Observation.Context> {

	@Override
	default boolean supportsContext(Observation.Context context) {
		return true;
	}

}
