package io.gobridge.mqtt.replica.volume;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Tracks how far the database is behind the writes to the output streams of an
 * {@link InboxVolume}, which a write-back thread stores later, and lets threads wait
 * until it has caught up. The inbox's journal of handled messages is written that way, so
 * the lag is the work that is repeated after a crash. Safe for any thread.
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

	private final Condition demand = this.lock.newCondition();

	private final Condition use = this.lock.newCondition();

	/**
	 * The number of writes so far. {@link #demanded}, {@link #taken} and {@link #stored}
	 * never exceed it.
	 */
	private long written;

	/** How many of the writes a thread waits for. */
	private long demanded;

	/** How many of the writes are stored, or being stored. */
	private long taken;

	private long stored;

	/** The time of the first write that is not stored. */
	private long unstoredSince;

	/** The time of the first write that the write-back has not begun to store. */
	private long untakenSince;

	/** Whether the volume was used since the last {@link #awaitUse}. */
	private volatile boolean used;

	WriteBackLag(Lease lease) {
		this.lease = lease;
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
		markUsed();
	}

	/**
	 * Wakes the write-back thread if it is idle. Called after any operation that may
	 * leave work for that thread.
	 */
	void markUsed() {
		if (!this.used) {
			this.lock.run(() -> {
				this.used = true;
				this.use.signal();
			});
		}
	}

	/** Waits until the volume has been used since the last call. */
	void awaitUse() {
		this.lock.run(() -> {
			while (!this.used) {
				this.use.awaitUninterruptibly();
			}
			this.used = false;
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
				this.demanded = this.written;
				if (this.demanded > this.taken) {
					this.demand.signal();
				}
				await(this.advanced, Backoff.poll(CHECK, this.lease.clock().nanoTime() - since));
			}
			return true;
		});
	}

	/**
	 * Pauses the write-back thread for the given time, or until another thread waits for
	 * writes that are not being stored yet.
	 */
	void awaitDemand(Duration time) {
		this.lock.run(() -> {
			if (this.demanded <= this.taken) {
				await(this.demand, time);
			}
		});
	}

	private void await(Condition condition, Duration time) {
		try {
			condition.awaitNanos(this.lease.clock().realTime(time).toNanos());
		}
		catch (InterruptedException ex) {
			// Ignored: the callers loop, and check for a cancellation or the end of the
			// lease themselves.
		}
	}

}
