package io.gobridge.mqtt.router.dispatch;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.SettlementResult;

/**
 * Reacts to the outcome of a handler's call, for example by retrying the delivery.
 */
public interface Recovery {

	/**
	 * Called when a handler has thrown. The calling thread runs the retries before the
	 * lane's next message, so that the lane keeps its order. In an outage the whole lane
	 * waits for the message. With {@code route.isolate-failures}, only the message's
	 * order key waits.
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	void failed(RoutedDelivery delivery, Throwable failure);

	/**
	 * Called when the stage that a handler returned has failed. The lane did not wait for
	 * the stage, so the retries run on another thread.
	 * @param place the stage's sequence number, from {@link #nextPlace()}
	 * @param ended runs after the last retry
	 */
	void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended);

	/**
	 * Returns the next sequence number for a stage that a handler has returned. After an
	 * outage, failed stages are retried in this order.
	 */
	default long nextPlace() {
		return 0;
	}

	/**
	 * Called on the handler's thread before a call. The caller closes the result when the
	 * call ends.
	 */
	default CallScope beginCall(RoutedDelivery delivery) {
		return CallScope.NONE;
	}

	/**
	 * Called when the handler has succeeded, but not for duplicates or skipped messages.
	 */
	default void succeeded(RoutedDelivery delivery) {
	}

	/** The handler has rejected the message. */
	CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason);

	/** The handler wants the message delivered again. */
	CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery);

	/**
	 * Called when the route has handled a message or given it up, so that its earlier
	 * failures can be forgotten.
	 */
	default void released(RoutedDelivery delivery) {
	}

}
