package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.CallScope;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.router.failure.LaneGate.Outcome;
import io.gobridge.mqtt.router.lane.Contention;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.RouteCalls;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Takes over a delivery after its first failure. This object gets a verdict on the
 * failure, makes the delivery wait, and calls the handler again. The delivery waits in
 * one of three places:
 * <ul>
 * <li>At a {@link KeyGate}, if failures are isolated: {@code route.isolate-failures} is
 * on, and the inbox has the message. This object is then discarded, and only its
 * {@link FailureHistory} reaches the next delivery of the message.
 * <li>In its lane, for a retry, if failures are not isolated.
 * <li>At a {@link LaneGate} during an outage, until the message may probe. The gate
 * resumes the delivery on another thread.
 * </ul>
 * A stop ends each of these waits, and the message is left to the broker or the inbox.
 * <p>
 * A failure is called asynchronous if the lane did not wait for it. Either the handler's
 * future has failed without {@code await-completion}, or the handler has reported the
 * failure after returning. The lane may have continued with later messages by then, so
 * several messages of one lane can fail together.
 */
final class FailedDelivery {

	private static final Logger logger = LoggerFactory.getLogger(FailurePolicy.class);

	private final FailurePolicy policy;

	private final RouteScheduler scheduler;

	private final RoutedDelivery delivery;

	private final long place;

	private final Runnable ended;

	private final FailureHistory history;

	private Throwable failure;

	private int attempt;

	private boolean held;

	/**
	 * Whether the messages queued behind the failed call had to wait for it. They do not
	 * wait for an asynchronous failure.
	 */
	private boolean blockedLane;

	/** The outcome of the attempts since this delivery was last begun or resumed. */
	private Outcome outcome = Outcome.ENDED;

	/**
	 * Whether the outage timeout starts only with the next failure. That is so after an
	 * asynchronous failure, since the message may first queue at the gate behind other
	 * failed messages.
	 */
	private boolean defersTimeout;

	/**
	 * The outage timeout and the probe delays. After an asynchronous failure they start
	 * only when the gate first resumes the message. Otherwise all messages at the gate
	 * would time out at once.
	 */
	private Outages.@Nullable Wait wait;

	private @Nullable StaleRepeats repeats;

	FailedDelivery(FailurePolicy policy, RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		this.policy = policy;
		this.scheduler = policy.scheduler;
		this.delivery = delivery;
		this.place = place;
		this.failure = failure;
		this.ended = ended;
		this.history = FailureHistory.of(delivery);
		// Stores the history in the message's progress, so that it outlives this object.
		// A handler that acknowledges manually can report failures after it has returned,
		// and each such report creates a new FailedDelivery.
		delivery.progress().heldWith(this.history);
		this.attempt = this.history.attempts + 1;
	}

	/**
	 * Handles a failure that has just happened, and queues the delivery at the
	 * {@link LaneGate} if it has to wait there.
	 */
	void begin(boolean onLane) {
		// After an asynchronous failure, the message may queue behind other failed
		// messages. That time must not count towards its outage timeout.
		this.defersTimeout = !onLane && this.history.attempts == 0;
		this.blockedLane = onLane;
		proceed(false, (outcome) -> {
			if (outcome == Outcome.WAITS) {
				this.scheduler.holdInLane(this.delivery.lane(), this, onLane);
			}
		});
	}

	/**
	 * Resumes the attempts on the calling worker, with a probe if one is allowed. The
	 * attempts continue until the message is handled, given up or left for redelivery, or
	 * has to wait again.
	 */
	void resume(Consumer<Outcome> then) {
		proceed(true, then);
	}

	private void proceed(boolean resumed, Consumer<Outcome> then) {
		this.outcome = Outcome.ENDED;
		// A worker runs its steps last in, first out. This step therefore runs after the
		// steps of all retries, whatever their outcome.
		Worker.then(() -> {
			try {
				conclude(this.outcome);
			}
			finally {
				then.accept(this.outcome);
			}
		});
		step(() -> decideFirst(resumed));
	}

