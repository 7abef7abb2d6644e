package io.gobridge.mqtt.route.payload;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * A delivery as payload conversion sees it: decompressed, and with its route's default
 * content type. Never stored, and never given to a handler.
 *
 * @param original the delivery as it was received
 * @param payload its payload, inflated
 * @param contentType its content type, or else that of its route
 */
record DecodedDelivery(MqttDelivery original, byte[] payload, @Nullable String contentType) implements MqttDelivery {

	/** Whether the publisher has set the content type of a delivery. */
	static boolean isLabelled(MqttDelivery delivery) {
		String contentType = ((delivery instanceof DecodedDelivery decoded) ? decoded.original : delivery)
			.contentType();
		return contentType != null && !contentType.isBlank();
	}

	static boolean isInflated(MqttDelivery delivery) {
		return delivery instanceof DecodedDelivery decoded && decoded.payload != decoded.original.payload();
	}

	@Override
	public String topic() {
		return this.original.topic();
	}

	@Override
	public int qos() {
		return this.original.qos();
	}

	@Override
	public boolean retained() {
		return this.original.retained();
	}

	@Override
	public boolean duplicate() {
		return this.original.duplicate();
	}

	@Override
	public @Nullable String responseTopic() {
		return this.original.responseTopic();
	}

	@Override
	public byte @Nullable [] correlationData() {
		return this.original.correlationData();
	}

	@Override
	public @Nullable Duration messageExpiry() {
		return this.original.messageExpiry();
	}

	@Override
	public boolean payloadIsUtf8() {
		return this.original.payloadIsUtf8();
	}

	@Override
	public UserProperties userProperties() {
		return this.original.userProperties();
	}

	@Override
	public List<Integer> subscriptionIdentifiers() {
		return this.original.subscriptionIdentifiers();
	}

	@Override
	public String session() {
		return this.original.session();
	}

	@Override
	public Instant receivedAt() {
		return this.original.receivedAt();
	}

}
