package io.gobridge.mqtt.autoconfigure.properties;

import org.springframework.util.unit.DataSize;

/**
 * The inbox, where messages wait on local disk instead of at the broker.
 */
public final class InboxProperties {

	/**
	 * Whether to write QoS 1 and QoS 2 messages to disk, under store.path, and
	 * acknowledge them before they are handled. Needs a disk that outlives the process.
	 */
	private boolean enabled;

	/**
	 * Maximum disk space of the inbox, 1MB at least. At 80 % the session is DEGRADED; a
	 * full inbox acknowledges nothing until routes have made room.
	 */
	private DataSize maxSize = DataSize.ofGigabytes(1);

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public DataSize getMaxSize() {
		return this.maxSize;
	}

	public void setMaxSize(DataSize maxSize) {
		this.maxSize = maxSize;
	}

}
