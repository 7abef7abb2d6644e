package io.gobridge.mqtt.router.failure;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Whether a failure means a broken key or an outage: the majority of a route's keys
 * decides. Outcomes are ordered by sequence numbers, since a clock may give several the
 * same time. Not thread-safe.
 */
final class FailureEvidence {

	/** Fewer failing keys are never an outage. */
	static final int OUTAGE_KEYS = 5;

	/**
	 * So many keys that fail in a row are tried without delay. Broken devices may be
	 * neighbors, and the keys behind them should not wait for a probe.
	 */
	static final int UNDELAYED_KEYS = 64;

	private final LongSupplier nanoTime;

	/** The keys that wait and are not broken. */
	private final KeyLog waiting = new KeyLog();

	/**
	 * The other keys that have not succeeded since they failed. A broken key stays at the
	 * failure that broke it, or known bad devices would add up to an outage.
	 */
	private final KeyLog failures = new KeyLog();

	private final KeyLog successes = new KeyLog();

	/** The keys with a message that has begun to fail since the last success. */
	private final Set<String> failedInARow = new HashSet<>();

	/** The keys whose messages get one attempt each. */
	private final KeyLog broken = new KeyLog();

	private long sequence;

	private long lastSuccess;

	/** The message that failed first of those that wait for an inferred outage. */
	private @Nullable FailureHistory oldest;

	/** Keys that have succeeded after this are not affected by the current failures. */
	private long servedSince;

	FailureEvidence(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	void succeeded(String key) {
		this.lastSuccess = ++this.sequence;
		this.failedInARow.clear();
		if (this.failures.isEmpty() && this.waiting.isEmpty() && this.broken.isEmpty()) {
			return;
		}
		this.successes.put(key, this.sequence);
		this.broken.remove(key);
		this.failures.remove(key);
		this.waiting.remove(key);
	}

	/**
	 * An attempt has failed.
	 * @param mayBeOutage whether a dependency may have caused it
	 */
	void failed(String key, FailureHistory message, boolean mayBeOutage) {
		boolean first = message.firstFailure == 0;
		this.sequence++;
		if (first) {
			message.firstFailure = this.sequence;
			message.firstFailureTime = this.nanoTime.getAsLong();
		}
		if (isBroken(key)) {
			this.broken.put(key, this.sequence);
			return;
		}
		if (!mayBeOutage) {
			return;
		}
		if (!this.waiting.contains(key)) {
			this.failures.put(key, this.sequence);
		}
		if (first && isServed(key)) {
			// The outage has spread, or this is another one.
			this.servedSince = this.sequence;
		}
		// Only first failures, since the retries of bad messages fall due together.
		if (first && message.verdict == Blame.Verdict.NONE && this.failedInARow.size() < UNDELAYED_KEYS) {
			this.failedInARow.add(KeyLog.id(key));
		}
	}

	/**
	 * Looks for a period with a majority that began no later than the first failure of a
	 * message. It may be of any length, since keys that send rarely show an outage only
	 * one after the other.
	 */
	boolean isOutage(FailureHistory message) {
		int failing = this.waiting.size();
		int mostFailing = failing + this.failures.size();
		LongSupplier successes = this.successes.backwards();
		LongSupplier failures = this.failures.backwards();
		long failure = failures.getAsLong();
		long start = Long.MAX_VALUE;
		for (int served = 0; 2 * served < mostFailing && start > 0; served++) {
			// Extends the period back to just after the next success.
			start = successes.getAsLong();
			for (; failure > start; failure = failures.getAsLong()) {
				failing++;
			}
			if (start < message.firstFailure && isMajority(failing, served)) {
				return true;
			}
		}
		return false;
	}

	static boolean isMajority(int failing, int served) {
		return failing >= OUTAGE_KEYS && failing > 2 * served;
	}

	/** A key that waits for a recognized outage counts too: the exception may change. */
	void beginWait(String key, FailureHistory message) {
		if (message.inferred
				&& (this.oldest == null || this.waiting.isEmpty() || message.firstFailure < this.oldest.firstFailure)) {
			this.oldest = message;
		}
		if (!isBroken(key)) {
			this.failures.remove(key);
			// Otherwise the lucky calls of a long outage would add up to a majority.
			this.successes.remove(key);
			this.waiting.put(key, this.sequence);
		}
	}

	/** A key no longer waits, if it did, and counts like any that has just failed. */
	void endWait(String key) {
		if (this.waiting.remove(key)) {
			this.failures.put(key, ++this.sequence);
		}
	}

	/**
	 * Ends the outage if it has lost its majority. The keys that waited count as failing
	 * until their next attempt, which is then due.
	 * @param anyway whether it ends with a majority too
	 * @return whether it has ended just now
	 */
	boolean endOutage(boolean anyway) {
		boolean ends = this.oldest != null && (anyway || !isOutage(this.oldest));
		if (ends) {
			this.oldest = null;
			this.failedInARow.clear();
		}
		return ends;
	}

	boolean hasOutage() {
		return this.oldest != null;
	}

	/** For how many nanoseconds the oldest waiting message has been failing. */
	long outageLength() {
		return (this.oldest != null) ? this.nanoTime.getAsLong() - this.oldest.firstFailureTime : 0;
	}

	/** Whether a key has failed, perhaps in an outage, and none has succeeded since. */
	boolean isFailing() {
		return !this.failedInARow.isEmpty() || hasOutage();
	}

	/** Whether keys that are not served have to wait for a turn to be tried. */
	boolean delays() {
		return this.failedInARow.size() >= UNDELAYED_KEYS;
	}

	void endDelays() {
		this.failedInARow.clear();
	}

	/** Whether a key has succeeded while others failed. */
	boolean isServed(String key) {
		return this.successes.isAfter(key, this.servedSince);
	}

	/** A message is given up, which breaks its key if another has succeeded meanwhile. */
	void retriesUsedUp(String key, FailureHistory message) {
		if (this.lastSuccess < message.firstFailure) {
			return;
		}
		if (this.failures.contains(key)) {
			// From before the successes that have decided, so that these keep counting.
			this.failures.put(key, message.firstFailure);
		}
		this.broken.put(key, ++this.sequence);
	}

	boolean isBroken(String key) {
		return this.broken.contains(key);
	}

}
