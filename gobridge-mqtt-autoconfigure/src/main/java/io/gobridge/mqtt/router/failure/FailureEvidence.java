package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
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

	/** How often one message of an inferred outage gets the normal policy. */
	static final Duration TEST_INTERVAL = Duration.ofMinutes(5);

	/** How long a broken key rests after a message that was given up. */
	static final Duration REST = Duration.ofMillis(500);

	/** Longer than the default retries, which may lie between two steps of a backlog. */
	static final Duration PROGRESS_WINDOW = Duration.ofSeconds(4);

	private static final long NEVER = Long.MAX_VALUE;

	private final LongSupplier nanoTime;

	/** The keys that wait and are not broken, and whether their outage is inferred. */
	private final Map<String, Boolean> waiting = new LinkedHashMap<>();

	/**
	 * The other keys that have not succeeded since they failed. A broken key stays at the
	 * failure that broke it, or known bad devices would add up to an outage.
	 */
	private final KeyLog failures = new KeyLog();

	private final KeyLog successes = new KeyLog();

	/** The keys whose last outcome is a message that was given up after its retries. */
	private final KeyLog givenUp = new KeyLog();

	/** The keys with a message that has begun to fail since the last success. */
	private final Set<String> failedInARow = new HashSet<>();

	/** The keys whose messages get one attempt each, and when their rest ends. */
	private final Map<String, Long> broken = new LinkedHashMap<>(16, 0.75f, true);

	private long sequence;

	private long lastSuccess;

	/** The first failure of the oldest message that waits. */
	private long outageSince = NEVER;

	/** Keys that have succeeded after this are not affected by the current failures. */
	private long servedSince;

	/** A test has shown that messages which first failed before this are at fault. */
	private long blamedUntil;

	/** The key that has given up a message as a test, until its next outcome. */
	private @Nullable String tested;

	private long testEnded;

	private long nextTestTime;

	private long lastSuccessTime;

	private long lastGiveUpTime;

	/** How often a key has lately succeeded right after giving up a message. */
	private int cures;

	private long lastCureTime;

	FailureEvidence(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
		this.lastGiveUpTime = nanoTime.getAsLong() - PROGRESS_WINDOW.toNanos();
		this.lastSuccessTime = this.lastGiveUpTime;
	}

	void succeeded(String key) {
		this.lastSuccess = ++this.sequence;
		if (this.failures.isEmpty() && this.waiting.isEmpty() && this.broken.isEmpty()) {
			return;
		}
		String id = KeyLog.id(key);
		if (id.equals(this.tested)) {
			// Giving up one message has cured its key, so the others are at fault too.
			this.blamedUntil = this.testEnded;
			this.tested = null;
		}
		this.lastSuccessTime = this.nanoTime.getAsLong();
		if (this.givenUp.isAfter(id, 0)) {
			this.givenUp.remove(id);
			// No more than an outage may cost before enough keys have failed.
			this.cures = isNearCure(this.lastSuccessTime) ? Math.min(this.cures + 1, OUTAGE_KEYS - 1) : 1;
			this.lastCureTime = this.lastSuccessTime;
		}
		this.successes.put(id, this.sequence);
		this.failedInARow.clear();
		this.failures.remove(id);
		this.waiting.remove(id);
		this.broken.remove(id);
		if (this.failures.isEmpty() && this.waiting.isEmpty()) {
			// Whatever fails next has nothing to do with them.
			this.cures = 0;
		}
	}

	/**
	 * An attempt has failed.
	 * @param mayBeOutage whether a dependency may have caused it
	 */
	void failed(String key, FailureHistory message, boolean mayBeOutage) {
		String id = KeyLog.id(key);
		boolean first = message.firstFailure == 0;
		this.sequence++;
		this.givenUp.remove(id);
		if (first) {
			message.firstFailure = this.sequence;
			message.firstFailureTime = this.nanoTime.getAsLong();
		}
		if (id.equals(this.tested)) {
			this.tested = null;
		}
		if (!mayBeOutage || this.broken.containsKey(id)) {
			return;
		}
		if (!this.waiting.containsKey(id)) {
			this.failures.put(id, this.sequence);
		}
		if (first && isServed(key)) {
			// The outage has spread, or this is another one.
			this.servedSince = this.sequence;
		}
		// Only first failures, since the retries of bad messages fall due together.
		if (first && this.failedInARow.size() < UNDELAYED_KEYS) {
			this.failedInARow.add(id);
		}
	}

	/** Whether the majority puts the failure of a message down to an outage. */
	boolean isOutage(FailureHistory message) {
		return !message.testsOutage && isOutageSince(message.firstFailure);
	}

	/**
	 * Looks for a period with a majority that began no later than a failure. It may be of
	 * any length, since keys that send rarely show an outage only one after the other.
	 */
	private boolean isOutageSince(long firstFailure) {
		if (firstFailure < this.blamedUntil) {
			return false;
		}
		int failing = this.waiting.size();
		int mostFailing = failing + this.failures.size();
		LongSupplier successes = this.successes.backTo(this.blamedUntil);
		LongSupplier failures = this.failures.backTo(this.blamedUntil);
		long failure = failures.getAsLong();
		long start = NEVER;
		for (int served = 0; 2 * served < mostFailing && start > this.blamedUntil; served++) {
			// Extends the period back to just after the next success.
			start = successes.getAsLong();
			for (; failure > start; failure = failures.getAsLong()) {
				failing++;
			}
			if (start < firstFailure && failing >= OUTAGE_KEYS && failing > 2 * served) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Lets a message wait for the outage, unless it is time to test whether it is one.
	 * Each recent cure pays for an early test: in a backlog, every key runs into its next
	 * bad message, and at times all of them fail together.
	 * @return whether it waits
	 */
	boolean beginWait(String key, FailureHistory message) {
		long now = this.nanoTime.getAsLong();
		boolean begins = !hasOutage() && !this.waiting.containsValue(true);
		boolean early = isNearCure(message.firstFailureTime);
		this.cures -= early ? 1 : 0;
		message.testsOutage = early || (!begins && now - this.nextTestTime >= 0);
		if (begins || message.testsOutage) {
			this.nextTestTime = now + TEST_INTERVAL.toNanos();
		}
		if (message.testsOutage) {
			return false;
		}
		this.outageSince = Math.min(this.outageSince, message.firstFailure);
		addWaiting(KeyLog.id(key), true);
		return true;
	}

	private boolean isNearCure(long time) {
		return this.cures > 0 && time - this.lastCureTime < PROGRESS_WINDOW.toNanos();
	}

	/** A key that waits for a recognized outage counts too: the exception may change. */
	void beginRecognizedWait(String key) {
		addWaiting(KeyLog.id(key), false);
	}

	private void addWaiting(String id, boolean inferred) {
		if (!this.broken.containsKey(id)) {
			this.failures.remove(id);
			// Otherwise the lucky calls of a long outage would add up to a majority.
			this.successes.remove(id);
			this.waiting.put(id, inferred);
			KeyLog.trim(this.waiting);
		}
	}

	/** A key no longer waits, if it did, and counts like any that has just failed. */
	void endWait(String key) {
		String id = KeyLog.id(key);
		if (this.waiting.remove(id) != null) {
			this.failures.put(id, ++this.sequence);
		}
	}

	/**
	 * Ends the outage if it has lost its majority. The keys that waited count as failing
	 * until their next attempt, which is then due.
	 * @param recovered whether a message that waited has succeeded, which ends it too
	 * @return whether it has ended just now
	 */
	boolean endOutage(boolean recovered) {
		boolean ends = hasOutage() && (recovered || !isOutageSince(this.outageSince));
		if (ends) {
			this.outageSince = NEVER;
		}
		return ends;
	}

	boolean hasOutage() {
		return this.outageSince != NEVER;
	}

	/**
	 * Whether the route keeps handling and giving up messages, as in a backlog with many
	 * bad ones. A message that waits is then nothing to report.
	 */
	boolean makesProgress() {
		long now = this.nanoTime.getAsLong();
		return Math.max(now - this.lastSuccessTime, now - this.lastGiveUpTime) < PROGRESS_WINDOW.toNanos();
	}

	/** Whether a key has failed, perhaps in an outage, and none has succeeded since. */
	boolean isFailing() {
		return !this.failedInARow.isEmpty() || hasOutage();
	}

	/** Whether a message that has not been tried has to wait for a turn to probe. */
	boolean delays(String key) {
		return this.failedInARow.size() >= UNDELAYED_KEYS && !isServed(key);
	}

	/** Whether a key has succeeded while others failed. */
	boolean isServed(String key) {
		return this.successes.isAfter(KeyLog.id(key), this.servedSince);
	}

	/** The sequence number of the route's last success. */
	long lastSuccess() {
		return this.lastSuccess;
	}

	/**
	 * A message has used up its retries, and is given up.
	 * @param rests whether the key's own dependency may be down
	 * @return whether that shows its key to be broken
	 */
	boolean retriesUsedUp(String key, FailureHistory message, boolean rests) {
		String id = KeyLog.id(key);
		if (rests) {
			this.givenUp.put(id, this.sequence);
		}
		if (message.testsOutage) {
			this.tested = id;
			this.testEnded = this.sequence;
		}
		else if (rests) {
			this.lastGiveUpTime = this.nanoTime.getAsLong();
		}
		// Broken keys give no new evidence, so a wrong test must not break them.
		if (this.lastSuccess < message.firstFailure || message.testsOutage || message.firstFailure < this.blamedUntil) {
			return false;
		}
		if (this.failures.isAfter(id, 0)) {
			// From before the successes that have decided, so that these keep counting.
			this.failures.put(id, message.firstFailure);
		}
		rest(id, rests);
		KeyLog.trim(this.broken);
		return true;
	}

	boolean isBroken(String key) {
		return !this.broken.isEmpty() && this.broken.containsKey(KeyLog.id(key));
	}

	/**
	 * Whether a message of a broken key may be given up now.
	 * @param rests whether the key's own dependency may be down
	 */
	boolean takeGiveUp(String key, boolean rests) {
		if (rests && !restLeft(key).isZero()) {
			return false;
		}
		rest(KeyLog.id(key), rests);
		return true;
	}

	/** How long the next message of a key has to wait. */
	Duration restLeft(String key) {
		Long end = this.broken.isEmpty() ? null : this.broken.get(KeyLog.id(key));
		return (end != null) ? Duration.ofNanos(Math.max(0, end - this.nanoTime.getAsLong())) : Duration.ZERO;
	}

	private void rest(String id, boolean rests) {
		this.broken.put(id, this.nanoTime.getAsLong() + (rests ? REST.toNanos() : 0));
	}

}
