package io.gobridge.mqtt.router.failure;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * What the outcomes of one route say about a failure: whether its key is broken, or a
 * dependency of all keys. Not thread-safe.
 */
final class FailureEvidence {

	/** So many keys that fail in a row are an outage. */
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

	/** Beyond this, the key that was seen least recently is forgotten. */
	static final int MAX_KEYS = 10_000;

	private static final int MAX_KEY_LENGTH = 128;

	private final LongSupplier nanoTime;

	/** The keys that have failed since the last success. */
	private final Set<String> failing = new HashSet<>();

	/** Further such keys, whose messages have also failed beside many successes. */
	private final Set<String> failingAgain = new HashSet<>();

	/** The keys whose messages get one attempt each, and when their rest ends. */
	private final Map<String, Long> broken = new LinkedHashMap<>(16, 0.75f, true);

	/** The keys that have succeeded during an outage of others. */
	private final Set<String> served = new LinkedHashSet<>();

	/** The keys of the last successes. */
	private final @Nullable String[] lastSucceeded = new String[OUTAGE_KEYS];

	/** Whether a message of one of those has begun to fail since the last success. */
	private boolean newFailure;

	private boolean outage;

	private long successes;

	/** The number of the last success of a message that had waited for an outage. */
	private long lastRecovery;

	/** How many messages have begun to fail. */
	private volatile long firstFailures;

	/** How many of those had done so before a call began that has succeeded. */
	private long failuresBeforeSuccess;

	private long lastKeyFailed;

	private long nextTest;

	/** The key whose message was last given the normal policy in this outage. */
	private @Nullable String tested;

