package io.gobridge.mqtt.autoconfigure.properties;

import org.jspecify.annotations.Nullable;

/**
 * The properties that a session's will and birth messages have in common. They are
 * described in {@code additional-spring-configuration-metadata.json}, separately for the
 * will and for the birth message.
 */
public abstract class MessageProperties {

	private @Nullable String topic;

	private @Nullable String payload;

	private int qos = 0;

	private boolean retain;

	public @Nullable String getTopic() {
		return this.topic;
	}

	public void setTopic(@Nullable String topic) {
		this.topic = topic;
	}

	public @Nullable String getPayload() {
		return this.payload;
	}

	public void setPayload(@Nullable String payload) {
		this.payload = payload;
	}

	public int getQos() {
		return this.qos;
	}

	public void setQos(int qos) {
		this.qos = qos;
	}

	public boolean isRetain() {
		return this.retain;
	}

	public void setRetain(boolean retain) {
		this.retain = retain;
	}

}
