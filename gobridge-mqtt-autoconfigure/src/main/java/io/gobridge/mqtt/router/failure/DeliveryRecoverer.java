package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import io.gobridge.mqtt.router.traffic.ArrivalOutcome;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Carries out the decision about a delivery that a route has given up: dead letter, drop,
 * redelivery or stored retry. The caller must have the sole right to end the delivery,
 * from {@link RoutedDelivery#takeSettlement}. The route continues with its next message
 * while a record is written, and the acknowledgement follows the write.
 */
public final class DeliveryRecoverer {

	private final RouterContext context;

	private final RedeliveryCounter redeliveries;

	private final @Nullable DeadLetterWriter deadLetters;

	private final @Nullable StoredRetries retries;

	private final FailureLog log;

	public DeliveryRecoverer(RouterContext context, RedeliveryCounter redeliveries,
			@Nullable DeadLetterWriter deadLetters, @Nullable StoredRetries retries, FailureLog log) {
		this.context = context;
		this.redeliveries = redeliveries;
		this.deadLetters = deadLetters;
		this.retries = retries;
		this.log = log;
	}

	CompletableFuture<SettlementResult> recover(RoutedDelivery delivery, HandlingFailure failure,
			MqttFailureDecision decision) {
		if (decision != MqttFailureDecision.DUPLICATE) {
			delivery.route().registration().countFailed();
		}
		return switch (decision) {
			case DUPLICATE -> duplicate(delivery);
			case DEFAULT, RETRY, DEAD_LETTER -> deadLetter(delivery, failure);
			case DROP -> drop(delivery, failure);
			case REDELIVER -> redeliver(delivery, failure);
			case RETRY_LATER -> retryLater(delivery, failure);
		};
	}

	/** Stops counting the redeliveries of a message. */
	void released(RoutedDelivery delivery) {
		this.redeliveries.ended(delivery);
	}

	/**
	 * Creates a route's hourly limit on dead letters. Without a dead-letter store there
	 * is no limit, since all failed messages are dropped anyway.
	 */
	HourlyLimit newHourlyLimit() {
		return new HourlyLimit((this.deadLetters != null) ? this.context.settings().hourlyLimit() : null,
				this.context.clock()::nanoTime);
	}

	private static CompletableFuture<SettlementResult> duplicate(RoutedDelivery delivery) {
		delivery.route().registration().countDuplicate();
		return delivery.releaseAndTell(ArrivalOutcome.DUPLICATE);
	}

	private CompletableFuture<SettlementResult> drop(RoutedDelivery delivery, HandlingFailure failure) {
		this.log.log(Level.ERROR, delivery, failure, "is acknowledged and dropped", "were acknowledged and dropped");
		delivery.route().registration().countDropped();
		this.context.statistics().failed(delivery.routeId(), FailureOutcome.DROPPED);
		return giveUp(delivery, failure, ArrivalOutcome.DROPPED);
	}

	private CompletableFuture<SettlementResult> deadLetter(RoutedDelivery delivery, HandlingFailure failure) {
		if (this.deadLetters == null) {
			return drop(delivery, failure);
		}
		if (failure.overLimit().getAsBoolean()) {
			delivery.route().registration().countDropped();
			this.context.statistics().overHourlyLimit(delivery.routeId(), delivery.delivery().topic());
			return giveUp(delivery, failure, ArrivalOutcome.DROPPED);
		}
		return write(this.deadLetters, delivery, failure).handle((metadata, unwritten) -> {
			if (metadata == null) {
				return delivery.isAtMostOnce() ? drop(delivery, failure) : delivery.leaveAndTell();
			}
			this.log.log(Level.ERROR, delivery, failure,
					"is kept as dead letter " + metadata.id() + ". " + Runbook.DEAD_LETTERS_GROWING,
					"became dead letters");
			delivery.route().registration().countDeadLettered();
			this.context.statistics().failed(delivery.routeId(), FailureOutcome.DEAD_LETTERED);
			return giveUp(delivery, failure, ArrivalOutcome.DEAD_LETTERED);
		}).thenCompose((settled) -> settled);
	}

	private CompletableFuture<SettlementResult> giveUp(RoutedDelivery delivery, HandlingFailure failure,
			ArrivalOutcome outcome) {
		this.context.ports().errorReplies().givenUp(delivery.delivery(), failure.code(), delivery.context()::run);
		return delivery.releaseAndTell(outcome);
	}

	/**
	 * Stores a message for a later retry. If the store of retries is full or the write
	 * fails, the message becomes a dead letter.
	 */
	private CompletableFuture<SettlementResult> retryLater(RoutedDelivery delivery, HandlingFailure failure) {
		if (this.retries == null || !this.retries.hasRoom()) {
			return deadLetter(delivery, failure);
		}
		return write(this.retries.writer(), delivery, failure).handle((metadata, unwritten) -> {
			if (metadata == null) {
				return (delivery.isAtMostOnce() || delivery.isOwed()) ? deadLetter(delivery, failure)
						: delivery.leaveAndTell();
			}
			this.log.log(Level.WARN, delivery, failure, "is stored and tried again later",
					"were stored to be tried again later");
			delivery.route().registration().countStoredForLater();
			this.context.statistics().failed(delivery.routeId(), FailureOutcome.RETRY_LATER);
			return delivery.releaseAndTell(ArrivalOutcome.RETRY_LATER);
		}).thenCompose((settled) -> settled);
	}

	/**
	 * Has the message delivered again, or drops it if that is impossible. A broker
	 * redelivers only on a new connection (MQTT 5, section 4.4), and never at QoS 0 or to
	 * an ephemeral session. A message that has been redelivered too often is given up.
	 */
	private CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery, HandlingFailure failure) {
		Settlement settlement = delivery.settlement();
		if (settlement == null || !settlement.canRedeliver()) {
			return drop(delivery, failure);
		}
		if (!this.redeliveries.mayLeave(delivery, settlement.round())) {
			return deadLetter(delivery, failure);
		}
		this.log.log(Level.WARN, delivery, failure, "is left to " + settlement.source(),
				"were left to " + settlement.source());
		this.context.statistics().failed(delivery.routeId(), FailureOutcome.REDELIVERED);
		CompletableFuture<SettlementResult> result = delivery.leaveAndTell();
		delivery.route().registration().countRedelivered();
		settlement.requestRedelivery();
		return result;
	}

	private CompletableFuture<DeadLetterMetadata> write(FailedMessageWriter writer, RoutedDelivery delivery,
			HandlingFailure failure) {
		Supplier<DeadLetter> letter = () -> letter(delivery, failure);
		return delivery.isAtMostOnce() ? writer.writeOnce(letter, delivery.context())
				: writer.write(letter, delivery::isOwed, delivery.context());
	}

	private DeadLetter letter(RoutedDelivery delivery, HandlingFailure failure) {
		DeadLetter.Builder letter = DeadLetter.of(delivery.delivery(), failure.code(), this.context.clock().now())
			.route(delivery.routeId())
			.attempts(delivery.attempts());
		if (failure.cause() != null) {
			letter.exception(failure.cause());
		}
		if (failure.reason() != null) {
			letter.reason(failure.reason());
		}
		return letter.build();
	}

}
