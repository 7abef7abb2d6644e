package io.gobridge.mqtt.session;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * A clock that stands still until a test moves it.
 */
public final class SteppedClock implements SessionClock {

	private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

	private final long origin;

	private volatile long nanos;

	private volatile Duration wrong = Duration.ZERO;

	private Executor timer;

	public SteppedClock() {
		this(0);
		this.nanos = 1_000;
	}

	/**
	 * Begins anywhere, as a monotonic clock may.
	 * @param nanos the first reading
	 */
	public SteppedClock(long nanos) {
		this.origin = nanos;
		this.nanos = nanos;
	}

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	@Override
	public Instant now() {
		return START.plusNanos(this.nanos - this.origin).plus(this.wrong);
	}

	/** Runs the tasks of {@link #after} on an executor, where they wait in real time. */
	public SteppedClock withTimer(Executor timer) {
		this.timer = timer;
		return this;
	}

	@Override
	public void after(Duration delay, Runnable task) {
		if (this.timer == null) {
			SYSTEM.after(delay, task);
			return;
		}
		this.timer.execute(() -> {
			new CompletableFuture<>().completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS).join();
			task.run();
		});
	}

	/**
	 * Moves on. Timers of a {@link SteppedLoop} do not run by it; see
	 * {@link SteppedLoop#advance(Duration)}.
	 * @param duration how far
	 */
	public void advance(Duration duration) {
		set(this.nanos + duration.toNanos());
	}

	/**
	 * Sets the time of day, and leaves {@link #nanoTime()} alone.
	 * @param wrong by how much it is wrong from now on
	 */
	public void setWrong(Duration wrong) {
		this.wrong = wrong;
	}

	void set(long nanos) {
		this.nanos = nanos;
	}

}
