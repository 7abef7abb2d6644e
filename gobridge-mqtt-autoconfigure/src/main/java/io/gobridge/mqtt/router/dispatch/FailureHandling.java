package io.gobridge.mqtt.router.dispatch;

import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttFailureDecision;
import org.jspecify.annotations.Nullable;

/** Decides and carries out what follows when a delivery of one route is not handled. */
public interface FailureHandling extends Recovery {

	/** Whether the settings follow a failure with a retry or a probe. */
	boolean mayPass(Throwable failure);

	/**
	 * Counts a message that is about to become a dead letter.
	 * @return whether {@code dead-letter.hourly-limit-per-topic} drops it instead
	 */
	boolean exceedsHourlyLimit(MqttDelivery message, DeadLetterCode code, @Nullable Throwable failure);

	/**
	 * The session stops before the next attempt. The broker keeps what has not been
	 * acknowledged; a QoS 0 message exists nowhere else.
	 */
	void leave(RoutedDelivery delivery, Throwable failure);

	/**
	 * Leaves a message without calling the handler if the route has ended in an outage.
	 * Otherwise each message would delay the end with an attempt that fails.
	 * @return whether it did
	 */
	boolean turnsAway(RoutedDelivery delivery);

	KeyWaits waits();

	/** The message has crashed earlier processes, and is given up without a call. */
	void crashed(RoutedDelivery delivery);

	/**
	 * Decides about a stored retry that has failed again, on a thread that may block.
	 * @param message the message before this attempt
	 * @param then gets the decision: {@link MqttFailureDecision#DEFAULT} if the message
	 * waits out an outage, {@code null} if the session stops
	 */
	void decideLater(DeadLetter message, Throwable failure, Consumer<@Nullable MqttFailureDecision> then);

	/** A QoS 0 message found no room in its lane. */
	void shed();

}
