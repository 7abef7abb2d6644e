package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.settlement.InboundActivity.Load;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Derives the {@link InboundActivity} of one connection from samples, so that a message
 * costs one increment and no clock reading.
 */
final class InboundActivityMonitor {

	/**
	 * How long the traffic must be unchanged to count as quiet. Samples are a second
	 * apart, so this is slightly less than a second.
	 */
	private static final long QUIET = Duration.ofMillis(900).toNanos();

	/**
	 * How long a busy or blocked state is remembered. It spans two samples, since a
	 * single sample may fall into a short pause within a backlog.
	 */
	private static final long LINGER = 2 * QUIET;

	private final int receiveMaximum;

	private final SessionClock clock;

	private final AtomicLong packets = new AtomicLong();

	private long sampledPackets;

	private int sampledInFlight;

	private long changedAt;

	private long busyAt;

	private long crowdedAt;

	private boolean burst;

	InboundActivityMonitor(int receiveMaximum, SessionClock clock) {
		this.receiveMaximum = receiveMaximum;
		this.clock = clock;
		this.changedAt = clock.nanoTime() - LINGER;
		this.busyAt = this.changedAt;
		this.crowdedAt = this.changedAt;
	}

	/** Counts a PUBLISH at QoS 1 or 2, or a PUBREL. */
	@RunsOn(RunsOn.Kind.WIRE)
	void arrived() {
		this.packets.setRelease(this.packets.getPlain() + 1);
	}

	/**
	 * Returns a test for whether the broker has been silent since this call. The test
	 * tolerates one further packet, since the packet that is being dispatched has not
	 * been counted yet.
	 */
	BooleanSupplier watchSilence() {
		long before = this.packets.get();
		return () -> this.packets.get() - before <= 1;
	}

	/**
	 * Takes a sample.
	 * @param inFlight how many messages occupy the broker's window
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	InboundActivity sample(int inFlight) {
		long now = this.clock.nanoTime();
		long count = this.packets.get();
		if (count != this.sampledPackets || inFlight != this.sampledInFlight) {
			this.changedAt = now;
		}
		if (inFlight > 0) {
			this.busyAt = now;
		}
		// Half of the Receive Maximum counts as full, because some messages of a full
		// window are still in transit, and so missing from this sample.
		if (2 * inFlight >= this.receiveMaximum) {
			this.crowdedAt = now;
		}
		this.burst |= 2 * Math.max(inFlight, count - this.sampledPackets) >= this.receiveMaximum;
		this.sampledPackets = count;
		this.sampledInFlight = inFlight;
		return new InboundActivity(load(inFlight, now), count, this.burst && count >= this.receiveMaximum, inFlight,
				this.receiveMaximum);
	}

	private Load load(int inFlight, long now) {
		if (now - this.changedAt >= QUIET) {
			return (inFlight == 0) ? Load.IDLE : Load.BLOCKED;
		}
		if (now - this.crowdedAt < LINGER) {
			return Load.BLOCKED;
		}
		return (now - this.busyAt < LINGER) ? Load.BUSY : Load.FLOWING;
	}

}
