package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationUnit;

/**
 * How long a session waits before it dials again. A number without a unit is refused, as
 * in {@link BackoffProperties}.
 */
public final class ReconnectProperties {

	/**
	 * Delay before the first reconnect attempt. Every delay is shortened at random by up
	 * to half. Needs a unit.
	 */
	@DurationUnit(ChronoUnit.FOREVER)
	private Duration initialDelay = Duration.ofSeconds(1);

	/**
	 * Maximum delay between two attempts. Needs a unit.
	 */
	@DurationUnit(ChronoUnit.FOREVER)
	private Duration maxDelay = Duration.ofMinutes(2);

	/**
	 * Factor by which the delay grows with each attempt.
	 */
	private double multiplier = 2;

	public Duration getInitialDelay() {
		return this.initialDelay;
	}

	public void setInitialDelay(Duration initialDelay) {
		this.initialDelay = initialDelay;
	}

	public Duration getMaxDelay() {
		return this.maxDelay;
	}

	public void setMaxDelay(Duration maxDelay) {
		this.maxDelay = maxDelay;
	}

	public double getMultiplier() {
		return this.multiplier;
	}

	public void setMultiplier(double multiplier) {
		this.multiplier = multiplier;
	}

}
