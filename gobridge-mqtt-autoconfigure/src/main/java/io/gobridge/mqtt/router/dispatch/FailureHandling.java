package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.support.HeldKey;
import org.jspecify.annotations.Nullable;

/** Decides and carries out what follows when a delivery of one route is not handled. */
public interface FailureHandling {

	/**
	 * A handler threw. Retries on the same thread, so that the lane keeps its order. In
	 * an outage it returns early, and holds the lane until the message is done. If
	 * failures are isolated, it holds the message's key instead, and returns at once.
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	void failed(RoutedDelivery delivery, Throwable failure);

	/** Whether the settings follow a failure with a retry or a probe. */
	boolean mayPass(Throwable failure);

	/**
	 * Runs the rest of a batch later if a message of its lane waits out an outage.
	 * @param next any message of the rest
	 * @return {@code false} if none waits, so that the caller has to continue
	 */
	boolean postpones(RoutedDelivery next, Runnable rest);

	/**
	 * The stage that a handler returned has failed. Its lane has moved on, so the retries
	 * run beside it.
	 * @param place what {@link #nextPlace()} returned when the handler returned
	 * @param ended runs after the last retry
	 */
	void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended);

	/** Numbers the stages of a route, which resumes in this order after an outage. */
	long nextPlace();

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

	/**
	 * Holds the key of a message that is not to be attempted yet. No earlier message of
	 * the key may still wait for its call.
	 * @return whether it did
	 */
	boolean holdsBack(RoutedDelivery delivery);

	/** Whether a message is likely to fail or to be held, and so stays out of batches. */
	boolean runsAlone(RoutedDelivery delivery);

	/** The calling thread calls the handler, until it closes the result. */
	CallScope beginCall(RoutedDelivery delivery);

	/** The handler has succeeded. Duplicates and skipped messages do not count. */
	void succeeded(RoutedDelivery delivery);

	int heldKeyCount();

	/** The held keys that have waited longest. */
	List<HeldKey> heldKeys(int limit);

	/** The message has crashed earlier processes, and is given up without a call. */
	void crashed(RoutedDelivery delivery);

	/** The handler has rejected the message. */
	CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason);

	/** The handler wants the message delivered again. */
	CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery);

	/**
	 * Decides about a stored retry that has failed again, on a thread that may block.
	 * @param message the message before this attempt
	 * @param then gets the decision: {@link MqttFailureDecision#DEFAULT} if the message
	 * waits out an outage, {@code null} if the session stops
	 */
	void decideLater(DeadLetter message, Throwable failure, Consumer<@Nullable MqttFailureDecision> then);

	/** The route has handled a message or given it up, so earlier failures are void. */
	void released(RoutedDelivery delivery);

	/** A QoS 0 message found no room in its lane. */
	void shed();

	/** Ends with the call of a handler. */
	interface CallScope extends AutoCloseable {

		CallScope NONE = () -> {
		};

		@Override
		void close();

	}

}
