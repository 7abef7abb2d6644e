package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the publishing threads of every contender at the same distance from what has been
 * answered, since some clients bound what waits in them, some buffer without end and some
 * throw. When the most that may be open is reached the threads wait until half of it has
 * been answered, so that they wait seldom and long.
 * <p>
 * Costs two atomic increments for a message, the same for every contender.
 */
final class Gate {

	/** Below the Receive Maximum of the {@link Drain}, over which Paho throws. */
	static final int OPEN_AT_MOST = 1000;

	private final AtomicLong issued = new AtomicLong();

	private final AtomicLong done = new AtomicLong();

	private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

	private final ReentrantLock lock = new ReentrantLock();

	private final Condition changed = this.lock.newCondition();

	private volatile int waiting;

	/** Called by a publishing thread before each message. */
	void pass() throws InterruptedException, TimeoutException {
		if (this.issued.incrementAndGet() - this.done.get() > OPEN_AT_MOST
				&& !awaitOpen(OPEN_AT_MOST / 2, Track.TIMEOUT)) {
			throw new TimeoutException("Nothing is done any more");
		}
	}

	/**
	 * Called when a message is done: at QoS 0 when the client has written it, above when
	 * the answer has come.
	 * @param failure why it failed, if it did; the first one counts
	 */
	void done(@Nullable Throwable failure) {
		if (failure != null) {
			this.failure.compareAndSet(null, failure);
		}
		long open = this.issued.get() - this.done.incrementAndGet();
		if (this.waiting > 0 && open <= OPEN_AT_MOST / 2) {
			this.lock.lock();
			try {
				this.changed.signalAll();
			}
			finally {
				this.lock.unlock();
			}
		}
	}

	/** Wait until everything is done. */
	void awaitAll(Duration timeout) throws InterruptedException, TimeoutException {
		if (!awaitOpen(0, timeout)) {
			throw new TimeoutException(
					String.format(Locale.ROOT, "%d messages are not done", this.issued.get() - this.done.get()));
		}
	}

	private boolean awaitOpen(int open, Duration timeout) throws InterruptedException {
		long left = timeout.toNanos();
		this.lock.lock();
		try {
			// Announced before the count is looked at: whoever is done after this look
			// sees that somebody waits.
			this.waiting++;
			while (this.issued.get() - this.done.get() > open) {
				if (left <= 0) {
					return false;
				}
				left = this.changed.awaitNanos(left);
			}
			return true;
		}
		finally {
			this.waiting--;
			this.lock.unlock();
		}
	}

	@Nullable Throwable failure() {
		return this.failure.get();
	}

}
