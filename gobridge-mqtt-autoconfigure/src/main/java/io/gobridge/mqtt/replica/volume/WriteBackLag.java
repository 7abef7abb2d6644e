package io.gobridge.mqtt.replica.volume;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Tracks how far the database is behind the writes to the output streams of an
 * {@link InboxVolume}, and lets threads wait until the database has caught up. The
 * {@link WriteBack} stores these writes in the background. The inbox writes its journal
 * of handled messages to such a stream, so the lag decides how many messages are handled
 * again after a crash. Safe for any thread.
 */
final class WriteBackLag {

	private static final long MAX_LAG = Duration.ofMillis(250).toNanos();

	/**
	 * The initial interval at which a waiting thread checks whether the lease is renewed
	 * or the wait is cancelled.
	 */
	private static final Duration CHECK = Duration.ofMillis(20);

	private final Lease lease;

	private final Mutex lock = new Mutex();

	private final Condition advanced = this.lock.newCondition();

	/** Asks for a write-back at once. Must not block. */
	private final Runnable demand;

	/**
	 * The number of writes so far. {@link #taken} and {@link #stored} never exceed it.
	 */
	private long written;

	/** How many of the writes are stored, or being stored. */
	private long taken;

	private long stored;

	/** The time of the first write that is not stored. */
	private long unstoredSince;

	/** The time of the first write that the write-back has not begun to store. */
	private long untakenSince;

	WriteBackLag(Lease lease, Runnable demand) {
		this.lease = lease;
		this.demand = demand;
	}

	/** Counts a write. Called after the bytes have been appended to the file's buffer. */
	void wrote() {
		this.lock.run(() -> {
			if (this.written == this.taken) {
				this.untakenSince = this.lease.clock().nanoTime();
			}
			if (this.written == this.stored) {
				this.unstoredSince = this.untakenSince;
			}
			this.written++;
		});
	}

	/**
	 * Marks all writes so far as being stored, and returns their count for
	 * {@link #stored(long)}. Called before the buffers are drained.
	 */
	long storing() {
		return this.lock.get(() -> {
			this.taken = this.written;
			return this.taken;
		});
	}

	void stored(long writes) {
		this.lock.run(() -> {
			this.stored = writes;
			this.unstoredSince = this.untakenSince;
			this.advanced.signalAll();
		});
	}

	boolean awaitRecent(BooleanSupplier cancelled) {
		return await(() -> this.written == this.stored || this.lease.clock().nanoTime() - this.unstoredSince <= MAX_LAG,
				cancelled);
	}

	boolean awaitStored(BooleanSupplier cancelled) {
		long writes = this.lock.get(() -> this.written);
		return await(() -> this.stored >= writes, cancelled);
	}

	private boolean await(BooleanSupplier caughtUp, BooleanSupplier cancelled) {
		return this.lock.get(() -> {
			long since = this.lease.clock().nanoTime();
			while (!caughtUp.getAsBoolean() || !this.lease.isConfirmed()) {
				if (cancelled.getAsBoolean()) {
					return false;
				}
				if (this.written > this.taken) {
					this.demand.run();
				}
				awaitAdvance(Backoff.poll(CHECK, this.lease.clock().nanoTime() - since));
			}
			return true;
		});
	}

	private void awaitAdvance(Duration time) {
		try {
			this.advanced.awaitNanos(this.lease.clock().realTime(time).toNanos());
		}
		catch (InterruptedException ex) {
			// Ignored: the caller loops, and checks for a cancellation itself.
		}
	}

}
