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
 * Tells up to which expiry keys may be deleted: not beyond the arrival of a message that
 * still waits, and without the time that the clock has skipped.
 * <p>
 * A forward step of the clock shows as a later origin, which is the time of day minus the
 * monotonic time. The step is discounted for one or two retentions, by when the keys from
 * before it have expired. Discounting it forever would keep every key on a machine that
 * boots in 1970.
 */
final class ExpiryCutoff {

	private final SessionClock clock;

	private final Supplier<@Nullable ExpiryHold> oldestWaiting;

	private Duration retention = Duration.ZERO;

	/** When the current period began, in monotonic time. */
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

	/** A route keeps its keys for this long. */
	synchronized void retain(Duration retention) {
		this.retention = Collections.max(List.of(this.retention, retention));
	}

	/** May block. */
	Round next() {
		// The time first: a message that arrives meanwhile is younger.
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
	 * @param overdueBy keys up to this expiry have been kept for one retention too long
	 * @param cause why later keys stay, with the remedy
	 * @param nanoTime when the round began, in monotonic time
	 */
	record Round(long expiredBy, long overdueBy, String cause, long nanoTime) {
	}

}
