package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;

/**
 * Retry from the store, for on-failure=retry-later.
 */
public final class RetryLaterProperties extends BackoffProperties {

	/**
	 * Maximum number of stored messages. Messages that fail beyond that become dead
	 * letters at once.
	 */
	private int maxRecords = 10000;

	RetryLaterProperties() {
		super(10, Duration.ofMinutes(1), Duration.ofHours(1));
	}

	public int getMaxRecords() {
		return this.maxRecords;
	}

	public void setMaxRecords(int maxRecords) {
		this.maxRecords = maxRecords;
	}

}