	private void step(Runnable step) {
		Worker.then(() -> RoutedDelivery.abortOnError(List.of(this.delivery), step));
	}

	private void decideFirst(boolean resumed) {
		if (this.delivery.isWithdrawn()) {
			return;
		}
		if (this.wait != null) {
			awaitOutage(resumed);
		}
		else if (this.delivery.isSettled()) {
			failedAfterSettling();
		}
		else {
			// When the gate first resumes a message after an asynchronous failure, the
			// message is treated as waiting for an outage. The message thus gets a probe.
			// The outage may have ended while the message was queued at the gate.
			decide(this.policy.stoppedInProbe, resumed);
		}
	}

	/**
	 * Gets the verdict on the last attempt, and carries it out.
	 * @param stoppedInProbe whether a stop began during a probe, and so may have
	 * interrupted the probe
	 */
	private void decide(boolean stoppedInProbe, boolean resumed) {
		boolean inOutage = !stoppedInProbe && (resumed || outage().excuses(this.failure));
		this.policy.life.clearInterrupt();
		FailureVerdict verdict = this.delivery.context()
			.call(() -> this.policy.judge(
					(stoppedInProbe || this.policy.life.isStopped()) ? FailedAttempt.INTERRUPTED : examine(inOutage),
					this.history, this.blockedLane ? this.delivery.lane() : null));
		this.policy.noteFailure(this.delivery, verdict);
		if (!(verdict instanceof FailureVerdict.Repeat)) {
			endRepeats();
		}
		if (verdict instanceof FailureVerdict.AwaitOutage) {
			awaitOutage(resumed);
			return;
		}
		if (verdict instanceof FailureVerdict.Leave && stoppedInProbe) {
			this.policy.abandon(this.delivery, this.failure);
			return;
		}
		this.delivery.waits();
		this.scheduler.endWait(outage());
		if (verdict instanceof FailureVerdict.Retry retry) {
			awaitRetry(retry);
		}
		else if (verdict instanceof FailureVerdict.Repeat) {
			repeat();
		}
		else if (verdict instanceof FailureVerdict.GiveUp last) {
			this.policy.end(this.delivery, this.failure, last.end());
		}
		else {
			this.policy.leaveUnfinished(this.delivery);
		}
	}

	private FailedAttempt examine(boolean inOutage) {
		Outages.Wait outage = outage();
		MqttDelivery message = this.delivery.delivery();
		MqttFailureDecision requested = this.policy.examiner.askFailureHandler(message, this.failure, this.attempt);
		Set<Fact> facts = this.policy.examiner.factsOf(this.failure, requested, inOutage);
		if (requested == MqttFailureDecision.DEFAULT) {
			AbandonableCall call = this.delivery.call();
			Fact.MAY_INFER_OUTAGE.addTo(facts, !inOutage && outage.mayInfer(this.failure));
			Fact.TIMED_OUT.addTo(facts, outage.isPastTimeout());
			Fact.STOPPING.addTo(facts, this.policy.life.isStopping());
			Fact.FLOOD.addTo(facts,
					facts.contains(Fact.RETRYABLE) && !inOutage && this.policy.isFlood(this.delivery, this.failure));
			Fact.CONTENDED.addTo(facts, facts.contains(Fact.STALE_VERSION) && wasContended());
			Fact.LONG_CALL.addTo(facts,
					call != null && call.since().plus(SlowBranchTracker.BUDGET).isBefore(this.scheduler.clock.now()));
		}
		Route route = this.delivery.route();
		FailedAttempt.Key key = null;
		if (this.scheduler.isolates(this.delivery)) {
			boolean mayBeOutage = facts.contains(Fact.MAY_INFER_OUTAGE) && !facts.contains(Fact.OWN_FAULT);
			key = new FailedAttempt.Key(route.orderKey(message.topic()), message.receivedAt(),
					mayBeOutage ? FailureCause.of(this.failure) : null);
		}
		return new FailedAttempt(this.attempt, this.delivery.probes(), route.laneIndex(message.topic()), facts,
				requested, key);
	}

