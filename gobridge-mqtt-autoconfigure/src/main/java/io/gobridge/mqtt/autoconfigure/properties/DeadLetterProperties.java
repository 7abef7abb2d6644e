package io.gobridge.mqtt.autoconfigure.properties;

import io.gobridge.mqtt.engine.DeadLetterStorage;

/**
 * What becomes of messages that no handler could handle.
 */
public final class DeadLetterProperties {

	/**
	 * Where to keep dead letters.
	 */
	private DeadLetterStorage store = DeadLetterStorage.EMBEDDED;

	/**
	 * Topic to publish dead letters to if the store is 'topic'. '{clientId}' stands for
	 * the client identifier.
	 */
	private String topic = "dead-letter/{clientId}";

	/**
	 * Maximum number of dead letters in the embedded store. When it is full, messages
	 * that fail are not acknowledged.
	 */
	private int maxRecords = 10000;

	public DeadLetterStorage getStore() {
		return this.store;
	}

	public void setStore(DeadLetterStorage store) {
		this.store = store;
	}

	public String getTopic() {
		return this.topic;
	}

	public void setTopic(String topic) {
		this.topic = topic;
	}

	public int getMaxRecords() {
		return this.maxRecords;
	}

	public void setMaxRecords(int maxRecords) {
		this.maxRecords = maxRecords;
	}

}
