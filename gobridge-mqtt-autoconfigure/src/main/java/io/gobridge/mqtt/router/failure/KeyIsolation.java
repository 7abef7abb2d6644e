package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * The rules of {@code route.isolate-failures}, by which the other keys of a route have a
 * say in what follows a failure. It only answers: the {@link RouteScheduler} asks under
 * its lock, and makes keys wait.
 */
final class KeyIsolation {

	private final SessionClock clock;

	private final FailureEvidence evidence;

	private final PauseOverlap overlap = new PauseOverlap();

	private final SlowBranchTracker branches = new SlowBranchTracker();

	KeyIsolation(SessionClock clock) {
		this.clock = clock;

		this.evidence = new FailureEvidence(clock::nanoTime);
	}

	FailureEvidence evidence() {
		return this.evidence;
	}

	/**
	 * Weighs what the settings say about a failure against the outcomes of other keys.
	 * @return {@link MqttFailureDecision#DEFAULT} if the message waits out an outage
	 */
	MqttFailureDecision review(String key, FailureHistory message, Failure failure) {
		message.brokeKey = false;
		boolean waits = waitsOutOutage(key, message, failure);
		message.outageFailures = waits ? message.outageFailures + 1 : 0;
		if (waits) {
			return MqttFailureDecision.DEFAULT;
		}
		this.evidence.endWait(key);
		if (failure.conflict) {
			return failure.proposed;
		}
		MqttFailureDecision decision = retryOrEnd(key, message, failure);
		if (decision != MqttFailureDecision.RETRY) {
			this.overlap.givenUp(key, message, this.clock.now(), this.evidence.lastSuccess());
		}
		return decision;
	}

	private boolean waitsOutOutage(String key, FailureHistory message, Failure failure) {
		boolean recognized = failure.proposed == MqttFailureDecision.DEFAULT;
		boolean infers = !recognized && !failure.ownFault && failure.mayInfer;
		if (message.firstFailure == 0) {
			this.overlap.firstFailed(key, message, failure.arrival, this.clock.now(), failure.ownFault,
					this.evidence.lastSuccess());
		}
		this.evidence.failed(key, message, recognized || infers);
		message.suspectsOutage = infers && this.evidence.isOutage(message);
		// A message that already waits has used up its retries before.
		boolean usedUp = failure.proposed != MqttFailureDecision.RETRY || message.inferred;
		message.inferred = message.suspectsOutage && usedUp && this.evidence.beginWait(key, message);
		if (recognized) {
			this.evidence.beginRecognizedWait(key);
			if (message.outageFailures == 0) {
				this.branches.failed(key, failure.callLength);
			}
		}
		return recognized || message.inferred;
	}

	private MqttFailureDecision retryOrEnd(String key, FailureHistory message, Failure failure) {
		boolean retries = failure.proposed == MqttFailureDecision.RETRY;
		// A test shows something only with the normal policy.
		if (message.testsOutage || !this.evidence.isBroken(key)) {
			message.brokeKey = !retries && failure.retryable
					&& this.evidence.retriesUsedUp(key, message, !failure.ownFault);
			return failure.proposed;
		}
		// A stop or an outage may have caused the failure, so it keeps its retries.
		boolean excused = retries && (failure.duringStop || message.suspectsOutage);
		if (excused || !this.evidence.takeGiveUp(key, !failure.ownFault)) {
			return MqttFailureDecision.RETRY;
		}
		return retries ? failure.end : failure.proposed;
	}

	/**
	 * A message of a key has succeeded.
	 * @param inOutage whether any key waits out an outage
	 * @return whether its branch had been found unavailable
	 */
	boolean succeeded(String key, boolean inOutage) {
		this.evidence.succeeded(key);
		if (!inOutage) {
			this.branches.clear();
		}
		return this.branches.succeeded(key);
	}

	/** Whether so many keys fail that a message has to wait for its first attempt. */
	boolean needsTurn(String key) {
		return this.evidence.delays(key) || (isInSlowBranch(key) && !this.evidence.isServed(key));
	}

	boolean isInSlowBranch(String key) {
		return this.branches.delays(key);
	}

	/**
	 * What the rules need to know of a failed attempt.
	 *
	 * @param proposed what the settings say; {@link MqttFailureDecision#DEFAULT} for a
	 * recognized outage
	 * @param end what follows the route's last retry
	 * @param ownFault whether no dependency can have caused it
	 * @param conflict whether another transaction may have caused it, so that it says
	 * nothing about the key
	 * @param retryable whether the settings ever retry it
	 * @param mayInfer whether the message would wait out an outage that is inferred
	 * @param duringStop whether the session is stopping
	 * @param arrival when the message arrived
	 * @param callLength how long the attempt took
	 */
	record Failure(MqttFailureDecision proposed, MqttFailureDecision end, boolean ownFault, boolean conflict,
			boolean retryable, boolean mayInfer, boolean duringStop, Instant arrival, Duration callLength) {
	}

}
