package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

/**
 * A period in which this process alone does something that several could do: send from an
 * outbox, or redrive dead letters. What was begun in it is not continued when it is over,
 * since another process may be doing it by then, or this one may have begun again. Once
 * over, it stays over. Safe for any thread.
 * <p>
 * Measured by the monotonic clock, so that a process that was suspended for a while knows
 * at once when it resumes.
 * <p>
 * A lease is counted from before the request for it. It is renewed after a third of its
 * duration, and trusted for three quarters: the tenure ends before another process
 * considers the lease expired, even if their clocks run apart.
 */
public final class Tenure {

	/** How long the outbox, a run or a claim in a shared store lasts without renewal. */
	public static final Duration STORE_LEASE = Duration.ofSeconds(12);

	private final LongSupplier nanoTime;

	/** {@code null} if it does not end by itself. */
	private final @Nullable Duration lease;

	private final long trustedNanos;

	private volatile long askedAt;

	private volatile boolean over;

	/**
	 * Begins one under a lease.
	 * @param lease its duration, or {@code null} for a tenure that does not end by itself
	 * @param askedAt the time just before the lease was requested
	 */
	public Tenure(LongSupplier nanoTime, @Nullable Duration lease, long askedAt) {
		this.nanoTime = nanoTime;
		this.lease = lease;
		this.trustedNanos = (lease != null) ? lease.toNanos() * 3 / 4 : 0;
		this.askedAt = askedAt;
	}

	/** Returns how long after a request for a lease the next one is due. */
	public static Duration renewalInterval(Duration lease) {
		return lease.dividedBy(3);
	}

	/**
	 * Whether it still lasts.
	 * @return {@code false} from the first time that it was found over
	 */
	public boolean isValid() {
		if (this.over) {
			return false;
		}
		if (this.lease != null && elapsed() >= this.trustedNanos) {
			this.over = true;
			return false;
		}
		return true;
	}

	public boolean isRenewalDue() {
		return this.lease != null && elapsed() >= renewalInterval(this.lease).toNanos();
	}

	private long elapsed() {
		return this.nanoTime.getAsLong() - this.askedAt;
	}

	/**
	 * Records a renewal of the lease. A tenure that is over stays over.
	 * @param askedAt the time just before the renewal was requested
	 */
	public void extend(long askedAt) {
		this.askedAt = askedAt;
	}

	/**
	 * Ends it.
	 */
	public void end() {
		this.over = true;
	}

}