	FailureEvidence(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * A handler has succeeded, which ends an inferred outage.
	 * @param othersWait whether other keys wait for an outage to end
	 */
	void succeeded(String key, boolean othersWait) {
		this.lastSucceeded[(int) (this.successes++ % OUTAGE_KEYS)] = key;
		if (!othersWait && this.failing.isEmpty() && this.failingAgain.isEmpty() && this.broken.isEmpty()) {
			return;
		}
		String id = shorten(key);
		if (id.equals(this.tested)) {
			// Giving up one message has cured its key, so the others are at fault too.
			this.successes += OUTAGE_KEYS;
		}
		this.tested = null;
		this.failing.clear();
		this.failingAgain.clear();
		this.newFailure = false;
		this.outage = false;
		this.broken.remove(id);
		if (othersWait) {
			this.served.add(id);
			trim(this.served);
		}
	}

	/** How many messages have begun to fail. Any thread may ask at any time. */
	long firstFailures() {
		return this.firstFailures;
	}

	/** The call of the last success began after so many {@link #firstFailures()}. */
	void succeededAfter(long failures) {
		this.failuresBeforeSuccess = Math.max(this.failuresBeforeSuccess, failures);
	}

	/** The last success was that of a message in an outage, which was therefore real. */
	void recovered() {
		this.lastRecovery = this.successes;
	}

	/**
	 * An attempt has failed.
	 * @param mayBeOutage whether a dependency may have caused it
	 */
	void failed(String key, FailureHistory message, boolean mayBeOutage) {
		// What succeeded between two outages is no evidence against a message.
		if (message.successesBefore < 0
				|| (message.outageFailures > 0 && message.successesBefore < this.lastRecovery)) {
			message.successesBefore = this.successes;
			message.failureNumber = this.firstFailures + 1;
			this.firstFailures = message.failureNumber;
		}
		String id = shorten(key);
		if (!mayBeOutage || this.broken.containsKey(id)) {
			return;
		}
		if (isNews(message)) {
			this.newFailure |= message.successesBefore == this.successes
					&& Arrays.asList(this.lastSucceeded).contains(key);
			addFailing(id);
		}
		else if (this.failingAgain.size() < UNDELAYED_KEYS && !this.failing.contains(id)) {
			this.failingAgain.add(id);
		}
		if (!this.outage && this.failing.size() + (this.newFailure ? this.failingAgain.size() : 0) >= OUTAGE_KEYS) {
			this.outage = true;
			this.nextTest = this.nanoTime.getAsLong() + TEST_INTERVAL.toNanos();
		}
	}

	private void addFailing(String id) {
		this.failingAgain.remove(id);
		if (this.served.contains(id)) {
			// The outage has spread, or this is another one.
			this.served.clear();
		}
		if (this.failing.size() < UNDELAYED_KEYS && this.failing.add(id)) {
			this.lastKeyFailed = this.nanoTime.getAsLong();
		}
	}

	/**
	 * The retries of bad messages fall due together, and would look like an outage. So
	 * once as many have succeeded as it takes to infer one, a message counts only beside
	 * a new failure of a key that has just succeeded: any other may be one more bad
	 * device. Fewer successes may be luck in an outage that continues.
	 */
	private boolean isNews(FailureHistory message) {
		return this.successes - message.successesBefore < OUTAGE_KEYS;
	}

	/** Whether a key has failed, perhaps in an outage, and none has succeeded since. */
	boolean isFailing() {
		return !this.failing.isEmpty();
	}

	boolean isOutage() {
		return this.outage;
	}

	/**
	 * Whether a message keeps the normal policy in an outage that rests on old retries
	 * like its own. Every key may be stuck behind a bad message, and then only those
	 * behind them can tell: they succeed, or are the new failures that prove the outage.
	 * A call that was already running when the message failed says nothing against it,
	 * nor does the end of an outage.
	 */
	boolean predatesUnprovenOutage(FailureHistory message) {
		return this.outage && this.failing.size() < OUTAGE_KEYS && !isNews(message)
				&& message.failureNumber <= this.failuresBeforeSuccess && message.successesBefore >= this.lastRecovery;
	}

	/** Whether a message that has not been tried has to wait for a turn to probe. */
	boolean delays(String key) {
		return this.failing.size() >= UNDELAYED_KEYS && !isServed(key);
	}

	/** Whether a key has succeeded while others waited for an outage to end. */
	boolean isServed(String key) {
		return this.served.contains(shorten(key));
	}

	/** Whether it is time to give a message of this key the normal policy, once. */
	boolean takeTest(String key) {
		long now = this.nanoTime.getAsLong();
		if (!isOutage() || now - this.nextTest < 0) {
			return false;
		}
		this.nextTest = now + TEST_INTERVAL.toNanos();
		this.tested = shorten(key);
		return true;
	}

	/**
	 * How much longer a last retry has to wait. While keys fail one after the other, it
	 * waits for that of the latest, or a slow route would give up the first messages of
	 * every outage.
	 */
	Duration lastRetryDelay(String key, FailureHistory message) {
		if (isOutage() || !this.failing.contains(shorten(key)) || this.failing.size() == 1) {
			return Duration.ZERO;
		}
		return until(this.lastKeyFailed + message.retryTime.toNanos());
	}

	/**
	 * A message has used up its retries.
	 * @param rests whether the key's own dependency may be down
	 * @return whether that shows its key to be broken
	 */
	boolean retriesUsedUp(String key, FailureHistory message, boolean rests) {
		// A broken key would not count, and the outage could never be proven.
		if (this.successes == message.successesBefore || (rests && predatesUnprovenOutage(message))) {
			return false;
		}
		this.failingAgain.remove(shorten(key));
		rest(shorten(key), rests);
		trim(this.broken.keySet());
		return true;
	}

	boolean isBroken(String key) {
		return !this.broken.isEmpty() && this.broken.containsKey(shorten(key));
	}

	/**
	 * Whether a message of a broken key may be given up now.
	 * @param rests whether the key's own dependency may be down
	 */
	boolean takeGiveUp(String key, boolean rests) {
		if (rests && !restLeft(key).isZero()) {
			return false;
		}
		rest(shorten(key), rests);
		return true;
	}

	/** How long the next message of a key has to wait. */
	Duration restLeft(String key) {
		Long end = this.broken.isEmpty() ? null : this.broken.get(shorten(key));
		return (end != null) ? until(end) : Duration.ZERO;
	}

	private void rest(String id, boolean rests) {
		this.broken.put(id, this.nanoTime.getAsLong() + (rests ? REST.toNanos() : 0));
	}

	private Duration until(long time) {
		return Duration.ofNanos(Math.max(0, time - this.nanoTime.getAsLong()));
	}

	private static void trim(Set<String> keys) {
		if (keys.size() > MAX_KEYS) {
			Iterator<String> eldest = keys.iterator();
			eldest.next();
			eldest.remove();
		}
	}

	/** A topic may have 64 KB. */
	private static String shorten(String key) {
		return (key.length() <= MAX_KEY_LENGTH) ? key
				: UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
	}

}
