package io.gobridge.mqtt.router.lane;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * Counts and times the handler calls of one route for {@link Contention}. A call takes no
 * lock unless the route is claimed. Times are in nanoseconds. Thread-safe.
 */
public final class RouteCalls {

	/** Completes when the route has no claim any more; {@code null} if it has none. */
	volatile @Nullable CompletableFuture<Void> pause;

	volatile boolean registered;

	private volatile AtomicInteger running = new AtomicInteger();

	private final AtomicLong lastEnd = new AtomicLong();

	/** The length of the call that ended last, or -1 if no call has ended. */
	private final AtomicLong lastLength = new AtomicLong(-1);

	private volatile boolean hadStaleVersion;

	boolean isIdle() {
		return this.running.get() == 0;
	}

	/** Stops counting the running calls, so that a hanging call is waited for once. */
	void forgetRunning() {
		this.running = new AtomicInteger();
	}

	/** Whether a call has ended after a time, and took at most the given length. */
	boolean endedSince(long time, long longest) {
		long length = this.lastLength.get();
		return length >= 0 && length <= longest && this.lastEnd.get() - time > 0;
	}

	/** Whether a call runs, or has ended after a time. */
	public boolean ranSince(long time) {
		return !isIdle() || endedSince(time, Long.MAX_VALUE);
	}

	public boolean hadStaleVersion() {
		return this.hadStaleVersion;
	}

	public void noteStaleVersion() {
		this.hadStaleVersion = true;
	}

	/** One call of the route's handler. */
	public final class Call {

		private final AtomicInteger counter = RouteCalls.this.running;

		private final long start;

		private long length;

		private boolean overlapped;

		Call(long start) {
			this.start = start;
			this.counter.incrementAndGet();
		}

		void cancel() {
			this.counter.decrementAndGet();
		}

		void end(long now) {
			this.length = now - this.start;
			this.overlapped = this.counter.get() > 1 || endedSince(this.start, Long.MAX_VALUE);
			RouteCalls.this.lastEnd.lazySet(now);
			RouteCalls.this.lastLength.lazySet(this.length);
			this.counter.decrementAndGet();
		}

		public long start() {
			return this.start;
		}

		public long length() {
			return this.length;
		}

		/** Whether another call of the same route ran during this call. */
		public boolean overlapped() {
			return this.overlapped;
		}

	}

}
