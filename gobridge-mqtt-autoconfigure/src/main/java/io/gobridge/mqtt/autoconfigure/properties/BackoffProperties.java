package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationUnit;

/**
 * The properties of retries with growing delays. Several groups of properties use this
 * class, and {@code additional-spring-configuration-metadata.json} has the descriptions
 * and defaults for each group.
 * <p>
 * A delay without a unit is refused, because some users would mean milliseconds and
 * others seconds. To that end, the fields declare the default unit {@code FOREVER}, which
 * Spring Boot cannot convert.
 */
public abstract class BackoffProperties {

	private int maxRetries;

	@DurationUnit(ChronoUnit.FOREVER)
	private Duration initialInterval;

	private double multiplier = 2;

	@DurationUnit(ChronoUnit.FOREVER)
	private Duration maxInterval;

	BackoffProperties(int maxRetries, Duration initialInterval, Duration maxInterval) {
		this.maxRetries = maxRetries;
		this.initialInterval = initialInterval;
		this.maxInterval = maxInterval;
	}

	public int getMaxRetries() {
		return this.maxRetries;
	}

	public void setMaxRetries(int maxRetries) {
		this.maxRetries = maxRetries;
	}

	public Duration getInitialInterval() {
		return this.initialInterval;
	}

	public void setInitialInterval(Duration initialInterval) {
		this.initialInterval = initialInterval;
	}

	public double getMultiplier() {
		return this.multiplier;
	}

	public void setMultiplier(double multiplier) {
		this.multiplier = multiplier;
	}

	public Duration getMaxInterval() {
		return this.maxInterval;
	}

	public void setMaxInterval(Duration maxInterval) {
		this.maxInterval = maxInterval;
	}

}
