package io.gobridge.mqtt.replica.lease;

import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a lease has run out. That is the case when successful polls have found
 * the lease unchanged for a whole {@link Lease#DURATION}. A failed poll restarts this
 * time, so after a database outage the leader has the full duration to renew the lease.
 */
final class LeaseExpiryDetector {

	private final long duration;

	private @Nullable LeaseRow last;

	private boolean newlyOverdue;

	private long lookedAt;

	private long unchangedFor;

	LeaseExpiryDetector(SessionClock clock) {
		this.duration = clock.leaseTime(Lease.DURATION).toNanos();
	}

	/**
	 * Records a successful poll of the lease.
	 * @param now the monotonic time after the answer
	 * @return whether the lease is free or has run out
	 */
	boolean saw(LeaseRow row, long now) {
		// Count at most a sixth of the duration for each poll, since a longer gap between
		// two polls may hide an outage of the database.
		long step = Math.min(now - this.lookedAt, this.duration / 6);
		long before = this.unchangedFor;
		this.unchangedFor = row.equals(this.last) ? this.unchangedFor + step : 0;
		this.newlyOverdue = row.holder() != null && before < this.duration / 3
				&& this.unchangedFor >= this.duration / 3;
		this.last = row;
		this.lookedAt = now;
		return row.holder() == null || this.unchangedFor >= this.duration;
	}

	/**
	 * Whether the last poll was the first to find the lease unchanged for a third of its
	 * duration.
	 */
	boolean isNewlyOverdue() {
		return this.newlyOverdue;
	}

	/**
	 * Restarts the expiry timer of the lease. Called, for example, when a poll has failed
	 * or polling has stopped.
	 */
	void failed() {
		this.last = null;
	}

}
