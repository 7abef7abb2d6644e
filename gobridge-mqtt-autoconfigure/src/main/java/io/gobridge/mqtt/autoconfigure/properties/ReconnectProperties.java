package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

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
	 * Maximum delay between two attempts, at least the initial one. Unless it is set,
	 * delays after refusals and protocol violations grow to two minutes. Needs a unit.
	 */
	@DurationUnit(ChronoUnit.FOREVER)
	private Duration maxDelay = Duration.ofSeconds(5);

	private @Nullable Duration configuredMaxDelay;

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
		this.configuredMaxDelay = maxDelay;
	}

	/**
	 * Returns the maximum delay if it is set, since only then does it bound all delays.
	 * @return the delay, or {@code null}
	 */
	public @Nullable Duration configuredMaxDelay() {
		return this.configuredMaxDelay;
	}

	public double getMultiplier() {
		return this.multiplier;
	}

	public void setMultiplier(double multiplier) {
		this.multiplier = multiplier;
	}

}
