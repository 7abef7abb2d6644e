package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * A delivery under the topic it had before the broker rewrote it. It delegates to the
 * original delivery, since copying that delivery would decode every property on the
 * thread that reads the socket.
 */
record RestoredTopicDelivery(String topic, MqttDelivery delivery) implements MqttDelivery {

	@Override
	public byte[] payload() {
		return this.delivery.payload();
	}

	@Override
	public int estimatedSize() {
		return this.delivery.estimatedSize() + 2 * this.topic.length();
	}

	@Override
	public int qos() {
		return this.delivery.qos();
	}

	@Override
	public boolean retained() {
		return this.delivery.retained();
	}

	@Override
	public boolean duplicate() {
		return this.delivery.duplicate();
	}

	@Override
	public @Nullable String contentType() {
		return this.delivery.contentType();
	}

	@Override
	public @Nullable String responseTopic() {
		return this.delivery.responseTopic();
	}

	@Override
	public byte @Nullable [] correlationData() {
		return this.delivery.correlationData();
	}

	@Override
	public @Nullable Duration messageExpiry() {
		return this.delivery.messageExpiry();
	}

	@Override
	public boolean payloadIsUtf8() {
		return this.delivery.payloadIsUtf8();
	}

	@Override
	public UserProperties userProperties() {
		return this.delivery.userProperties();
	}

	@Override
	public List<Integer> subscriptionIdentifiers() {
		return this.delivery.subscriptionIdentifiers();
	}

	@Override
	public String session() {
		return this.delivery.session();
	}

	@Override
	public Instant receivedAt() {
		return this.delivery.receivedAt();
	}

}
