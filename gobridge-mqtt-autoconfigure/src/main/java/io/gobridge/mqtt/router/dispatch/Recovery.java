package io.gobridge.mqtt.router.dispatch;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.SettlementResult;

/** What follows the outcomes of one delivery. */
public interface Recovery {

	/**
	 * A handler threw. Its retries become the next steps of the calling worker, so that
	 * the lane keeps its order. In an outage the lane is held until the message is done,
	 * or the message's key if failures are isolated.
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	void failed(RoutedDelivery delivery, Throwable failure);

	/**
	 * The stage that a handler returned has failed. Its lane has moved on, so the retries
	 * run beside it.
	 * @param place what {@link #nextPlace()} returned when the handler returned
	 * @param ended runs after the last retry
	 */
	void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended);

	/** Numbers the stages of a route, which resumes in this order after an outage. */
	default long nextPlace() {
		return 0;
	}

	/** The calling thread calls the handler, until it closes the result. */
	default CallScope beginCall(RoutedDelivery delivery) {
		return CallScope.NONE;
	}

	/** The handler has succeeded. Duplicates and skipped messages do not count. */
	default void succeeded(RoutedDelivery delivery) {
	}

	/** The handler has rejected the message. */
	CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason);

	/** The handler wants the message delivered again. */
	CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery);

	/** The route has handled a message or given it up, so earlier failures are void. */
	default void released(RoutedDelivery delivery) {
	}

}
