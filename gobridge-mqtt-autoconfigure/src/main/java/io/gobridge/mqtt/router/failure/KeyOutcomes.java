package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.function.IntSupplier;

import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * The recent successes and failures of the order keys of a route with isolated failures.
 * {@link FailureRules} judges each failure by these records, and then records that
 * failure here. Not thread-safe: the lock of the {@link RouteScheduler} guards it.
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

	final SlowBranchTracker branches = new SlowBranchTracker();

	/**
	 * Creates empty records.
	 * @param drops whether the route keeps no copy of a message that it gives up
	 * @param testInterval how often {@link Blame} may test an inferred outage
	 */
	KeyOutcomes(int lanes, boolean drops, Duration testInterval, SessionClock clock) {
		this.evidence = new FailureEvidence(clock::nanoTime);
		this.blame = new Blame(drops ? 1 : RUN_LIMIT, testInterval, clock);
		this.rests = new LaneRests(lanes, clock::nanoTime);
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
