package io.gobridge.mqtt.publish;

import java.time.Duration;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;

/**
 * Spaces PUBLISH packets evenly: at the configured rate, or at a lower one after the
 * broker has discarded messages. Guarded by the lock of {@link OutboundMessages}.
 */
final class PublishRateLimiter {

	/**
	 * The time over which one second's messages are spread. Slightly more than a second,
	 * so that jitter does not take the rate over the broker's limit.
	 */
	private static final long PERIOD = Duration.ofMillis(1050).toNanos();

	/**
	 * After a message was sent late, the next messages are sent sooner to catch up. This
	 * limits how much delay they make up.
	 */
	private static final long CATCH_UP = Duration.ofMillis(20).toNanos();

	/**
	 * The lowest rate that {@link #slowDown} derives from the number of the broker's
	 * answers. At low traffic, that number says little about the broker's limit. The rate
	 * can still fall below this value by being halved repeatedly.
	 */
	private static final int MIN_FIRST_RATE = 10;

	private static final double GROWTH_PER_SECOND = 1.02;

	private static final int RESET_AFTER_SECONDS = 60;

	private final double configured;

	private final SessionClock clock;

	private final TimeoutSweep timer;

	private volatile double rate;

	private long nextAt;

	private int secondsWithoutDelay;

	/**
	 * Creates a limiter.
	 * @param limit messages per second, 0 for no limit
	 * @param resume runs when a delayed message is due; must call {@link #cancel()} first
	 */
	PublishRateLimiter(int limit, SessionLoop loop, SessionClock clock, Runnable resume) {
		this.configured = (limit > 0) ? limit : Double.POSITIVE_INFINITY;
		this.rate = this.configured;
		this.clock = clock;
		this.timer = new TimeoutSweep(loop, clock, resume);
		this.nextAt = clock.nanoTime();
	}

	/**
	 * Returns the current rate in messages per second, or {@link Integer#MAX_VALUE} if
	 * there is no limit. The caller need not hold the lock.
	 */
	int rate() {
		return (int) this.rate;
	}

	/**
	 * Returns the rate for a QoS. QoS 0 always gets the configured rate, because a
	 * reduced rate is derived from acknowledgements, and QoS 0 has none.
	 */
	private double rate(int qos) {
		return (qos == 0) ? this.configured : this.rate;
	}

	boolean permits(int qos) {
		if (rate(qos) == Double.POSITIVE_INFINITY || this.nextAt - this.clock.nanoTime() <= 0) {
			return true;
		}
		this.secondsWithoutDelay = 0;
		this.timer.cover(this.nextAt);
		return false;
	}

	void sent(int qos) {
		double limit = rate(qos);
		if (limit != Double.POSITIVE_INFINITY) {
			long now = this.clock.nanoTime();
			this.nextAt = now - Math.min(now - this.nextAt, CATCH_UP) + (long) (PERIOD / limit);
		}
	}

	/**
	 * Reduces the rate to half or less, after the broker has left a message unanswered.
	 * @param answeredPerSecond the highest number of publishes that the broker has
	 * answered in one second
	 */
	void slowDown(long answeredPerSecond) {
		this.rate = Math.max(1, Math.min(this.rate / 2, Math.max(answeredPerSecond / 2, MIN_FIRST_RATE)));
		this.secondsWithoutDelay = 0;
	}

	/**
	 * Raises a reduced rate towards the configured rate. Called for each second in which
	 * no answer of the broker is late.
	 */
	void speedUp() {
		if (this.rate < this.configured) {
			this.rate = (++this.secondsWithoutDelay < RESET_AFTER_SECONDS)
					? Math.min(this.rate * GROWTH_PER_SECOND, this.configured) : this.configured;
		}
	}

	void cancel() {
		this.timer.cancel();
	}

}
