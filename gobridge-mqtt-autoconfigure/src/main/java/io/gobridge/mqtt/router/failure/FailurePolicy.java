package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.CallScope;
import io.gobridge.mqtt.router.dispatch.FailureHandling;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.topic.TopicNames;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What becomes of a delivery whose handler has failed: wait out an outage, retry in place
 * if a retry can help, then the end that the route chose. {@link FailedDelivery} makes
 * the attempts, and the {@link RouteScheduler} has it wait. This class has the ways in
 * which it ends.
 */
public final class FailurePolicy implements FailureHandling {

	private static final Logger logger = LoggerFactory.getLogger(FailurePolicy.class);

	private final Route route;

	final FailureExaminer examiner;

	final Outages outages;

	final RouteScheduler scheduler;

	private final AtomicLong places = new AtomicLong();

	private final DeliveryRecoverer recoverer;

	private final HourlyLimit hourlyLimit;

	private final Executor retryLater;

	final HandlerLife life;

	final FailureLog log;

	/** The outage during which the session began to stop or the route was removed. */
	private volatile @Nullable Throwable abandoned;

	/** Whether a stop has begun during a probe of a held key, and may interrupt it. */
	volatile boolean stoppedInProbe;

	/**
	 * Creates the policy of one route.
	 * @param retryLater runs the retries of a handler that failed after it had returned
	 */
	public FailurePolicy(Route route, FailureExaminer examiner, Outages outages, RouteScheduler scheduler,
			DeliveryRecoverer recoverer, Executor retryLater, HandlerLife life, FailureLog log) {
		this.scheduler = scheduler;
		this.route = route;
		this.examiner = examiner;
		this.recoverer = recoverer;
		this.hourlyLimit = recoverer.newHourlyLimit();
		this.retryLater = retryLater;
		this.life = life;
		this.log = log;
		this.outages = outages;

	}

	@Override
	public void failed(RoutedDelivery delivery, Throwable failure) {
		if (!delivery.isWithdrawn()) {
			new FailedDelivery(this, delivery, nextPlace(), failure, () -> {
			}).begin(true);
		}
	}

	@Override
	public boolean mayPass(Throwable failure) {
		return this.examiner.retries(failure) || this.outages.isOutage(failure);
	}

	@Override
	public boolean exceedsHourlyLimit(MqttDelivery message, DeadLetterCode code, @Nullable Throwable failure) {
		return (failure == null || !blamesDependency(failure)) && this.hourlyLimit.drops(message, code, failure);
	}

	/** Whether the hourly limit would drop a message after its retries. */
	boolean isFlood(RoutedDelivery delivery, Throwable failure) {
		return this.hourlyLimit.isFlood(delivery.delivery(), failure) && !blamesDependency(failure);
	}

	/** Tells the hourly limit of a failed attempt, unless the message was a duplicate. */
	void noteFailure(RoutedDelivery delivery, FailureVerdict verdict) {
		if (!(verdict instanceof FailureVerdict.GiveUp last && last.end() == MqttFailureDecision.DUPLICATE)) {
			this.hourlyLimit.failed(delivery.delivery());
		}
	}

	/** Such a failure is not the device's, and the outage's timeout may have ended it. */
	private boolean blamesDependency(Throwable failure) {
		return this.outages.recognizes(failure) || DatabaseFailures.isLockConflict(failure);
	}

	private CompletableFuture<SettlementResult> recover(RoutedDelivery delivery, HandlingFailure failure,
			MqttFailureDecision decision) {
		boolean kept = FailureHistory.of(delivery).wouldHaveWaited();
		return this.recoverer.recover(delivery,
				failure
					.limitedBy(() -> !kept && exceedsHourlyLimit(delivery.delivery(), failure.code(), failure.cause())),
				decision);
	}

	/**
	 * Leaves a message that would wait out an outage, since its session or route ends.
	 */
	void abandon(RoutedDelivery delivery, Throwable failure) {
		if (this.scheduler.routeEnds()) {
			this.abandoned = failure;
		}
		if (this.route.isRemoved() && !delivery.isAtMostOnce()) {
			leave(delivery, failure, this.route.isReplaced() ? "its route was edited" : "its route was removed");
		}
		else {
			leave(delivery, failure);
		}
	}

	@Override
	public boolean turnsAway(RoutedDelivery delivery) {
		Throwable outage = this.scheduler.routeEnds() ? this.abandoned : null;
		if (outage != null && delivery.begins()) {
			abandon(delivery, outage);
		}
		return outage != null;
	}

