package io.gobridge.mqtt.router;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.runtime.SessionClock;
import org.slf4j.event.Level;

/**
 * Stores the message, to be handled again later, and acknowledges it when that is
 * durable. If the store will not take it, or is full, it becomes a dead letter.
 */
final class RetryLaterEnding implements FailureEnding {

	private final StoredRetries retries;

	private final SessionClock clock;

	private final RouterStatistics statistics;

	private final FailureEnding deadLetter;

	private final FailureLog log;

	RetryLaterEnding(StoredRetries retries, SessionClock clock, RouterStatistics statistics, FailureEnding deadLetter,
			FailureLog log) {
		this.retries = retries;
		this.clock = clock;
		this.statistics = statistics;
		this.deadLetter = deadLetter;
		this.log = log;
	}

	@Override
	public CompletableFuture<SettlementResult> end(Route route, RoutedDelivery delivery, HandlingFailure failure) {
		if (!this.retries.hasRoom()) {
			return this.deadLetter.end(route, delivery, failure);
		}
		CompletableFuture<DeadLetterMetadata> stored = this.retries.writes()
			.write(route, delivery, failure, this.clock.now());
		return stored.handle((metadata, unwritten) -> {
			if (metadata != null) {
				this.log.log(Level.WARN, route, delivery, failure, "is stored and tried again later",
						"were stored to be tried again later");
				route.registration().countStoredForLater();
				this.statistics.failed(route.id(), RouterStatistics.FailureOutcome.RETRY_LATER);
				return delivery.releaseAndTell();
			}
			return (delivery.qos() == 0 || delivery.isOwed()) ? this.deadLetter.end(route, delivery, failure)
					: delivery.leaveAndTell();
		}).thenCompose((settled) -> settled);
	}

}
