package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.IntSupplier;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.failure.Blame.Exemption;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * The recent successes and failures of the order keys of a route with isolated failures.
 * {@link #compare} gives {@link FailureRules} the facts about the other keys, and
 * {@link #record} notes the verdict. Not thread-safe: the lock of the
 * {@link RouteScheduler} guards it.
 */
final class KeyOutcomes {

	/**
	 * How many messages in a row {@link Blame} may give up to tell bad messages from an
	 * outage, on a route that keeps dead letters.
	 */
	private static final int RUN_LIMIT = 8;

	final FailureEvidence evidence;

	final Blame blame;

	final LaneRests rests;

	private final SlowBranchTracker branches = new SlowBranchTracker();

	private final SessionClock clock;

	/**
	 * Creates empty records.
	 * @param drops whether the route keeps no copy of a message that it gives up
	 * @param testInterval how often {@link Blame} may test an inferred outage
	 */
	KeyOutcomes(int lanes, boolean drops, Duration testInterval, SessionClock clock) {
		this.evidence = new FailureEvidence(clock::nanoTime);
		this.blame = new Blame(drops ? 1 : RUN_LIMIT, testInterval, clock);
		this.rests = new LaneRests(lanes, clock::nanoTime);
		this.clock = clock;
	}

	/**
	 * Counts a failure, and compares its key with the other keys. The failure is counted
	 * before its verdict, since it may be the one that makes most keys fail.
	 * @return the attempt with the facts of the comparison, or unchanged if it has no key
	 */
	FailedAttempt compare(FailedAttempt attempt, FailureHistory history) {
		FailedAttempt.Key key = attempt.key();
		if (key == null) {
			return attempt;
		}
		Set<Fact> facts = EnumSet.of(Fact.COMPARED);
		Fact.SLOW_FAILURE.addTo(facts, count(attempt, key, history));
		boolean exempt = history.exemption != Exemption.NONE;
		boolean mostKeysFail = key.cause() != null && (!exempt || history.exemption == Exemption.BLAMED)
				&& this.evidence.isOutage(history);
		Fact.MOST_KEYS_FAIL.addTo(facts, mostKeysFail);
		Fact.OTHER_KEYS_FAIL.addTo(facts,
				(mostKeysFail && !exempt) || (key.cause() != null && this.evidence.isFailing()));
		Fact.BROKEN_KEY.addTo(facts, this.evidence.isBroken(key.name()));
		return attempt.with(facts);
	}

	/** Adds a failure to the outcomes of its key, and returns whether it was slow. */
	private boolean count(FailedAttempt attempt, FailedAttempt.Key key, FailureHistory history) {
		boolean recognized = attempt.has(Fact.OUTAGE);
		boolean ownFault = !recognized && attempt.has(Fact.OWN_FAULT);
		boolean first = history.firstFailure == 0;
		if (ownFault) {
			this.rests.excuse(key.name());
		}
		else {
			this.rests.failed(attempt.lane(), key.name(), attempt.has(Fact.DELAYED_OTHERS));
		}
		boolean slow = !ownFault && (attempt.has(Fact.LONG_CALL) || this.rests.isResting(attempt.lane()));
		history.ownFault = ownFault;
		history.cause = key.cause();
		history.exemption = this.blame.exempt(key.name(), history, key.arrival());
		if (recognized ? history.outageFailures == 0 : first && slow && history.exemption == Exemption.NONE) {
			this.branches.failed(key.name(), Duration.ofNanos(this.rests.callLength(attempt.lane())));
		}
		// A failure counts towards an outage even if its cause is blamed on bad messages.
		// Otherwise a real outage with that cause could go unnoticed until a busy key has
		// given up its whole backlog.
		this.evidence.failed(key.name(), history, recognized || history.cause != null);
		if (recognized) {
			history.firstFailureTime = this.clock.nanoTime();
		}
		else if (history.inferred && history.exemption != Exemption.NONE) {
			history.overlap = Duration.ofNanos(this.clock.nanoTime() - history.firstFailureTime);
		}
		return slow;
	}

	/**
	 * Notes what a verdict means for the attempt's key. The history must have the verdict
	 * already. A verdict of the failure handler changes nothing, and so needs no lock.
	 */
	void record(FailedAttempt attempt, FailureHistory history, FailureVerdict verdict) {
		if (attempt.key() == null || attempt.requested() != MqttFailureDecision.DEFAULT) {
			return;
		}
		String key = attempt.key().name();
		if (verdict instanceof FailureVerdict.AwaitOutage) {
			this.evidence.beginWait(key, history);
			this.blame.endTest(key);
			return;
		}
		this.evidence.endWait(key);
		if (verdict instanceof FailureVerdict.GiveUp && attempt.has(Fact.COMPARED)) {
			// A message that Blame has exempted from waiting does not mark its key as
			// broken. The exemption may be a mistake, and a broken key's failures would
			// no longer count towards an outage.
			if (attempt.has(Fact.RETRYABLE) && !attempt.has(Fact.MAY_BE_CONFLICT) && !attempt.has(Fact.BROKEN_KEY)
					&& history.exemption == Exemption.NONE) {
				this.evidence.retriesUsedUp(key, history);
			}
			this.blame.givenUp(key, history);
		}
	}

	/**
	 * Notes a success, and returns whether keys with the same topic prefix had to wait
	 * because calls under that prefix failed slowly.
	 * @param lane computes the index of the key's lane. It is lazy, since the index is
	 * rarely needed
	 * @param inOutage whether any key waits for an outage to end
	 */
	boolean succeeded(String key, IntSupplier lane, boolean inOutage) {
		this.rests.excuse(key);
		this.evidence.succeeded(key);
		return this.branches.succeeded(key, () -> !inOutage && !this.rests.isResting(lane.getAsInt()));
	}

	/**
	 * Gives up the waiting messages that fail with this cause, at an operator's request.
	 */
	void giveUp(FailureCause cause) {
		this.blame.giveUp(cause);
		this.branches.clear();
	}

	/** Lets all keys have their first attempt without delay again. */
	void endDelays() {
		this.evidence.endDelays();
		this.branches.clear();
	}

	/** Whether so many keys fail that a message has to wait for its first attempt. */
	boolean delaysFirstAttempt(String key) {
		return (this.evidence.delays() || this.branches.delays(key)) && !this.evidence.isServed(key)
				&& !this.blame.tests(key);
	}

	/** Whether the key's next message is likely to fail. */
	boolean isSuspect(String key) {
		return this.evidence.isBroken(key) || delaysFirstAttempt(key) || this.rests.isSlow(key);
	}

}
