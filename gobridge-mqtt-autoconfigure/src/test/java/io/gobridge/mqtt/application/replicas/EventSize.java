package io.gobridge.mqtt.application.replicas;

import java.time.Duration;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Chooses between the short and the full run of the replicas' fault scenarios. With
 * {@code -Dreplicas.full=true}, faults last a realistic time and the devices never wait,
 * so a slow takeover overflows the broker's queue. By default, a fault ends as soon as it
 * has had its effect, so the tests pass on a machine of any speed.
 */
final class EventSize {

	static final boolean FULL = Boolean.getBoolean("replicas.full");

	static final Duration OUTAGE = Duration.ofSeconds(45);

	static final Duration PATIENCE = Duration.ofMinutes(of(3, 10));

	private EventSize() {
	}

	static int of(int byDefault, int full) {
		return FULL ? full : byDefault;
	}

	static ConditionFactory await(String what) {
		return Awaitility.await(what)
			.atMost(PATIENCE)
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(100))
			.dontCatchUncaughtExceptions();
	}

}
