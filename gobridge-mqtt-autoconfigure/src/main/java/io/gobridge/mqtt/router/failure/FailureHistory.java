package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.support.FailureCause;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the failures of one message. It stays in memory while the message
 * is held on disk, so it refers to neither the message nor an exception. Attempts run one
 * after the other, each seen by the next.
 */
final class FailureHistory {

	/** How many attempts had failed when the message was last held. */
	int attempts;

	/** How many attempts use up no retry, besides the probes that ran in place. */
	int uncounted;

	/**
	 * When the timeout of an outage began, or {@code null} if the next failure starts it.
	 */
	@Nullable Long timeoutStart;

	/** The sequence number that {@link FailureEvidence} gave its first failure, or 0. */
	long firstFailure;

	/** When that was, in nanoseconds and by the wall clock. */
	long firstFailureTime;

	Instant firstFailed = Instant.EPOCH;

	/** The cause of its last failure, if that may be put down to an inferred outage. */
	@Nullable FailureCause cause;

	/** The messages of its key that were given up while it waited behind them. */
	FailureRuns.@Nullable Run ahead;

	/** How much of its back-off has passed while it was held behind another message. */
	Duration overlap = Duration.ZERO;

	/** Whether its last call took its lane until it failed, unlike a future. */
	boolean tookLane;

	/** Whether the majority put its last failure down to an outage. */
	boolean suspectsOutage;

	/** How many of its failures in a row were put down to an outage. */
	int outageFailures;

	/** Whether the last of those was inferred from other keys, and not recognized. */
	boolean inferred;

	/** Whether no dependency can have caused its last failure. */
	boolean ownFault;

	Blame.Verdict verdict = Blame.Verdict.NONE;

	/** Whether only a blamed cause has kept it from waiting for an inferred outage. */
	boolean spared;

	/** Whether a test, its blame or an operator has ended or spared it a wait. */
	boolean wouldHaveWaited() {
		return this.spared || this.verdict == Blame.Verdict.TESTED || this.verdict == Blame.Verdict.GIVEN_UP;
	}

	/** Returns what is left of a pause, and uses up as much of the overlap. */
	Duration shorten(Duration pause) {
		Duration used = (this.overlap.compareTo(pause) < 0) ? this.overlap : pause;
		this.overlap = this.overlap.minus(used);
		return pause.minus(used);
	}

	/** What a message was held with, or an empty history. */
	static FailureHistory of(RoutedDelivery delivery) {
		return (delivery.progress().heldWith() instanceof FailureHistory history) ? history : new FailureHistory();
	}

}
