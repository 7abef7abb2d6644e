package io.gobridge.mqtt.replica.lease;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a lease has run out: when successful polls have found it unchanged for a
 * whole {@link Lease#DURATION}. After an outage of the database, the leader thus has that
 * time to renew the lease before a standby takes it.
 */
final class LeaseWatch {

	/**
	 * The most time that counts between two polls, since a longer gap may hide an outage
	 * of the database.
	 */
	private static final long LONGEST_STEP = Lease.DURATION.dividedBy(6).toNanos();

	private static final long OVERDUE = Lease.DURATION.dividedBy(3).toNanos();

	private @Nullable LeaseRow last;

	private boolean newlyOverdue;

	private long lookedAt;

	private long unchangedFor;

	/**
	 * Records a successful poll of the lease.
	 * @param now the monotonic time after the answer
	 * @return whether the lease is free or has run out
	 */
	boolean saw(LeaseRow row, long now) {
		long before = this.unchangedFor;
		this.unchangedFor = row.equals(this.last) ? this.unchangedFor + Math.min(now - this.lookedAt, LONGEST_STEP) : 0;
		this.newlyOverdue = row.holder() != null && before < OVERDUE && this.unchangedFor >= OVERDUE;
		this.last = row;
		this.lookedAt = now;
		return row.holder() == null || this.unchangedFor >= Lease.DURATION.toNanos();
	}

	/**
	 * Whether the last poll was the first to find the lease unchanged for a third of its
	 * duration.
	 */
	boolean isNewlyOverdue() {
		return this.newlyOverdue;
	}

	/**
	 * Restarts the time until the lease runs out, as when a poll has failed or polling
	 * has stopped.
	 */
	void failed() {
		this.last = null;
	}

}
