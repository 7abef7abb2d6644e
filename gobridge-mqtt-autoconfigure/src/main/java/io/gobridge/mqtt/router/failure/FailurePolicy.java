package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureHandling;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What becomes of a delivery whose handler has failed: wait out an outage, retry in place
 * if a retry can help, then the end that the route chose.
 */
public final class FailurePolicy implements FailureHandling {

	private static final Logger logger = LoggerFactory.getLogger(FailurePolicy.class);

	/** How soon a wait notices a pause, a removal or the end of the connection. */
	private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

	private final Route route;

	private final FailureDecisions decisions;

	private final Outages outages;

	/** One for each lane of a route that waits out outages. */
	private final List<OutageLine> lines = new ArrayList<>(0);

	private final AtomicLong places = new AtomicLong();

	private final DeliveryRecoverer recoverer;

	private final Executor retryLater;

	private final HandlerLife life;

	private final FailureLog log;

	/** The outage during which the session began to stop or the route was removed. */
	private volatile @Nullable Throwable abandoned;

	/**
	 * Creates the policy of one route.
	 * @param retryLater runs the retries of a handler that failed after it had returned
	 */
	public FailurePolicy(Route route, FailureDecisions decisions, Outages outages, DeliveryRecoverer recoverer,
			Executor retryLater, HandlerLife life, FailureLog log) {
		this.route = route;
		this.decisions = decisions;
		this.recoverer = recoverer;
		this.retryLater = retryLater;
		this.life = life;
		this.log = log;
		this.outages = outages;
		for (int i = 0; outages.waits() && i < route.lanes(); i++) {
			this.lines.add(new OutageLine(route.lane(i), retryLater, life));
		}
	}

	@Override
	public void failed(RoutedDelivery delivery, Throwable failure) {
		failed(delivery, failure, this.outages.failed(delivery.delivery()), false);
	}

	/**
	 * Handles a failure to its end.
	 * @param old whether it has waited in line, so that the outage may be over by now
	 */
	private void failed(RoutedDelivery delivery, Throwable failure, Outages.Wait wait, boolean old) {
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
		try {
			retry(delivery, failure, wait, old);
		}
		finally {
			wait.end();
		}
	}

	private void retry(RoutedDelivery delivery, Throwable failure, Outages.Wait wait, boolean old) {
		Throwable last = failure;
		// Each late rollback enters here anew, and must not restart the count.
		int first = (failure instanceof DeferredAcknowledgment.RolledBackException) ? delivery.attempts() : 1;
		for (int attempt = first;; attempt++) {
			int counted = attempt - delivery.probes();
			boolean overdue = old && attempt == first;
			MqttFailureDecision decision = decide(delivery, last, attempt, counted, overdue || wait.excuses(last));
			boolean probe = decision == MqttFailureDecision.DEFAULT;
			if (!probe) {
				wait.end();
				if (decision != MqttFailureDecision.RETRY) {
					end(delivery, last, decision);
					return;
				}
			}
			boolean due = probe ? awaitProbe(delivery, last, wait, overdue) : awaitRetry(delivery, last, counted);
			if (!due) {
				return;
			}
			last = probe ? probe(delivery) : attempt(delivery);
			if (last == null) {
				return;
			}
		}
	}

	/** Returns whether the handler is to be called again. */
	private boolean awaitRetry(RoutedDelivery delivery, Throwable failure, int attempts) {
		Duration delay = this.decisions.retry().delayAfter(attempts);
		if (attempts == 1) {
			this.log.log(Level.WARN, delivery, HandlingFailure.of(failure), "is retried in " + delay.toMillis() + " ms",
					"were retried");
		}
		if (!this.life.waitBeforeRetry(delay)) {
			leave(delivery, failure);
			return false;
		}
		// Settled by hand in the meantime: the handler does not begin again.
		return !delivery.isSettled();
	}

	/** Returns whether the handler is to be called again. */
	private boolean awaitProbe(RoutedDelivery delivery, Throwable failure, Outages.Wait wait, boolean atOnce) {
		Duration left = atOnce ? Duration.ZERO : wait.nextDelay();
		boolean reported = false;
		while (!delivery.isSettled()) {
			if (wait.mustLeave() || !this.life.mayBegin()) {
				abandon(delivery, failure);
				return false;
			}
			if (comesAgain(delivery)) {
				leave(delivery, failure, "its connection has ended");
				return false;
			}
			boolean due = left.compareTo(Duration.ZERO) <= 0 && !this.route.lane(0).isPaused();
			if (this.route.isRemoved() || (due && !wait.postponesProbe(failure))) {
				return delivery.begins();
			}
			if (!reported && wait.report(failure)) {
				this.log.log(Level.WARN, delivery, HandlingFailure.of(failure), "waits for the outage to end",
						"waited for an outage to end");
			}
			reported = true;
			this.life.waitBeforeRetry(CHECK_INTERVAL);
			left = left.minus(CHECK_INTERVAL);
		}
		return false;
	}

