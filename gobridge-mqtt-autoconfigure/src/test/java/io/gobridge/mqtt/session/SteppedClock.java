package io.gobridge.mqtt.session;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * A clock that stands still until a test moves it.
 */
public final class SteppedClock implements SessionClock {

	private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

	private final long origin;

	private volatile long nanos;

	private volatile Duration wrong = Duration.ZERO;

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
