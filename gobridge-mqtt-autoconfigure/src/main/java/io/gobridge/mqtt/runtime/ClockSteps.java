package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes the age of a timestamp, corrected for the forward steps (jumps) that the
 * system clock has made since this object was created. Steps are detected by comparing
 * the system clock with the monotonic clock. An inexact age errs on the low side, never
 * on the high side. Safe for any thread.
 */
public final class ClockSteps {

	/**
	 * The smallest difference between the two clocks that counts as a step. A smaller
	 * difference may come from reading the clocks one after the other.
	 */
	private static final Duration LEAST_STEP = Duration.ofSeconds(1);

	private static final int MAX_STEPS = 16;

	private final SessionClock clock;

	private final Mutex lock = new Mutex();

	private final Deque<Step> steps = new ArrayDeque<>();

	/**
	 * The system clock's time at which the monotonic clock read zero, as of the last
	 * step.
	 */
	private Instant origin;

	public ClockSteps(SessionClock clock) {
		this.clock = clock;
		this.origin = clock.now().minusNanos(clock.nanoTime());
	}

	/** The time that has really passed since the system clock showed a timestamp. */
	public Duration since(Instant then) {
		return this.lock.get(() -> {
			Duration age = Duration.between(then, look());
			for (Step step : this.steps) {
				if (!then.isAfter(step.latestBefore)) {
					age = age.minus(step.length);
				}
			}
			return age;
		});
	}

	/** What the system clock showed when it was really earlier by a duration. */
	public Instant ago(Duration age) {
		return this.lock.get(() -> {
			Instant then = look().minus(age);
			for (Step step : this.steps.reversed()) {
				if (then.isBefore(step.latestBefore.plus(step.length))) {
					then = then.minus(step.length);
				}
			}
			return then;
		});
	}

	private Instant look() {
		// Read the monotonic clock first, so that a pause between the two reads makes
		// ages too low, not too high.
		long nanos = this.clock.nanoTime();
		Instant now = this.clock.now();
		Duration length = Duration.between(this.origin, now.minusNanos(nanos));
		if (length.abs().compareTo(LEAST_STEP) >= 0) {
			this.origin = this.origin.plus(length);
			if (length.isNegative()) {
				takeBack(length.negated());
			}
			else {
				Duration merged = (this.steps.size() == MAX_STEPS) ? this.steps.removeLast().length : Duration.ZERO;
				this.steps.add(new Step(now.minus(length), length.plus(merged)));
			}
		}
		return now;
	}

	/**
	 * Applies a backward step of the clock, by subtracting its length from the latest
	 * recorded forward steps.
	 */
	private void takeBack(Duration length) {
		Duration left = length;
		while (!this.steps.isEmpty() && left.compareTo(Duration.ZERO) > 0) {
			Step last = this.steps.removeLast();
			left = left.minus(last.length);
			if (left.isNegative()) {
				this.steps.add(new Step(last.latestBefore, left.negated()));
			}
		}
	}

	/** A step forward, and the latest time that the clock can have shown before it. */
	private record Step(Instant latestBefore, Duration length) {

	}

}
