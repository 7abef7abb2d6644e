package io.gobridge.mqtt.router.failure;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Infers an outage if most order keys of a route fail. A key that uses up its retries
 * while other keys succeed is broken, and its further failures do not count.
 * {@link #isServed} tells whether a key has succeeded while other keys failed.
 * <p>
 * Outcomes are ordered by sequence numbers, since a clock may give several outcomes the
 * same time. Not thread-safe.
 */
final class FailureEvidence {

	/** The least number of failing keys from which an outage is inferred. */
	static final int OUTAGE_KEYS = 5;

	/**
	 * How many keys may fail in a row before further keys have to wait for their first
	 * attempt. The number is high, so that a few broken devices whose messages arrive
	 * together do not delay healthy devices.
	 */
	static final int UNDELAYED_KEYS = 64;

	private final LongSupplier nanoTime;

	/** The keys that wait for an outage to end, except broken keys. */
	private final KeyLog waiting = new KeyLog();

	/**
	 * The keys that have failed and not succeeded since, but do not wait for an outage to
	 * end. The later failures of a broken key do not update its entry. Otherwise a few
	 * known bad devices would look like an outage.
	 */
	private final KeyLog failures = new KeyLog();

	private final KeyLog successes = new KeyLog();

	/**
	 * The keys in which a message has had its first failure since the route's last
	 * success.
	 */
	private final Set<String> failedInARow = new HashSet<>();

	/** The broken keys, whose messages normally get no retries. */
	private final KeyLog broken = new KeyLog();

	private long sequence;

	private long lastSuccess;

	/** Among the messages that wait for an inferred outage, the first to have failed. */
	private @Nullable FailureHistory oldest;

	/**
	 * Keys that have succeeded after this sequence number are not affected by the current
	 * failures.
	 */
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
	 * Records a failed attempt.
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
			// This key had succeeded while other keys failed, and now it fails too. The
			// outage has therefore spread or is new, and earlier successes no longer show
			// that a key is unaffected.
			this.servedSince = this.sequence;
		}
		// Only a message's first failure counts. The retries of bad messages fall due
		// together, and would look like many keys that fail in a row.
		if (first && message.exemption == Blame.Exemption.NONE && this.failedInARow.size() < UNDELAYED_KEYS) {
			this.failedInARow.add(KeyLog.id(key));
		}
	}

	/**
	 * Whether there is a period in which the failing keys were the majority. The period
	 * must begin before the message's first failure, and end now. It may be of any
	 * length: if devices publish rarely, their keys run into an outage one by one, over a
	 * long time.
	 */
	boolean isOutage(FailureHistory message) {
		int failing = this.waiting.size();
		int mostFailing = failing + this.failures.size();
		LongSupplier successes = this.successes.backwards();
		LongSupplier failures = this.failures.backwards();
		long failure = failures.getAsLong();
		long start = Long.MAX_VALUE;
		for (int served = 0; 2 * served < mostFailing && start > 0; served++) {
			// Extends the period back to just after the next older success.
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

	/**
	 * Counts a key as waiting for an outage to end. A key counts even if its outage was
	 * recognized by the exception. The same outage may later cause an unknown exception,
	 * and must then be inferred.
	 */
	void beginWait(String key, FailureHistory message) {
		if (message.inferred
				&& (this.oldest == null || this.waiting.isEmpty() || message.firstFailure < this.oldest.firstFailure)) {
			this.oldest = message;
		}
		if (!isBroken(key)) {
			this.failures.remove(key);
			// Forgets the key's last success. Otherwise the occasional successes during a
			// long outage would add up, until most keys seemed to succeed.
			this.successes.remove(key);
			this.waiting.put(key, this.sequence);
		}
	}

	/** Ends the wait of a key, if it waits. The key then counts as having just failed. */
	void endWait(String key) {
		if (this.waiting.remove(key)) {
			this.failures.put(key, ++this.sequence);
		}
	}

	/**
	 * Ends the inferred outage if the failing keys are no longer the majority. The keys
	 * that waited then get an attempt at once, and count as failing until that attempt.
	 * @param anyway whether to end the outage even if most keys still fail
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

	/** Whether a key has failed, perhaps in an outage, and no key has succeeded since. */
	boolean isFailing() {
		return !this.failedInARow.isEmpty() || hasOutage();
	}

	/**
	 * Whether so many keys have failed in a row that further keys have to wait for their
	 * first attempt. A key for which {@link #isServed} is true does not wait.
	 */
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

	/**
	 * Marks the key of a message that is given up as broken, if any key has succeeded
	 * since the message first failed.
	 */
	void retriesUsedUp(String key, FailureHistory message) {
		if (this.lastSuccess < message.firstFailure) {
			return;
		}
		if (this.failures.contains(key)) {
			// Dates the key's failure back to the message's first failure. Every period
			// in isOutage() that includes the failure then also includes the later
			// successes of other keys.
			this.failures.put(key, message.firstFailure);
		}
		this.broken.put(key, ++this.sequence);
	}

	boolean isBroken(String key) {
		return this.broken.contains(key);
	}

}
