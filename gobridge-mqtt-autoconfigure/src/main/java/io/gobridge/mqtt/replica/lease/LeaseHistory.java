package io.gobridge.mqtt.replica.lease;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Remembers the highest number and renewal counter that one replica has seen in a lease.
 * The number rises whenever the lease is taken, and the counter rises with each renewal.
 * So if a later read finds lower values, the database has lost commits. Thread-safe.
 * <p>
 * A standby reports lost renewals only when it takes the lease, since until then the
 * leader may still recover. If the database has lost a change of leader, the standby
 * reports that at once.
 */
final class LeaseHistory {

	/** Keeps about one sample a second, at four renewals a second. */
	private static final int RENEWALS_PER_SAMPLE = 4;

	private static final int MAX_SAMPLES = 1024;

	/** Samples of the lease's progress and their times, the oldest first. */
	private final Deque<Sample> samples = new ArrayDeque<>();

	private @Nullable Sample furthest;

	/** The last leader that was seen. */
	private @Nullable String leader;

	/** The lease number with which {@link #leader} replaced another replica, or 0. */
	private long changedAt;

	/**
	 * The renewals that a database failover had lost when this replica last tried to take
	 * the lease, or {@code null}.
	 */
	private @Nullable LostRenewals lost;

	private long highestNumber;

	/**
	 * The lease number of this replica's first attempt to take the lease since its last
	 * successful attempt, or {@link Long#MAX_VALUE}. An attempt that seemed to fail may
	 * still have committed, if only its answer was lost.
	 */
	private long firstUnconfirmed = Long.MAX_VALUE;

	/**
	 * Records the lease as it was read or written.
	 * @return whether the database has lost a change of leader. Unlike lost renewals,
	 * such a loss cannot be repaired by the leader
	 */
	synchronized boolean saw(LeaseRow row, Instant now) {
		this.highestNumber = Math.max(this.highestNumber, row.number());
		Sample sample = new Sample(row.number(), LeaseRow.renewals(row.beat()), now);
		Sample known = this.furthest;
		boolean sameLeader = Objects.equals(row.holder(), this.leader);
		boolean forgotten = known != null && (row.number() < this.changedAt
				|| (!sameLeader && row.number() < known.number + ((row.holder() != null) ? 1 : 0)));
		if (forgotten || known == null) {
			this.changedAt = 0;
			this.samples.clear();
		}
		else if (!sameLeader && row.holder() != null) {
			this.changedAt = row.number();
		}
		if (forgotten || row.holder() != null) {
			this.leader = row.holder();
		}
		if (forgotten || known == null || known.isBefore(sample)) {
			advance(sample);
		}
		return forgotten;
	}

	/**
	 * Records a renewal by this replica, unless another lease number has been seen since.
	 */
	synchronized void renewed(Fence fence, Instant now) {
		Sample sample = new Sample(fence.number(), LeaseRow.renewals(fence.beat()), now);
		if (this.furthest != null && this.furthest.number == sample.number && this.furthest.isBefore(sample)) {
			advance(sample);
		}
	}

	private void advance(Sample sample) {
		this.furthest = sample;
		Sample last = this.samples.peekLast();
		if (last == null || last.number != sample.number || sample.renewals >= last.renewals + RENEWALS_PER_SAMPLE) {
			this.samples.add(sample);
		}
		if (this.samples.size() > MAX_SAMPLES) {
			this.samples.removeFirst();
		}
	}

	/**
	 * Returns the renewals that this replica has seen but the row lacks, or {@code null}
	 * if there are none.
	 */
	synchronized @Nullable LostRenewals lostBy(LeaseRow row) {
		Sample known = this.furthest;
		Sample surviving = new Sample(row.number(), LeaseRow.renewals(row.beat()), Instant.EPOCH);
		if (known == null || !surviving.isBefore(known)) {
			return null;
		}
		Instant first = this.samples.getFirst().time;
		for (Sample sample : this.samples) {
			first = surviving.isBefore(sample) ? first : sample.time;
		}
		return new LostRenewals(first, known.time);
	}

	/** Whether any replica is known to have held the lease. */
	synchronized boolean hasTenure() {
		return this.highestNumber > 0;
	}

	/**
	 * Records an attempt to take the lease, and returns the number for it.
	 * @param holder the name of this replica
	 * @param used the highest lease number found in the inbox's rows, or 0. The new
	 * number exceeds it
	 */
	synchronized long beginTake(LeaseRow row, String holder, long used) {
		// Look for lost renewals, unless the row comes from this replica's earlier
		// attempt, which committed but got no answer. In that case, keep the lost
		// renewals that were found before that attempt.
		if (!holder.equals(row.holder()) || row.number() < this.firstUnconfirmed) {
			this.lost = lostBy(row);
		}
		this.highestNumber = Math.max(this.highestNumber, used);
		this.firstUnconfirmed = Math.min(this.firstUnconfirmed, this.highestNumber + 1);
		return this.highestNumber + 1;
	}

	synchronized void took(LeaseRow row, Instant now) {
		this.firstUnconfirmed = Long.MAX_VALUE;
		saw(row, now);
	}

	/** Returns and clears the renewals that {@link #beginTake} has found to be lost. */
	synchronized @Nullable LostRenewals takeLost() {
		LostRenewals renewals = this.lost;
		this.lost = null;
		return renewals;
	}

	private record Sample(long number, long renewals, Instant time) {

		boolean isBefore(Sample other) {
			return this.number < other.number || (this.number == other.number && this.renewals < other.renewals);
		}

	}

}
