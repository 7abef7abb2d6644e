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
 * <p>
 * The wire thread writes the time of arrival. The rest is one snapshot, replaced under
 * the monitor, which an arrival takes only if it changes something.
 */
public final class BrokerWindow {

	/** Whatever a broker had ready arrives within this time. */
	private static final long PROMPT = Duration.ofMillis(100).toNanos();

	private static final Duration BELIEVED = Duration.ofMinutes(1);

	private final int receiveMaximum;

	private final SessionClock clock;

	private volatile long arrivedAt;

	private volatile Belief belief = new Belief(0, 0, Integer.MAX_VALUE, 0);

	public BrokerWindow(int receiveMaximum, SessionClock clock) {
		this.receiveMaximum = receiveMaximum;
		this.clock = clock;
	}

	boolean isFull(int unacknowledged) {
		Belief belief = this.belief;
		return unacknowledged >= this.receiveMaximum
				|| (unacknowledged >= belief.found && this.clock.nanoTime() - belief.foundAt < BELIEVED.toNanos());
	}

	/**
	 * A message has come.
	 * @param unacknowledged how many there are with it
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void arrived(int unacknowledged) {
		long now = this.clock.nanoTime();
		this.arrivedAt = now;
		Belief belief = this.belief;
		if (belief.suspected > 0 || unacknowledged > belief.found) {
			revise(unacknowledged, now);
		}
	}

	private synchronized void revise(int unacknowledged, long now) {
		Belief old = this.belief;
		// The first may come before the last acknowledgement has returned.
		boolean prompt = old.acknowledgedAt == 0 || now - old.acknowledgedAt < PROMPT;
		this.belief = (old.suspected > 0 && unacknowledged <= old.suspected && prompt)
				? new Belief(0, 0, old.suspected, now)
				: new Belief(0, 0, (unacknowledged > old.found) ? Integer.MAX_VALUE : old.found, old.foundAt);
	}

	/**
	 * A batch has waited for more, and nothing came.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	synchronized void waited(Duration timeout, int unacknowledged) {
		if (this.clock.nanoTime() - this.arrivedAt >= timeout.toNanos() / 2) {
			this.belief = new Belief(unacknowledged, 0, this.belief.found, this.belief.foundAt);
		}
	}

	/** A batch has been acknowledged. */
	@RunsOn(RunsOn.Kind.HANDLER)
	synchronized void acknowledged() {
		Belief old = this.belief;
		if (old.suspected > 0) {
			this.belief = new Belief(old.suspected, this.clock.nanoTime(), old.found, old.foundAt);
		}
	}

	/**
	 * What is known of the broker's own limit.
	 *
	 * @param suspected what was unacknowledged when the broker was silent, 0 for nothing
	 * @param acknowledgedAt when the acknowledgements for that were given, 0 for not yet
	 * @param found the limit
	 * @param foundAt when it last showed
	 */
	private record Belief(int suspected, long acknowledgedAt, int found, long foundAt) {
	}

}
