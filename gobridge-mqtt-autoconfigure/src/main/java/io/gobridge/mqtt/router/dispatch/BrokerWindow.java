package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * How many messages the broker sends before it gets an acknowledgement: our Receive
 * Maximum, or fewer. Some have an undisclosed limit of their own, such as HiveMQ CE with
 * 50.
 * <p>
 * It shows when a batch has waited for more while the broker was silent, and more comes
 * as soon as there are acknowledgements. That may be chance, so it is believed only for a
 * while, and not if the broker sends more after all.
 */
public final class BrokerWindow {

	/** Whatever a broker had ready arrives within this time. */
	private static final long PROMPT = Duration.ofMillis(100).toNanos();

	private static final Duration BELIEVED = Duration.ofMinutes(1);

	private final int receiveMaximum;

	private final SessionClock clock;

	private volatile long arrivedAt;

	/** What was unacknowledged when the broker was silent, 0 for nothing to look at. */
	private volatile int suspected;

	/** When the acknowledgements for that were given, 0 for not yet. */
	private volatile long acknowledgedAt;

	private volatile int found = Integer.MAX_VALUE;

	private volatile long foundAt;

	public BrokerWindow(int receiveMaximum, SessionClock clock) {
		this.receiveMaximum = receiveMaximum;
		this.clock = clock;
	}

	boolean isFull(int unacknowledged) {
		return unacknowledged >= this.receiveMaximum
				|| (unacknowledged >= this.found && this.clock.nanoTime() - this.foundAt < BELIEVED.toNanos());
	}

	/**
	 * A message has come.
	 * @param unacknowledged how many there are with it
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void arrived(int unacknowledged) {
		long now = this.clock.nanoTime();
		this.arrivedAt = now;
		if (unacknowledged > this.found) {
			this.found = Integer.MAX_VALUE;
		}
		int suspected = this.suspected;
		if (suspected > 0) {
			this.suspected = 0;
			long acknowledged = this.acknowledgedAt;
			// The first may come before the last acknowledgement has returned.
			if (unacknowledged <= suspected && (acknowledged == 0 || now - acknowledged < PROMPT)) {
				this.foundAt = now;
				this.found = suspected;
			}
		}
	}

	/**
	 * A batch has waited for more, and nothing came.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void waited(Duration timeout, int unacknowledged) {
		if (this.clock.nanoTime() - this.arrivedAt >= timeout.toNanos() / 2) {
			this.acknowledgedAt = 0;
			this.suspected = unacknowledged;
		}
	}

	/** A batch has been acknowledged. */
	@RunsOn(RunsOn.Kind.HANDLER)
	void acknowledged() {
		if (this.suspected > 0) {
			this.acknowledgedAt = this.clock.nanoTime();
		}
	}

}
