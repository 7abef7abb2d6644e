package io.gobridge.mqtt.harness;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * As a source of a {@link TestApplication}, shortens the lease of a replica to 1 s, and
 * that of an outbox to 4 s. Time passes as usual. Give it to all applications on a
 * database, and only where a test can bear that a stall of a second changes the leader.
 */
public class ShortLeases implements SessionClock {

	@Override
	public Duration leaseTime(Duration usual) {
		return usual.dividedBy(3);
	}

	@Override
	public long nanoTime() {
		return SYSTEM.nanoTime();
	}

	@Override
	public Instant now() {
		return SYSTEM.now();
	}

}
