package io.gobridge.mqtt.test;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * A message sent by a test, as the application receives it.
 */
record SentMessage(String session, String topic, byte[] payload, int qos, boolean retained, boolean duplicate,
		@Nullable String contentType, @Nullable String responseTopic, byte @Nullable [] correlationData,
		@Nullable Duration messageExpiry, UserProperties userProperties, Instant receivedAt, int packetId,
		int[] identifiers) implements MqttDelivery {

	SentMessage again() {
		return new SentMessage(this.session, this.topic, this.payload, this.qos, this.retained, true, this.contentType,
				this.responseTopic, this.correlationData, this.messageExpiry, this.userProperties, this.receivedAt,
				this.packetId, this.identifiers);
	}

	SentMessage cutTo(int size) {
		return new SentMessage(this.session, this.topic, Arrays.copyOf(this.payload, size), this.qos, this.retained,
				this.duplicate, this.contentType, this.responseTopic, this.correlationData, this.messageExpiry,
				this.userProperties, this.receivedAt, this.packetId, this.identifiers);
	}

	@Override
	public boolean payloadIsUtf8() {
		return false;
	}

	@Override
	public List<Integer> subscriptionIdentifiers() {
		return Arrays.stream(this.identifiers).boxed().toList();
	}

	/**
	 * Leaves out the content of the message, since an application may log it.
	 */
	@Override
	public String toString() {
		return "SentMessage[" + this.topic + ", qos=" + this.qos + ", " + this.payload.length + " bytes]";
	}

}
