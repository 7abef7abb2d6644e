package io.gobridge.mqtt.runtime;

import java.time.Duration;

/**
 * Delays that double up to a limit. Not thread-safe.
 */
public final class Backoff {

	/**
	 * The longest delay while a dependency is away, so that its return is noticed within
	 * seconds.
	 */
	public static final Duration LONGEST_IN_OUTAGE = Duration.ofSeconds(5);

	private static final Duration LONGEST_POLL = Duration.ofMillis(500);

	private final Duration first;

	private final Duration last;

	private int steps;

	/**
	 * Creates a back-off.
	 * @param first the first delay, and the one after a {@link #reset()}
	 * @param last the longest delay
	 */
	public Backoff(Duration first, Duration last) {
		this.first = first;
		this.last = last;
	}

	/** Returns {@code first} multiplied {@code steps} times, but at most {@code last}. */
	public static Duration delay(Duration first, double multiplier, int steps, Duration last) {
		// In floating point, so that many steps end at infinity instead of overflowing.
		double nanos = first.toNanos() * Math.pow(multiplier, steps);
		return (nanos < last.toNanos()) ? Duration.ofNanos((long) nanos) : last;
	}

	/**
	 * Returns the pause before a condition is checked again: an eighth of the wait so
	 * far, between {@code first} and half a second. With a fixed short pause, the checks
	 * of many sessions would take the processors from the work that they wait for.
	 */
	public static Duration poll(Duration first, long waitedNanos) {
		return Duration.ofNanos(Math.max(first.toNanos(), Math.min(waitedNanos / 8, LONGEST_POLL.toNanos())));
	}

	/**
	 * Returns a delay; the one after it is twice as long.
	 * @return the delay
	 */
	public Duration next() {
		Duration delay = delay(this.first, 2, this.steps, this.last);
		if (!delay.equals(this.last)) {
			this.steps++;
		}
		return delay;
	}

	/**
	 * Starts again from the initial delay.
	 */
	public void reset() {
		this.steps = 0;
	}

}
