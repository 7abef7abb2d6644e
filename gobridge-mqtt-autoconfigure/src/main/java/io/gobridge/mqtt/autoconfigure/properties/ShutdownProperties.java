package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationUnit;

/**
 * How a session stops.
 */
public final class ShutdownProperties {

	/**
	 * How long a stop waits for running handlers and unanswered publishes. Messages that
	 * are not finished by then are left to the inbox or the broker. Seconds if no unit is
	 * given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration drainTimeout = Duration.ofSeconds(25);

	public Duration getDrainTimeout() {
		return this.drainTimeout;
	}

	public void setDrainTimeout(Duration drainTimeout) {
		this.drainTimeout = drainTimeout;
	}

}