	private boolean wasContended() {
		RouteCalls.Call call = this.delivery.endedCall();
		if (call == null) {
			return false;
		}
		if (this.repeats == null) {
			this.repeats = new StaleRepeats(this.policy.life.contention(), this.delivery.route().calls(), this.history,
					this.policy.examiner.retry().delayAfter(1), call);
		}
		return this.repeats.failed(call);
	}

	/** Calls the handler again as soon as the competing calls have paused. */
	private void repeat() {
		CompletableFuture<Void> ready = (this.repeats != null) ? this.repeats.pauseCompetitors()
				: CompletableFuture.completedFuture(null);
		this.delivery.waitInLane(Contention.UNLIMITED,
				CompletableFuture.anyOf(ready, this.delivery.withdrawal().toCompletableFuture()),
				(elapsed) -> step(() -> retry(!this.delivery.isWithdrawn())));
	}

	private void endRepeats() {
		if (this.repeats != null) {
			this.repeats.end();
			this.repeats = null;
		}
	}

	/**
	 * Calls the handler as a probe, unless {@link #insteadOfProbe} decides otherwise.
	 */
	private void awaitOutage(boolean resumed) {
		this.delivery.waits();
		Outcome instead = insteadOfProbe(resumed);
		if (instead != null) {
			this.outcome = instead;
		}
		else if (!Worker.postponesForTurn(() -> step(() -> awaitOutage(resumed)))) {
			this.delivery.beginProbe();
			this.delivery.callAgain(new ProbeInterrupt(this.policy.life, this.delivery::endProbe),
					(none, failure) -> called(true, failure));
		}
	}

	private void called(boolean probed, @Nullable Throwable thrown) {

		if (this.delivery.isWithdrawn()) {
			return;
		}
		if (thrown == null && !this.policy.life.isStopped()) {
			this.delivery.completed();
			this.outcome = Outcome.HANDLED;
			return;
		}
		this.failure = (thrown != null) ? thrown
				: new CancellationException("The session stopped before the handler completed");
		boolean stoppedInProbe = probed && this.policy.life.isStopping();
		this.attempt++;
		step(() -> decide(stoppedInProbe, false));
	}

	private void conclude(Outcome outcome) {
		endRepeats();
		if (!this.held) {
			this.scheduler.ended(this.delivery);
		}
		if (outcome == Outcome.WAITS) {
			return;
		}
		try {
			if (this.wait != null) {
				this.scheduler.endWait(this.wait);
			}
			// Records in the inbox's journal that the message is done. Normally the
			// lane's next handler call writes that record, but this thread might make no
			// further call.
			this.delivery.flushProgress();
		}
		finally {
			this.ended.run();
		}
	}

	private Outages.Wait outage() {
		if (this.wait == null) {
			this.wait = this.policy.outages.failed(this.delivery, this.history);
			if (this.defersTimeout) {
				this.history.restartTimeout();
			}
		}
		return this.wait;
	}

	/**
	 * Waits for the retry delay. With isolated failures only the message's key waits, and
	 * otherwise the message waits in its lane.
	 */
	private void awaitRetry(FailureVerdict.Retry verdict) {
		Duration delay = verdict.delay();
		if (this.history.counted(this.attempt, this.delivery.probes()) == 1) {
			this.policy.log.log(Level.WARN, this.delivery, HandlingFailure.of(this.failure),
					"is retried in " + delay.toMillis() + " ms", "were retried");
		}
		this.held = this.scheduler.holdForRetry(this.delivery, this.history, this.failure, verdict.remaining());
		if (!this.held) {
			// The wait ends at once if the session is stopping.
			this.delivery.waitInLane(isForNextVersion() ? Duration.ZERO : delay, this.delivery.withdrawal(),
					this::retry);
		}
	}

