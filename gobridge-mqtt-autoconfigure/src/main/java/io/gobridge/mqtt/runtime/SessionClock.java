package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The engine's only source of time, so that tests can advance it.
 */
public interface SessionClock {

	/** The system clock. */
	SessionClock SYSTEM = new SessionClock() {

		@Override
		public long nanoTime() {
			return System.nanoTime();
		}

		@Override
		public Instant now() {
			return Instant.now();
		}

	};

	/**
	 * A monotonic reading for intervals.
	 * @return nanoseconds since an arbitrary origin
	 */
	long nanoTime();

	/**
	 * The time of day, only for what is stored or shown.
	 * @return now
	 */
	Instant now();

	/**
	 * How long to wait until {@link #nanoTime()} has advanced by a duration.
	 * @return the duration itself, unless the clock is faster than real time
	 */
	default Duration realTime(Duration duration) {
		return duration;
	}

	/**
	 * How long the lease of a replica or an outbox lasts, or a part of that time. All
	 * processes on a database must agree, since a lease's row stores no length.
	 * @return the usual time, unless a test shortens it, to no less than a third
	 */
	default Duration leaseTime(Duration usual) {
		return usual;
	}

	/**
	 * Blocks until a latch is open or a time has passed.
	 * @return whether the latch is open
	 */
	default boolean await(CountDownLatch latch, Duration timeout) throws InterruptedException {
		return latch.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	/** Runs a task later, on the {@link ProcessTimer}. The task must not block. */
	default void after(Duration delay, Runnable task) {
		ProcessTimer.after(delay, task);
	}

}
