package io.gobridge.mqtt.autoconfigure.properties;

import io.gobridge.mqtt.engine.OutboxStorage;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are stored before they are sent.
 */
public final class OutboxProperties {

	/**
	 * Where to keep durable messages until the broker has confirmed them.
	 */
	private OutboxStorage store = OutboxStorage.NONE;

	/**
	 * Whether messages at QoS 1 and 2 are durable by default.
	 */
	private boolean defaultDurable;

	/**
	 * Maximum number of messages in the outbox. When it is full, durable messages are
	 * refused.
	 */
	private int maxRecords = 100000;

	/**
	 * Name of the outbox. Instances that share a database and this name send each other's
	 * messages. Defaults to the names of the application and the session.
	 */
	private @Nullable String name;

	public OutboxStorage getStore() {
		return this.store;
	}

	public void setStore(OutboxStorage store) {
		this.store = store;
	}

	public boolean isDefaultDurable() {
		return this.defaultDurable;
	}

	public void setDefaultDurable(boolean defaultDurable) {
		this.defaultDurable = defaultDurable;
	}

	public int getMaxRecords() {
		return this.maxRecords;
	}

	public void setMaxRecords(int maxRecords) {
		this.maxRecords = maxRecords;
	}

	public @Nullable String getName() {
		return this.name;
	}

	public void setName(@Nullable String name) {
		this.name = name;
	}

}
