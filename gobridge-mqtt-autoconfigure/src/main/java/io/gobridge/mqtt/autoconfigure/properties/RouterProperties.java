package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationUnit;

/**
 * What becomes of messages that no route takes.
 */
public final class RouterProperties {

	/**
	 * How long a message waits for its route after each connection, and after a route was
	 * removed. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration unmatchedGrace = Duration.ofSeconds(30);

	public Duration getUnmatchedGrace() {
		return this.unmatchedGrace;
	}

	public void setUnmatchedGrace(Duration unmatchedGrace) {
		this.unmatchedGrace = unmatchedGrace;
	}

}
