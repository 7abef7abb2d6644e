package io.gobridge.mqtt.router;

import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/**
 * A delivery whose handler is about to be called, as observers see it.
 */
public interface HandlerAttempt {

	/** The id of the route. */
	String routeId();

	/** The message, or the first one of a batch. */
	MqttDelivery delivery();

	/** What the thread of the handler is marked with. */
	DeliveryContext named();

	/** How many attempts there were before this one. */
	int attempts();

	/** Whether it is a dead letter that is being handled again. */
	boolean isRedriven();

	/** Keeps the observation of this attempt for whatever follows. */
	void observed(Observation observation);

	/**
	 * Calls the handler.
	 * @return completes when the handler has, or {@code null} if it has already
	 * @throws Exception what the handler throws
	 */
	@Nullable CompletionStage<?> attempt() throws Exception;

}