	private void abandon(RoutedDelivery delivery, Throwable failure) {
		if (this.life.isStopping() || this.route.isRemoved()) {
			this.abandoned = failure;
		}
		if (this.route.isRemoved() && delivery.qos() > 0) {
			leave(delivery, failure, "its route was removed");
		}
		else {
			leave(delivery, failure);
		}
	}

	@Override
	public boolean turnsAway(RoutedDelivery delivery) {
		Throwable outage = this.outages.waits() ? this.abandoned : null;
		if (outage != null && delivery.begins()) {
			abandon(delivery, outage);
		}
		return outage != null;
	}

	/**
	 * A broker does not redeliver to an ephemeral session, whose message keeps waiting.
	 */
	private static boolean comesAgain(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		return settlement != null && !settlement.isOwed() && settlement.canRedeliver();
	}

	private @Nullable Throwable probe(RoutedDelivery delivery) {
		delivery.beginProbe();
		ProbeInterrupt interrupt = new ProbeInterrupt(this.life);
		Throwable failure;
		try (interrupt) {
			failure = attempt(delivery);
		}
		finally {
			delivery.endProbe();
		}
		if (failure != null && this.life.isStopping()) {
			// Our interrupt may have caused it.
			abandon(delivery, failure);
			return null;
		}
		return failure;
	}

	/** Calls the handler again, and returns its failure if there is more to decide. */
	private @Nullable Throwable attempt(RoutedDelivery delivery) {
		try {
			delivery.attemptAndWait();
			if (this.life.isStopped()) {
				return new CancellationException("The session stopped before the handler completed");
			}
			delivery.completed();
			return null;
		}
		catch (Throwable ex) {
			return ex;
		}
	}

	/** Nobody is asked about a failure that our own interrupt has caused. */
	private MqttFailureDecision decide(RoutedDelivery delivery, Throwable failure, int attempt, int counted,
			boolean excused) {
		this.life.clearInterrupt();
		return this.life.isStopped() ? MqttFailureDecision.DEAD_LETTER : delivery.context()
			.call(() -> this.decisions.decide(delivery.delivery(), failure, attempt, counted, excused));
	}

	@Override
	public long nextPlace() {
		return this.outages.waits() ? this.places.incrementAndGet() : 0;
	}

	@Override
	public void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		if (this.outages.isOutage(failure)) {
			// Timed from its turn, or a whole window would be given up at once.
			this.lines.get(this.route.laneIndex(delivery.delivery().topic()))
				.add(place, () -> failed(delivery, failure, this.outages.failed(delivery.delivery()), true), ended);
			return;
		}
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
		else {
			leave(delivery, failure, "the session stops");
		}
	}

	private void leave(RoutedDelivery delivery, Throwable failure, String reason) {
		if (delivery.takeSettlement()) {
			String fate = fate(delivery);
			this.log.log(Level.WARN, delivery, HandlingFailure.of(failure), "is " + fate + ", since " + reason,
					"were " + fate);
			delivery.leaveAndTell();
		}
	}

	private static String fate(RoutedDelivery delivery) {
		Settlement settlement = delivery.settlement();
		return (settlement != null) ? "left to " + settlement.source() : "dropped";
	}

	private void end(RoutedDelivery delivery, Throwable failure, MqttFailureDecision decision) {
		if (!delivery.takeSettlement()) {
			return;
		}
		if (this.life.isStopped()) {
			// It was our interrupt that the handler ran into: the source keeps the
			// message.
			delivery.context()
				.run(() -> logger.warn(
						"Route '{}': the handler of the message on {} did not end before the session "
								+ "stopped. The message is {}",
						this.route.id(), TopicNames.printable(delivery.delivery().topic()), fate(delivery)));
			delivery.leaveAndTell();
		}
		else {
			this.recoverer.recover(delivery, HandlingFailure.of(failure), decision);
		}
	}

	@Override
	public void crashed(RoutedDelivery delivery) {
		if (delivery.takeSettlement()) {
			this.recoverer.recover(delivery, HandlingFailure.crashed(), MqttFailureDecision.DEAD_LETTER);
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
		this.outages.released(delivery.delivery());
		this.recoverer.released(delivery);
	}

	@Override
	public void decideLater(DeadLetter message, Throwable failure, Consumer<@Nullable MqttFailureDecision> then) {
		int attempt = message.metadata().attempts() + 1;
		try {
			this.retryLater.execute(() -> then.accept(this.life.isStopped() ? null : this.decisions
				.decide(message.delivery(), failure, attempt, attempt, this.outages.excuses(message, failure))));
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
