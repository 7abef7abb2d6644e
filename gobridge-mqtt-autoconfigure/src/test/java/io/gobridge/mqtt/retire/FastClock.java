package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * A clock whose intervals pass faster than real time. As a bean, it shortens the delay
 * before an old session is retired, and the waits until the broker sends no more
 * messages. Network timeouts, the delay after a failed attempt and the time of day stay
 * real.
 */
public final class FastClock implements SessionClock {

	private int speed;

	private long changedAt = System.nanoTime();

	private long readingAtChange;

	public FastClock(int speed) {
		this.speed = speed;
	}

	/**
	 * Changes the speed. A wait that has begun keeps its length.
	 * @param speed how many seconds pass on this clock in one real second
	 */
	public synchronized void setSpeed(int speed) {
		this.readingAtChange = nanoTime();
		this.changedAt = System.nanoTime();
		this.speed = speed;
	}

	@Override
	public synchronized long nanoTime() {
		return this.readingAtChange + (System.nanoTime() - this.changedAt) * this.speed;
	}

	@Override
	public Instant now() {
		return Instant.now();
	}

	@Override
	public synchronized Duration realTime(Duration duration) {
		return duration.dividedBy(this.speed);
	}

}
