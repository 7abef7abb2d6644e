package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Gives a message with a stale version retries at short, random delays, before its
 * ordinary retries. The delays are random, so that competing lanes do not meet again.
 * <p>
 * The stale version may also be the payload's own, which no retry cures. So each order
 * key or lane has an allowance of time. Once a message has used that up, it grows back
 * slowly, whatever the next messages do. Thread-safe.
 */
final class QuickRetries {

	/** The full allowance, in nanoseconds. It outlasts some 80 retries. */
	private static final long ALLOWANCE = Duration.ofSeconds(10).toNanos();

	/** The allowance grows back by one second in this many seconds. */
	private static final int REFILL_RATIO = 20;

	private static final Duration FIRST_DELAY = Duration.ofMillis(10);

	private static final Duration LONGEST_DELAY = Duration.ofMillis(250);

	private final LongSupplier nanoTime;

	/** When each key or lane last used up its allowance, oldest first. */
	private final Map<String, Long> usedUp = new LinkedHashMap<>();

	QuickRetries(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Returns the delay before a message's next quick retry, or {@code null} if it gets
	 * no more.
	 * @param waiter the order key or lane that has to wait for the message
	 */
	synchronized @Nullable Duration next(String waiter, FailureHistory message) {
		long now = this.nanoTime.getAsLong();
		String id = KeyLog.id(waiter);
		if (message.quickRetries == 0) {
			Long last = this.usedUp.get(id);
			message.quickRetriesEnd = now
					+ ((last != null) ? Math.min((now - last) / REFILL_RATIO, ALLOWANCE) : ALLOWANCE);
		}
		else if (message.quickRetries < 0) {
			return null;
		}
		Duration longest = Backoff.delay(FIRST_DELAY, 2, message.quickRetries++, LONGEST_DELAY);
		long delay = 1 + ThreadLocalRandom.current().nextLong(longest.toNanos());
		if (delay < message.quickRetriesEnd - now) {
			return Duration.ofNanos(delay);
		}
		message.quickRetries = -1;
		this.usedUp.remove(id);
		this.usedUp.put(id, now);
		if (this.usedUp.size() > KeyLog.MAX_KEYS) {
			this.usedUp.remove(this.usedUp.keySet().iterator().next());
		}
		return null;
	}

}
