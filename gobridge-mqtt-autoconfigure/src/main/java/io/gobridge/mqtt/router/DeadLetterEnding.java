package io.gobridge.mqtt.router;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.runtime.SessionClock;
import org.slf4j.event.Level;

/**
 * Writes the message to the dead-letter store, and acknowledges it when that is durable.
 * The lane continues in the meantime; the acknowledgement is still sent in its order.
 */
final class DeadLetterEnding implements FailureEnding {

	private final DeadLetterWrites writes;

	private final SessionClock clock;

	private final RouterStatistics statistics;

	private final FailureEnding atMostOnce;

	private final FailureLog log;

	private final ErrorReplies errorReplies;

	/**
	 * Creates the ending.
	 * @param atMostOnce the end of a QoS 0 message that cannot be written
	 */
	DeadLetterEnding(DeadLetterWrites writes, SessionClock clock, RouterStatistics statistics, FailureEnding atMostOnce,
			FailureLog log, ErrorReplies errorReplies) {
		this.writes = writes;
		this.clock = clock;
		this.statistics = statistics;
		this.atMostOnce = atMostOnce;
		this.log = log;
		this.errorReplies = errorReplies;
	}

	@Override
	public CompletableFuture<SettlementResult> end(Route route, RoutedDelivery delivery, HandlingFailure failure) {
		CompletableFuture<DeadLetterMetadata> written = this.writes.write(route, delivery, failure, this.clock.now());
		return written.handle((metadata, unwritten) -> {
			if (metadata != null) {
				return deadLettered(route, delivery, failure, metadata);
			}
			return (delivery.qos() == 0) ? this.atMostOnce.end(route, delivery, failure) : delivery.leaveAndTell();
		}).thenCompose((settled) -> settled);
	}

	private CompletableFuture<SettlementResult> deadLettered(Route route, RoutedDelivery delivery,
			HandlingFailure failure, DeadLetterMetadata metadata) {
		this.log.log(Level.ERROR, route, delivery, failure,
				"is kept as dead letter " + metadata.id() + ". " + Runbook.DEAD_LETTERS_GROWING, "became dead letters");
		route.registration().countDeadLettered();
		this.statistics.failed(route.id(), RouterStatistics.FailureOutcome.DEAD_LETTERED);
		this.errorReplies.givenUp(delivery.delivery(), failure.code(), delivery.context()::run);
		return delivery.releaseAndTell();
	}

}