	private void retry(boolean delayElapsed) {
		if (isForNextVersion()) {
			this.policy.leave(this.delivery, this.failure, "its route was edited");
		}
		else if (!delayElapsed || this.policy.life.isStopping() || !this.policy.life.mayBegin()) {
			this.policy.leave(this.delivery, this.failure);
		}
		// No retry if the handler has settled the message manually during the wait.
		else if (!this.delivery.isSettled() && !Worker.postponesForTurn(() -> step(() -> retry(true)))) {
			this.delivery.callAgain((this.repeats != null) ? CallScope.CLAIMED : CallScope.NONE,
					(none, failure) -> called(false, failure));
		}
	}

	/**
	 * Whether the route was edited, and its new version will read this message again from
	 * the inbox.
	 */
	private boolean isForNextVersion() {
		return this.delivery.route().isReplaced() && !this.delivery.isLive();
	}

	private void failedAfterSettling() {
		this.delivery.context()
			.run(() -> logger.warn(
					"Route '{}': the handler failed after it had settled the message on {}. It is not tried again",
					this.delivery.route().id(), TopicNames.printable(this.delivery.delivery().topic()), this.failure));
		if (this.failure instanceof Error) {
			this.delivery.settledOrUnwritten(this.failure);
		}
	}

	/**
	 * Whether the message's connection has ended and the broker will redeliver it. The
	 * broker redelivers nothing to an ephemeral session, so there the message keeps
	 * waiting here.
	 */
	private boolean comesAgain() {
		Settlement settlement = this.delivery.settlement();
		return settlement != null && !settlement.isOwed() && settlement.canRedeliver();
	}

	/**
	 * Decides whether the message may probe now. If not, the message either waits for the
	 * outage to end, or this delivery stops trying it, as at a stop of the session.
	 * @return {@code null} if the handler is to be called now
	 */
	private @Nullable Outcome insteadOfProbe(boolean due) {
		if (this.delivery.isSettled()) {
			return Outcome.ENDED;
		}
		if (outage().mustLeave() || !this.policy.life.mayBegin()) {
			this.policy.abandon(this.delivery, this.failure);
			return Outcome.ENDED;
		}
		if (comesAgain()) {
			this.policy.leave(this.delivery, this.failure, "its connection has ended");
			return Outcome.ENDED;
		}
		if (this.delivery.route().isRemoved() || (due && mayProbe())) {
			return this.delivery.begins() ? null : Outcome.ENDED;
		}
		boolean first = this.history.outageFailures == 1;
		this.held = this.scheduler.holdForOutage(this.delivery, this.history, this.failure, outage(), this.blockedLane);
		if (this.held ? first : this.scheduler.reportWait(outage(), this.failure)) {
			this.policy.log.waitsForOutage(this.delivery, HandlingFailure.of(this.failure));
		}
		return this.held ? Outcome.ENDED : Outcome.WAITS;
	}

	boolean mustEnd() {

		return this.scheduler.routeEnds() || !this.policy.life.mayBegin() || this.delivery.isSettled() || comesAgain();
	}

	boolean mayProbe() {
		// A null wait means an asynchronous failure that has been neither judged nor
		// reported yet. The gate may always resume such a message, since resuming it
		// judges and reports the failure.
		return this.wait == null
				|| !(this.delivery.route().isPaused() || this.wait.postponement(this.failure).getAsBoolean());
	}

	Duration nextDelay() {
		// Futures fail in any order. The first delay gives older messages time to reach
		// the gate, so that the oldest probes first.
		return (this.wait != null) ? this.wait.nextDelay() : Outages.FIRST_DELAY;
	}

	/** Returns the path of the last failure; see {@link CauseTree#pathOf}. */
	int[] cause() {
		return CauseTree.pathOf(this.delivery, this.failure);
	}

	/** Whether a probe may come before its delay is over. See {@link #nextDelay()}. */
	boolean mayProbeEarly() {
		return this.wait != null && mayProbe();
	}

	/** The position in the queue of the {@link LaneGate}, lower for older messages. */
	long place() {
		return this.place;
	}

}
