package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.CallScope;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.LaneGate.Outcome;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The attempts of one delivery after its first failure: decide, wait, call again. It
 * waits in one of three places:
 * <ul>
 * <li>At a {@link KeyGate}, if failures are isolated. This object ends there, and only
 * its history reaches the next delivery of the message.
 * <li>Otherwise on its thread, for a retry.
 * <li>At a {@link LaneGate}, for a probe. The gate resumes it on another thread.
 * </ul>
 * A stop ends each of these waits, and the message is left to its source.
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

	/** How far its latest attempts have brought it. */
	private Outcome outcome = Outcome.ENDED;

	/** Whether the timeout of an outage starts anew if the message is held. */
	private boolean awaitsTurn;

	/**
	 * Missing until a failed future has its first turn, or a whole window would time out
	 * at once.
	 */
	private Outages.@Nullable Wait wait;

	FailedDelivery(FailurePolicy policy, RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		this.policy = policy;
		this.scheduler = policy.scheduler;
		this.delivery = delivery;
		this.place = place;
		this.failure = failure;
		this.ended = ended;
		this.history = FailureHistory.of(delivery);
		// Each failure after the return of a manual handler enters here anew.
		delivery.progress().heldWith(this.history);
		this.attempt = this.history.attempts + 1;
	}

	/**
	 * Handles a failure that has just happened. It joins the gate of its lane if it has
	 * to wait there.
	 */
	void begin(boolean onLane) {
		// A future may be held behind others that have failed.
		this.awaitsTurn = !onLane && this.history.attempts == 0;
		this.history.tookLane = onLane;
		proceed(false, (outcome) -> {
			if (outcome == Outcome.WAITS) {
				this.scheduler.holdInLane(this.delivery.lane(), this, onLane);
			}
		});
	}

	/**
	 * Probes if it may, and continues on the calling worker until it has to wait again.
	 */
	void resume(Consumer<Outcome> then) {
		proceed(true, then);
	}

	private void proceed(boolean hasTurn, Consumer<Outcome> then) {
		this.outcome = Outcome.ENDED;
		// Follows the retries, however they end.
		Worker.then(() -> {
			try {
				conclude(this.outcome);
			}
			finally {
				then.accept(this.outcome);
			}
		});
		step(() -> decideFirst(hasTurn));
	}

	private void step(Runnable step) {
		Worker.then(() -> RoutedDelivery.abortOnError(List.of(this.delivery), step));
	}

	private void decideFirst(boolean hasTurn) {
		if (this.delivery.isWithdrawn()) {
			return;
		}
		if (this.wait != null) {
			follow(MqttFailureDecision.DEFAULT, hasTurn);
		}
		else if (this.delivery.isSettled()) {
			failedAfterSettling();
		}
		else if (this.policy.stoppedInProbe) {
			// Our interrupt may have caused it.
			this.policy.abandon(this.delivery, this.failure);
		}
		else {
			// By its first turn, the outage of a failed future may be over.
			follow(decision(hasTurn), hasTurn);
		}
	}

	/** Calls the handler again, unless the message has to wait or to end. */
	private void follow(MqttFailureDecision decision, boolean hasTurn) {
		this.delivery.waits();
		boolean probes = decision == MqttFailureDecision.DEFAULT;
		Outcome instead = probes ? insteadOfProbe(hasTurn) : insteadOfRetry(decision);
		if (instead != null) {
			this.outcome = instead;
			return;
		}
		this.delivery.callAgain(probes ? beginProbe() : CallScope.NONE, (none, failure) -> called(probes, failure));
	}

	private CallScope beginProbe() {
		this.delivery.beginProbe();
		ProbeInterrupt interrupt = new ProbeInterrupt(this.policy.life);
		return () -> {
			interrupt.close();
			this.delivery.endProbe();
		};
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
		if (probed && this.policy.life.isStopping()) {
			// Our interrupt may have caused it.
			this.policy.abandon(this.delivery, this.failure);
			return;
		}
		this.attempt++;
		step(() -> follow(decision(false), false));
	}

	private void conclude(Outcome outcome) {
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
			// Beside its lane, no next call would record the settlement.
			this.delivery.flushProgress();
		}
		finally {
			this.ended.run();
		}
	}

	private MqttFailureDecision decision(boolean excused) {
		Outages.Wait outage = outage();
		this.history.attempts = this.attempt;
		return this.policy.decide(this.delivery, this.failure, this.attempt, counted(),
				excused || outage.excuses(this.failure), this::review);
	}

	private MqttFailureDecision review(MqttFailureDecision bySettings) {
		boolean floods = bySettings == MqttFailureDecision.RETRY && this.policy.isFlood(this.delivery, this.failure);
		MqttFailureDecision proposed = floods ? this.policy.decisions.end() : bySettings;
		// Under contention, any number of retries is used up now and then.
		boolean outlasts = proposed != MqttFailureDecision.DEFAULT && outage().outlasts(this.failure)
				&& this.policy.decisions.retries(this.failure);
		if (!this.scheduler.isolates(this.delivery)) {
			return outlasts ? MqttFailureDecision.RETRY : proposed;
		}
		MqttFailureDecision decision = this.scheduler.review(this.delivery, this.history, this.failure, proposed,
				outage().mayInfer(this.failure), outlasts);
		if (this.history.inferred) {
			// It gets back the retries that it made before the outage was inferred.
			this.history.uncounted += counted() - 1;

			this.history.timeoutStart = null;
		}
		return decision;
	}

	private int counted() {
		return this.attempt - this.delivery.probes() - this.history.uncounted;
	}

	private Outages.Wait outage() {
		if (this.wait == null) {
			this.wait = this.policy.outages.failed(this.delivery, this.history);
			if (this.awaitsTurn) {
				this.history.timeoutStart = null;
			}
		}
		return this.wait;
	}

	/** Returns {@code null} if the handler is to be called now. */
	private @Nullable Outcome insteadOfRetry(MqttFailureDecision decision) {
		this.scheduler.endWait(outage());
		if (decision != MqttFailureDecision.RETRY) {
			this.policy.end(this.delivery, this.failure, decision);
			return Outcome.ENDED;
		}
		RouterSettings.Retry retry = this.policy.decisions.retry();
		int counted = counted();
		Duration delay = retry.delayAfter(counted);
		if (counted == 1) {
			this.policy.log.log(Level.WARN, this.delivery, HandlingFailure.of(this.failure),
					"is retried in " + delay.toMillis() + " ms", "were retried");
		}
		this.held = this.scheduler.holdForRetry(this.delivery, this.history, this.failure, delay);
		return (!this.held && awaitRetry(delay)) ? null : Outcome.ENDED;
	}

	/** Returns whether the handler is to be called again. */
	private boolean awaitRetry(Duration delay) {
		// Returns at once if the session is stopping.
		if (!isForNextVersion() && !this.policy.life.waitBeforeRetry(delay, this.delivery.withdrawal())) {
			this.policy.leave(this.delivery, this.failure);
			return false;
		}
		if (isForNextVersion()) {
			this.policy.leave(this.delivery, this.failure, "its route was edited");
			return false;
		}
		// Settled by hand in the meantime: the handler does not begin again.
		return !this.delivery.isSettled();
	}

	/** Whether the route was edited, and its next version reads the message again. */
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
	 * A broker does not redeliver to an ephemeral session, whose message keeps waiting.
	 */
	private boolean comesAgain() {
		Settlement settlement = this.delivery.settlement();
		return settlement != null && !settlement.isOwed() && settlement.canRedeliver();
	}

	/** Returns {@code null} if the handler is to be called now. */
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
		this.held = this.scheduler.holdForOutage(this.delivery, this.history, this.failure, outage());
		if (this.held ? first : this.scheduler.reportWait(outage(), this.failure)) {
			this.policy.log.log(Level.WARN, this.delivery, HandlingFailure.of(this.failure),
					"waits for the outage to end", "waited for an outage to end");
		}
		return this.held ? Outcome.ENDED : Outcome.WAITS;
	}

	boolean mustEnd() {

		return this.scheduler.routeEnds() || !this.policy.life.mayBegin() || this.delivery.isSettled() || comesAgain();
	}

	boolean mayProbe() {
		// A failed future needs its first turn to be decided and reported.
		return this.wait == null
				|| !(this.delivery.route().isPaused() || this.wait.postponement(this.failure).getAsBoolean());
	}

	Duration nextDelay() {
		// Futures fail in any order: gives the earlier ones time to join.
		return (this.wait != null) ? this.wait.nextDelay() : Outages.FIRST_DELAY;
	}

	/** Names its last failure. */
	String cause() {
		return OutageFailures.describe(this.failure);
	}

	/** Lower for older messages. */
	long place() {
		return this.place;
	}

}