	@Override
	public CallScope beginCall(RoutedDelivery delivery) {
		if (!this.scheduler.callBegins(delivery)) {
			return CallScope.NONE;
		}
		return new ProbeInterrupt(this.life, () -> {
			if (this.life.isStopping()) {
				this.stoppedInProbe = true;
			}
			// A handler that settles by hand may take until it has more messages.
			if (this.route.definition().ackMode() == AckMode.MANUAL) {
				this.scheduler.releasePermit(delivery);
			}
		});
	}

	@Override
	public void succeeded(RoutedDelivery delivery) {
		this.hourlyLimit.succeeded(delivery.delivery());
		this.scheduler.succeeded(delivery);
	}

	@Override
	public KeyWaits waits() {
		return this.scheduler;
	}

	/** See {@link RouteScheduler#judge}. */
	FailureVerdict judge(FailedAttempt attempt, FailureHistory history, @Nullable Lane blocked) {
		FailureVerdict verdict = this.scheduler.judge(attempt, history, blocked);
		if (attempt.requested() == MqttFailureDecision.RETRY && verdict instanceof FailureVerdict.GiveUp last) {
			this.log.retriesUsedUp(this.route, this.examiner.retry().maxRetries(), last.end());
		}
		return verdict;
	}

	@Override
	public long nextPlace() {
		return this.places.incrementAndGet();
	}

	@Override
	public void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		if (delivery.isWithdrawn()) {
			ended.run();
			return;
		}
		FailedDelivery failed = new FailedDelivery(this, delivery, place, failure, ended);
		if (this.outages.isOutage(failure) && !this.scheduler.isolates(delivery) && delivery.probes() == 0) {
			this.scheduler.holdInLane(delivery.lane(), failed, false);
			return;
		}
		try {
			delivery.lane().runBeside(this.retryLater, () -> failed.begin(false));
		}
		catch (RejectedExecutionException ex) {
			// Stopping: left unacknowledged.
			logger.debug("Route '{}': no retry after the stop of the session", this.route.id());
			ended.run();
		}
	}

	@Override
	public void leave(RoutedDelivery delivery, Throwable failure) {
		if (delivery.isAtMostOnce() && !this.life.isStopped()) {
			end(delivery, failure, this.examiner.end());
		}
		else {
			leave(delivery, failure, "the session stops");
		}
	}

	void leave(RoutedDelivery delivery, Throwable failure, String reason) {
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

	/** Applies the decision that ends a message, unless the stop has run out of time. */
	void end(RoutedDelivery delivery, Throwable failure, MqttFailureDecision decision) {
		if (this.life.isStopped()) {
			leaveUnfinished(delivery);
		}
		else if (delivery.takeSettlement()) {
			recover(delivery, HandlingFailure.of(failure), decision);
		}
	}

	/** Leaves a message to its source, since the stop has interrupted its handler. */
	void leaveUnfinished(RoutedDelivery delivery) {
		if (delivery.takeSettlement()) {
			delivery.context()
				.run(() -> logger.warn(
						"Route '{}': the handler of the message on {} did not end before the session "
								+ "stopped. The message is {}",
						this.route.id(), TopicNames.printable(delivery.delivery().topic()), fate(delivery)));
			delivery.leaveAndTell();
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
				? recover(delivery, HandlingFailure.rejected(reason), MqttFailureDecision.DEAD_LETTER)
				: delivery.alreadySettled();
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery) {
		this.scheduler.ended(delivery);
		return delivery.takeSettlement()
				? recover(delivery, HandlingFailure.leftByHandler(), MqttFailureDecision.REDELIVER)
				: delivery.alreadySettled();
	}

	@Override
	public void released(RoutedDelivery delivery) {
		this.outages.released(delivery.delivery());
		this.recoverer.released(delivery);
		this.scheduler.ended(delivery);
	}

	@Override
	public void decideLater(DeadLetter message, Throwable failure, Consumer<FailureVerdict> then) {
		try {
			this.retryLater.execute(() -> then.accept(judge(examine(message, failure), new FailureHistory(), null)));
		}
		catch (RejectedExecutionException ex) {
			then.accept(new FailureVerdict.Leave());
		}
	}

	private FailedAttempt examine(DeadLetter stored, Throwable failure) {
		if (this.life.isStopped()) {
			return FailedAttempt.INTERRUPTED;
		}
		int attempt = stored.metadata().attempts() + 1;
		boolean inOutage = this.outages.excuses(stored, failure);
		MqttFailureDecision requested = this.examiner.askFailureHandler(stored.delivery(), failure, attempt);
		return new FailedAttempt(attempt, 0, 0, this.examiner.factsOf(failure, requested, inOutage), requested, null);
	}

	@Override
	public void shed() {
		this.log.shed(this.route);
	}

}
