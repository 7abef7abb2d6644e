package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureHandling;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What becomes of a delivery whose handler has failed: retry in place if a retry can
 * help, then the end that the route chose.
 */
public final class FailurePolicy implements FailureHandling {

	private static final Logger logger = LoggerFactory.getLogger(FailurePolicy.class);

	private final Route route;

	private final FailureDecisions decisions;

	private final DeliveryRecoverer recoverer;

	private final Executor retryLater;

	private final HandlerLife life;

	private final FailureLog log;

	/**
	 * Creates the policy of one route.
	 * @param retryLater runs the retries of a handler that failed after it had returned
	 */
	public FailurePolicy(Route route, FailureDecisions decisions, DeliveryRecoverer recoverer, Executor retryLater,
			HandlerLife life, FailureLog log) {
		this.route = route;
		this.decisions = decisions;
		this.recoverer = recoverer;
		this.retryLater = retryLater;
		this.life = life;
		this.log = log;
	}

	@Override
	public void failed(RoutedDelivery delivery, Throwable failure) {
		if (delivery.isSettled()) {
			delivery.context()
				.run(() -> logger.warn(
						"Route '{}': the handler failed after it had settled the message on {}. It is not "
								+ "tried again",
						this.route.id(), TopicNames.printable(delivery.delivery().topic()), failure));
			if (failure instanceof Error) {
				delivery.settledOrUnwritten(failure);
			}
			return;
		}
		Throwable last = failure;
		// Each late rollback enters here anew, and must not restart the count.
		int first = (failure instanceof DeferredAcknowledgment.RolledBackException) ? delivery.attempts() : 1;
		MqttFailureDecision decision = decide(delivery, last, first);
		for (int attempt = first + 1; decision == MqttFailureDecision.RETRY; attempt++) {
			Duration delay = this.decisions.retry().delayAfter(attempt - 1);
			if (attempt == 2) {
				this.log.log(Level.WARN, delivery, HandlingFailure.of(last),
						"is retried in " + delay.toMillis() + " ms", "were retried");
			}
			if (!this.life.waitBeforeRetry(delay)) {
				leave(delivery, last);
				return;
			}
			// Settled by hand in the meantime: the handler does not begin again.
			if (delivery.isSettled()) {
				return;
			}
			try {
				delivery.attemptAndWait();
				if (!this.life.isStopped()) {
					delivery.completed();
					return;
				}
			}
			catch (Throwable ex) {
				last = ex;
			}
			decision = decide(delivery, last, attempt);
		}
		end(delivery, last, decision);
	}

	/** Nobody is asked about a failure that our own interrupt has caused. */
	private MqttFailureDecision decide(RoutedDelivery delivery, Throwable failure, int attempt) {
		this.life.clearInterrupt();
		return this.life.isStopped() ? MqttFailureDecision.DEAD_LETTER
				: delivery.context().call(() -> this.decisions.decide(delivery.delivery(), failure, attempt));
	}

	@Override
	public void failedLater(RoutedDelivery delivery, Throwable failure, Runnable ended) {
		try {
			this.retryLater.execute(() -> {
				try {
					failed(delivery, failure);
				}
				finally {
					ended.run();
				}
			});
		}
		catch (RejectedExecutionException ex) {
			// Stopping: left unacknowledged.
			logger.debug("Route '{}': no retry after the stop of the session", this.route.id());
			ended.run();
		}
	}

	@Override
	public void leave(RoutedDelivery delivery, Throwable failure) {
		if (delivery.qos() == 0 && !this.life.isStopped()) {
			end(delivery, failure, this.decisions.end());
		}
		else if (delivery.takeSettlement()) {
			boolean kept = delivery.qos() > 0;
			this.log.log(Level.WARN, delivery, HandlingFailure.of(failure),
					(kept ? "is left to the broker" : "is dropped") + ", since the session stops",
					(kept ? "were left to the broker" : "were dropped") + " by a stop");
			delivery.leaveAndTell();
		}
	}

	private void end(RoutedDelivery delivery, Throwable failure, MqttFailureDecision decision) {
		if (!delivery.takeSettlement()) {
			return;
		}
		if (this.life.isStopped()) {
			// It was our interrupt that the handler ran into: the broker keeps the
			// message.
			delivery.context()
				.run(() -> logger.warn(
						"Route '{}': the handler of the message on {} did not end before the session "
								+ "stopped. The message is left to the broker",
						this.route.id(), TopicNames.printable(delivery.delivery().topic())));
			delivery.leaveAndTell();
		}
		else {
			this.recoverer.recover(delivery, HandlingFailure.of(failure), decision);
		}
	}

	@Override
	public CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason) {
		return delivery.takeSettlement()
				? this.recoverer.recover(delivery, HandlingFailure.rejected(reason), MqttFailureDecision.DEAD_LETTER)
				: delivery.alreadySettled();
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery) {
		return delivery.takeSettlement()
				? this.recoverer.recover(delivery, HandlingFailure.leftByHandler(), MqttFailureDecision.REDELIVER)
				: delivery.alreadySettled();
	}

	@Override
	public void released(RoutedDelivery delivery) {
		this.recoverer.released(delivery);
	}

	@Override
	public void decideLater(DeadLetter message, Throwable failure, Consumer<@Nullable MqttFailureDecision> then) {
		try {
			this.retryLater.execute(() -> then.accept(this.life.isStopped() ? null
					: this.decisions.decide(message.delivery(), failure, message.metadata().attempts() + 1)));
		}
		catch (RejectedExecutionException ex) {
			then.accept(null);
		}
	}

	@Override
	public void shed() {
		this.log.shed(this.route);
	}

}
