package io.gobridge.mqtt.deduplication;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.ExpiryHold;
import org.jspecify.annotations.Nullable;

/**
 * Computes the latest expiry time up to which de-duplication keys may be deleted. The
 * cutoff is never later than the arrival of the oldest unhandled message, and ignores
 * forward jumps of the system clock.
 * <p>
 * To detect such a jump, this class tracks the wall-clock time minus the monotonic time,
 * called the origin. A forward jump raises the origin by the size of the jump. The cutoff
 * is moved back by that amount for one to two retention periods, until the keys from
 * before the jump have expired. A permanent correction would keep every key on a machine
 * whose clock starts in 1970 and is then set.
 * <p>
 * With replicas, each leader records the arrival time of its oldest unhandled message
 * once a minute. A replica deletes no key while the leader of one of its sessions has not
 * recorded that time. That happens if the leader has no route with {@code deduplicateBy},
 * or has led for less than two minutes. With a topology provider, no key is deleted until
 * the provider has answered once.
 */
final class ExpiryCutoff {

	private final SessionClock clock;

	private final Supplier<@Nullable ExpiryHold> oldestWaiting;

	private Duration retention = Duration.ZERO;

	/** The monotonic time since which {@code earliestOrigin} has been tracked. */
	private long periodStart;

	private Instant earliestOrigin;

	private Instant earliestOriginOfLastPeriod;

	ExpiryCutoff(SessionClock clock, Supplier<@Nullable ExpiryHold> oldestWaiting) {
		this.clock = clock;
		this.oldestWaiting = oldestWaiting;
		this.periodStart = clock.nanoTime();
		this.earliestOrigin = clock.now().minusNanos(this.periodStart);
		this.earliestOriginOfLastPeriod = this.earliestOrigin;
	}

	/**
	 * Registers how long a route keeps its keys. The longest retention of all routes is
	 * used.
	 */
	synchronized void retain(Duration retention) {
		this.retention = Collections.max(List.of(this.retention, retention));
	}

	/** Computes the bounds of the next round of deletions. May block. */
	Round next() {
		// Read the clock before asking for the oldest message, so that a message that
		// arrives in between is younger than the cutoff.
		long nanos = this.clock.nanoTime();
		Instant now = this.clock.now();
		ExpiryHold hold = this.oldestWaiting.get();
		Instant cutoff = (hold != null) ? earlier(hold.since(), now) : now;
		Duration waited = Duration.between(cutoff, now);
		Duration skipped = skipped(nanos, now, waited);
		String cause = (hold != null && waited.compareTo(skipped) >= 0) ? hold.cause()
				: "the clock has stepped forward. Check the clock; the delay ends by itself within two retentions";
		return new Round(cutoff.minus(skipped).toEpochMilli(), now.minus(retention()).toEpochMilli(), cause, nanos);
	}

	private synchronized Duration retention() {
		return this.retention;
	}

	private synchronized Duration skipped(long nanos, Instant now, Duration longestWait) {
		Instant origin = now.minusNanos(nanos);
		this.earliestOrigin = earlier(this.earliestOrigin, origin);
		if (Duration.ofNanos(nanos - this.periodStart).minus(longestWait).compareTo(this.retention) >= 0) {
			this.earliestOriginOfLastPeriod = this.earliestOrigin;
			this.earliestOrigin = origin;
			this.periodStart = nanos;
		}
		return Duration.between(earlier(this.earliestOrigin, this.earliestOriginOfLastPeriod), origin);
	}

	private static Instant earlier(Instant one, Instant other) {
		return one.isBefore(other) ? one : other;
	}

	/**
	 * The bounds of one round of deletions, in epoch milliseconds.
	 *
	 * @param expiredBy the latest expiry to delete
	 * @param overdueBy the latest expiry of an overdue key, which is a key that expired
	 * at least one retention period ago
	 * @param cause a text for the log that says why keys that expire after
	 * {@code expiredBy} are kept, and what to do about it
	 * @param nanoTime when the round began, in monotonic time
	 */
	record Round(long expiredBy, long overdueBy, String cause, long nanoTime) {
	}

}
