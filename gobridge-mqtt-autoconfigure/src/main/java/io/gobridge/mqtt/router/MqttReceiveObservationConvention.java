package io.gobridge.mqtt.router;

import io.gobridge.mqtt.router.MqttReceiveObservation.HighCardinalityKeys;
import io.gobridge.mqtt.router.MqttReceiveObservation.LowCardinalityKeys;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * Names of {@code gobridge.mqtt.receive}: one observation for every attempt of a handler.
 * A bean of this type replaces them. A topic is not a low cardinality value.
 *
 * @see MqttReceiveObservation
 */
public interface MqttReceiveObservationConvention extends ObservationConvention<MqttReceiveContext> {

	/** Route and session; the topic only in traces. */
	MqttReceiveObservationConvention DEFAULT = new MqttReceiveObservationConvention() {
	};

	@Override
	default boolean supportsContext(Observation.Context context) {
		return context instanceof MqttReceiveContext;
	}

	@Override
	default String getName() {
		return "gobridge.mqtt.receive";
	}

	@Override
	default String getContextualName(MqttReceiveContext context) {
		return context.route() + " receive";
	}

	@Override
	default KeyValues getLowCardinalityKeyValues(MqttReceiveContext context) {
		if (context.lowDefaults == null) {
			context.lowDefaults = KeyValues.of(LowCardinalityKeys.ROUTE.withValue(context.route()),
					LowCardinalityKeys.SESSION.withValue(context.delivery().session()));
		}
		return context.lowDefaults;
	}

	@Override
	default KeyValues getHighCardinalityKeyValues(MqttReceiveContext context) {
		if (context.highDefaults == null) {
			// In the order of their keys, so that they need no sorting.
			context.highDefaults = KeyValues.of(HighCardinalityKeys.TOPIC.withValue(context.delivery().topic()),
					HighCardinalityKeys.SYSTEM.withValue("mqtt"),
					HighCardinalityKeys.ATTEMPT.withValue(Integer.toString(context.attempt())),
					HighCardinalityKeys.QOS.withValue(Integer.toString(context.delivery().qos())),
					HighCardinalityKeys.REDRIVEN.withValue(Boolean.toString(context.isRedriven())));
		}
		return context.highDefaults;
	}

}
