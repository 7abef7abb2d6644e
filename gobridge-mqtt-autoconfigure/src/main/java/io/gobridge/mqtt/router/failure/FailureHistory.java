package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import org.jspecify.annotations.Nullable;

/**
 * The record of one message's failures. It stays in memory while the message waits on
 * disk, so it refers to neither the message nor an exception.
 * <p>
 * It needs no lock, since a message's attempts run one after the other, and each sees the
 * changes of the previous attempt. {@link KeyOutcomes#compare} notes how the key has
 * failed, and {@link #record} notes all that follows from the verdict.
 */
final class FailureHistory {

	/** How many attempts have failed so far. */
	int attempts;

	/**
	 * How many attempts do not count as retries because of an outage or a stale version.
	 * The probes that {@link RoutedDelivery#probes} counts are not included.
	 */
	private int uncounted;

	/** How many {@link StaleRepeats} the message has had. */
	int repeats;

	/** Whether its version was stale although the competing routes were paused. */
	boolean failedAlone;

	/**
	 * When the message's outage timeout began to run, or {@code null} if the next failure
	 * starts the timeout.
	 */
	private @Nullable Long timeoutStart;

	/** The sequence number that {@link FailureEvidence} gave the first failure, or 0. */
	long firstFailure;

	/**
	 * When the message first failed, in nanoseconds. The next field has the wall-clock
	 * time.
	 */
	long firstFailureTime;

	Instant firstFailed = Instant.EPOCH;

	/**
	 * The cause of the last failure, or {@code null} if no outage may be inferred from
	 * it.
	 */
	@Nullable FailureCause cause;

	/**
	 * The earlier messages of the same key that were given up while this message waited
	 * behind them, or {@code null} if there were none.
	 */
	FailureRuns.@Nullable Run ahead;

	/**
	 * The time that the message has already waited, for example behind earlier messages
	 * of its key. It is deducted from the retry delays.
	 */
	Duration overlap = Duration.ZERO;

	/** Whether most keys were failing at the last failure, which suggests an outage. */
	private boolean suspectsOutage;

	/** How many failures in a row were attributed to an outage. */
	int outageFailures;

	/** Whether the last failure made the message wait for an inferred outage. */
	boolean inferred;

	/**
	 * Whether the last failure lies in the message itself, so that no dependency can have
	 * caused it.
	 */
	boolean ownFault;

	Blame.Exemption exemption = Blame.Exemption.NONE;

	/**
	 * Whether the message has skipped the wait for an inferred outage only because its
	 * cause is blamed.
	 */
	boolean spared;

	/**
	 * How many attempts, up to this one, count against the route's retries.
	 * @param probes see {@link RoutedDelivery#probes}
	 */
	int counted(int attempt, int probes) {
		return attempt - probes - this.uncounted;
	}

	/**
	 * Adds an attempt and its verdict. An attempt that a stop has interrupted does not
	 * count against the message.
	 * @param wouldWait whether the message waits for an inferred outage unless it is
	 * exempt
	 * @return the verdict, with {@link #overlap} deducted from the delay of a retry
	 */
	FailureVerdict record(FailedAttempt attempt, FailureVerdict verdict, boolean wouldWait) {
		if (attempt.has(Fact.INTERRUPTED)) {
			return verdict;
		}
		this.attempts = attempt.number();
		if (attempt.has(Fact.COMPARED)) {
			boolean waits = verdict instanceof FailureVerdict.AwaitOutage;
			boolean exempt = this.exemption != Blame.Exemption.NONE;
			this.suspectsOutage = attempt.has(Fact.MOST_KEYS_FAIL) && !exempt;
			this.spared |= wouldWait && exempt;
			this.inferred = waits && this.suspectsOutage;
			this.outageFailures = waits ? this.outageFailures + 1 : 0;
			if (this.inferred) {
				// The attempts before the outage was inferred no longer count against the
				// message's retries.
				this.uncounted += counted(this.attempts, attempt.probes()) - 1;
				restartTimeout();
			}
		}
		if (verdict instanceof FailureVerdict.Repeat) {
			this.repeats++;
			this.uncounted++;
			this.outageFailures = 0;
		}
		else if (verdict instanceof FailureVerdict.Retry retry) {
			this.outageFailures = 0;
			// While most keys fail, the delay is not shortened. The route needs that time
			// to see whether other keys succeed.
			if (attempt.key() != null && !this.suspectsOutage) {
				return new FailureVerdict.Retry(retry.delay(), shorten(retry.delay()));
			}
		}
		return verdict;
	}

	/** Notes that the next attempt probes an outage, and so uses up no retry. */
	void expectProbe() {
		this.uncounted++;
	}

	/**
	 * Starts the message's outage timeout unless it is running, and returns when it
	 * began.
	 */
	long startTimeout(long now) {
		long start = (this.timeoutStart != null) ? this.timeoutStart : now;
		this.timeoutStart = start;
		return start;
	}

	/** Resets the outage timeout, so that the next failure starts it again. */
	void restartTimeout() {
		this.timeoutStart = null;
	}

	/**
	 * Whether the message was exempted from waiting for an inferred outage: for a test by
	 * {@link Blame}, because its cause is blamed, or at an operator's request.
	 */
	boolean wouldHaveWaited() {
		return this.spared || this.exemption == Blame.Exemption.TESTED || this.exemption == Blame.Exemption.GIVEN_UP;
	}

	/**
	 * Deducts {@link #overlap} from a retry delay, and returns the remaining delay. The
	 * overlap shrinks by the deducted amount.
	 */
	Duration shorten(Duration pause) {
		Duration used = (this.overlap.compareTo(pause) < 0) ? this.overlap : pause;
		this.overlap = this.overlap.minus(used);
		return pause.minus(used);
	}

	/** The history that is kept with a message, or an empty history. */
	static FailureHistory of(RoutedDelivery delivery) {
		return (delivery.progress().heldWith() instanceof FailureHistory history) ? history : new FailureHistory();
	}

}
