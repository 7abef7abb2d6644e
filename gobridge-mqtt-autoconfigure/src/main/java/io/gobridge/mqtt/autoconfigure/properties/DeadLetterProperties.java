package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import io.gobridge.mqtt.engine.DeadLetterStorage;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationUnit;

/**
 * What becomes of messages that no handler could handle.
 */
public final class DeadLetterProperties {

	/**
	 * Where to keep dead letters.
	 */
	private DeadLetterStorage store = DeadLetterStorage.EMBEDDED;

	private boolean storeIsSet;

	/**
	 * Topic to publish dead letters to if the store is 'topic'. '{clientId}' stands for
	 * the client identifier.
	 */
	private String topic = "dead-letter/{clientId}";

	/**
	 * Maximum number of dead letters in the embedded store. When it is full, messages
	 * that fail wait in the inbox, or without one are not acknowledged.
	 */
	private int maxRecords = 10000;

	/**
	 * How long after its failure a dead letter of this session is deleted, such as 30d.
	 * Needs a unit. By default dead letters are kept until they are redriven or deleted.
	 */
	@DurationUnit(ChronoUnit.FOREVER)
	private @Nullable Duration retention;

	/**
	 * Number of dead letters with one cause that a topic gets for the messages that
	 * arrive in one hour. Its further messages that fail with that cause are dropped and
	 * reported as a loss, as long as its route handles other topics. By default nothing
	 * is dropped.
	 */
	private @Nullable Integer hourlyLimitPerTopic;

	public DeadLetterStorage getStore() {
		return this.store;
	}

	public void setStore(DeadLetterStorage store) {
		this.store = store;
		this.storeIsSet = true;
	}

	/** The value if it was set, otherwise that of the preset, if that has one. */
	DeadLetterStorage storeOr(@Nullable DeadLetterStorage preset) {
		return (this.storeIsSet || preset == null) ? this.store : preset;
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

	public @Nullable Duration getRetention() {
		return this.retention;
	}

	public void setRetention(@Nullable Duration retention) {
		this.retention = retention;
	}

	public @Nullable Integer getHourlyLimitPerTopic() {
		return this.hourlyLimitPerTopic;
	}

	public void setHourlyLimitPerTopic(@Nullable Integer hourlyLimitPerTopic) {
		this.hourlyLimitPerTopic = hourlyLimitPerTopic;
	}

}
