package io.gobridge.mqtt.session;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way to the broker.
 *
 * @param topic the topic name
 * @param payload the payload
 * @param qos the quality of service
 * @param retain whether the broker keeps the message
 * @param payloadIsUtf8 whether the payload is declared to be UTF-8 text
 * @param messageExpiry the lifetime in seconds, or {@code null} for no limit
 * @param contentType the content type, or {@code null}
 * @param responseTopic the response topic, or {@code null}
 * @param correlationData the correlation data, or {@code null}
 * @param userProperties the user properties
 */
public record OutboundPublish(String topic, byte[] payload, int qos, boolean retain, boolean payloadIsUtf8,
		@Nullable Long messageExpiry, @Nullable String contentType, @Nullable String responseTopic,
		byte @Nullable [] correlationData, UserProperties userProperties) {

	/**
	 * The same message with another lifetime.
	 * @param seconds the lifetime
	 * @return the message
	 */
	public OutboundPublish withMessageExpiry(long seconds) {
		return new OutboundPublish(this.topic, this.payload, this.qos, this.retain, this.payloadIsUtf8, seconds,
				this.contentType, this.responseTopic, this.correlationData, this.userProperties);
	}

	/**
	 * The same message with other user properties.
	 * @param properties the user properties
	 * @return the message
	 */
	public OutboundPublish withUserProperties(UserProperties properties) {
		return new OutboundPublish(this.topic, this.payload, this.qos, this.retain, this.payloadIsUtf8,
				this.messageExpiry, this.contentType, this.responseTopic, this.correlationData, properties);
	}

	/**
	 * The same message with another response topic.
	 * @param topic the response topic
	 * @return the message
	 */
	public OutboundPublish withResponseTopic(String topic) {
		return new OutboundPublish(this.topic, this.payload, this.qos, this.retain, this.payloadIsUtf8,
				this.messageExpiry, this.contentType, topic, this.correlationData, this.userProperties);
	}

	/**
	 * What of this message MQTT 3.1.1 cannot carry and a receiver would miss. The content
	 * type and whether the payload is text only describe the payload, and are left out
	 * there.
	 * @return the name of the property, or {@code null}
	 */
	public @Nullable String onlyInMqtt5() {
		if (this.responseTopic != null) {
			return "response topic";
		}
		if (this.correlationData != null) {
			return "correlation data";
		}
		if (this.messageExpiry != null) {
			return "message expiry";
		}
		return this.userProperties.isEmpty() ? null : "user properties";
	}

	/**
	 * Estimates the memory that the message takes while it waits.
	 * @return the size in bytes, with a fixed share for the objects around it
	 */
	public long memorySize() {
		long size = 256L + this.payload.length + this.topic.length()
				+ ((this.contentType != null) ? this.contentType.length() : 0)
				+ ((this.responseTopic != null) ? this.responseTopic.length() : 0)
				+ ((this.correlationData != null) ? this.correlationData.length : 0);
		if (!this.userProperties.isEmpty()) {
			for (UserProperties.Entry entry : this.userProperties) {
				size += 96 + entry.name().length() + entry.value().length();
			}
		}
		return size;
	}

	/**
	 * Names topic, QoS and size, never the payload.
	 */
	@Override
	public String toString() {
		return "OutboundPublish[" + LogText.escaped(this.topic) + ", qos=" + this.qos + ", " + this.payload.length
				+ " bytes]";
	}

}
