package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationUnit;

/**
 * How the instances of an application elect the one that uses an exclusive session.
 */
public final class ExclusiveProperties {

	/**
	 * Name of the lock that the leader holds in the application's LockRegistry. Defaults
	 * to the client identifier.
	 */
	private @Nullable String lockKey;

	/**
	 * Role in Spring Integration's leadership events.
	 */
	private String role = "gobridge-mqtt";

	/**
	 * Time after which the lock expires if its holder does not renew it, and so how long
	 * there is no leader after a crash. Locks in a database or in Redis are given this
	 * time; those of other registries must live at least as long. Seconds if no unit is
	 * given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration timeToLive = Duration.ofSeconds(10);

	public @Nullable String getLockKey() {
		return this.lockKey;
	}

	public void setLockKey(@Nullable String lockKey) {
		this.lockKey = lockKey;
	}

	public String getRole() {
		return this.role;
	}

	public void setRole(String role) {
		this.role = role;
	}

	public Duration getTimeToLive() {
		return this.timeToLive;
	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

}
