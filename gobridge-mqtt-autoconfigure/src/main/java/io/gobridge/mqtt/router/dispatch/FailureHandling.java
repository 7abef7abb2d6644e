package io.gobridge.mqtt.router.dispatch;

import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Decides and carries out what follows when a delivery of one route is not handled.
 */
public interface FailureHandling extends Recovery {

	/**
	 * Whether the route's settings treat a failure as temporary, which means that the
	 * route retries the message or waits for an outage to end.
	 */
	boolean mayPass(Throwable failure);

	/**
	 * Counts a message that is about to become a dead letter.
	 * @return whether {@code dead-letter.hourly-limit-per-topic} drops it instead
	 */
	boolean exceedsHourlyLimit(MqttDelivery message, DeadLetterCode code, @Nullable Throwable failure);

	/**
	 * Stops trying a failed message, because the session stops before the next attempt.
	 * The broker or the inbox keeps the message. A QoS 0 message that exists nowhere else
	 * is given up.
	 */
	void leave(RoutedDelivery delivery, Throwable failure);

	/**
	 * If the route is being stopped or removed during an outage, treats the delivery as
	 * {@link #leave} does, without calling the handler. Otherwise each queued message
	 * would delay the stop with an attempt that fails.
	 * @return whether the caller must skip the handler
	 */
	boolean turnsAway(RoutedDelivery delivery);

	KeyWaits waits();

	/**
	 * Gives up a message that has crashed earlier processes, without calling the handler.
	 */
	void crashed(RoutedDelivery delivery);

	/**
	 * Decides what becomes of a message that was stored for a later retry and has failed
	 * again. The decision is made on a thread that may block.
	 * @param message the stored record, as it was before this attempt
	 * @param then gets the verdict
	 */
	void decideLater(DeadLetter message, Throwable failure, Consumer<FailureVerdict> then);

	/**
	 * Reports that a QoS 0 message was dropped because the queue in front of its handler
	 * was full.
	 */
	void shed();

}
