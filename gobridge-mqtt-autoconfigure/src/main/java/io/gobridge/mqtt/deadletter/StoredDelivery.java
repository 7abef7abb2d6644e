package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * The message of a dead letter or of a record in the inbox. Internal.
 */
public record StoredDelivery(String topic, byte[] payload, int qos, boolean retained, boolean duplicate,
		@Nullable String contentType, @Nullable String responseTopic, byte @Nullable [] correlationData,
		@Nullable Duration messageExpiry, boolean payloadIsUtf8, UserProperties userProperties,
		List<Integer> subscriptionIdentifiers, String session, Instant receivedAt,
		long replay) implements MqttDelivery, Replayable {

	public StoredDelivery {
		if (replay != NO_REPLAY && responseTopic != null && !responseTopic.isEmpty()) {
			responseTopic = NOWHERE;
		}
	}

	/** Creates a message that is not being replayed. */
	public StoredDelivery(String topic, byte[] payload, int qos, boolean retained, boolean duplicate,
			@Nullable String contentType, @Nullable String responseTopic, byte @Nullable [] correlationData,
			@Nullable Duration messageExpiry, boolean payloadIsUtf8, UserProperties userProperties,
			List<Integer> subscriptionIdentifiers, String session, Instant receivedAt) {
		this(topic, payload, qos, retained, duplicate, contentType, responseTopic, correlationData, messageExpiry,
				payloadIsUtf8, userProperties, subscriptionIdentifiers, session, receivedAt, NO_REPLAY);
	}

	/**
	 * Copies the content of a delivery instead of keeping the delivery, which may retain
	 * more memory.
	 */
	public static StoredDelivery of(MqttDelivery delivery) {
		return new StoredDelivery(delivery.topic(), delivery.payload(), delivery.qos(), delivery.retained(),
				delivery.duplicate(), delivery.contentType(), delivery.responseTopic(), delivery.correlationData(),
				delivery.messageExpiry(), delivery.payloadIsUtf8(), delivery.userProperties(),
				List.copyOf(delivery.subscriptionIdentifiers()), delivery.session(), delivery.receivedAt(),
				Replayable.replayOf(delivery));
	}

	/** Gives an outbound message the form of an inbound one, for its dead letter. */
	public static StoredDelivery unsent(String session, OutboundPublish publish, Instant createdAt) {
		Long expiry = publish.messageExpiry();
		return new StoredDelivery(publish.topic(), publish.payload(), publish.qos(), publish.retain(), false,
				publish.contentType(), publish.responseTopic(), publish.correlationData(),
				(expiry != null) ? Duration.ofSeconds(expiry) : null, publish.payloadIsUtf8(), publish.userProperties(),
				List.of(), session, createdAt);
	}

	/** The same message, delivered again. */
	public StoredDelivery asDuplicate() {
		return replayedBy(this.replay);
	}

	/** The same message, delivered again by the replay with this number. */
	public StoredDelivery replayedBy(long replay) {
		return new StoredDelivery(this.topic, this.payload, this.qos, this.retained, true, this.contentType,
				this.responseTopic, this.correlationData, this.messageExpiry, this.payloadIsUtf8, this.userProperties,
				this.subscriptionIdentifiers, this.session, this.receivedAt, replay);
	}

	/** The same message, for every route that matches its topic. */
	public StoredDelivery withoutIdentifiers() {
		return new StoredDelivery(this.topic, this.payload, this.qos, this.retained, this.duplicate, this.contentType,
				this.responseTopic, this.correlationData, this.messageExpiry, this.payloadIsUtf8, this.userProperties,
				List.of(), this.session, this.receivedAt, this.replay);
	}

	StoredDelivery withPayload(byte[] payload) {
		return new StoredDelivery(this.topic, payload, this.qos, this.retained, this.duplicate, this.contentType,
				this.responseTopic, this.correlationData, this.messageExpiry, this.payloadIsUtf8, this.userProperties,
				this.subscriptionIdentifiers, this.session, this.receivedAt, this.replay);
	}

	StoredDelivery withCorrection(Correction correction) {
		return new StoredDelivery(this.topic, correction.payload(), this.qos, this.retained, this.duplicate,
				this.contentType, this.responseTopic, this.correlationData, this.messageExpiry, correction.utf8(),
				this.userProperties, this.subscriptionIdentifiers, this.session, this.receivedAt, this.replay);
	}

	StoredDelivery withSession(String session) {
		return new StoredDelivery(this.topic, this.payload, this.qos, this.retained, this.duplicate, this.contentType,
				this.responseTopic, this.correlationData, this.messageExpiry, this.payloadIsUtf8, this.userProperties,
				this.subscriptionIdentifiers, session, this.receivedAt, this.replay);
	}

	StoredDelivery withoutProperties() {
		return new StoredDelivery(this.topic, this.payload, this.qos, this.retained, this.duplicate, null, null, null,
				this.messageExpiry, this.payloadIsUtf8, UserProperties.empty(), this.subscriptionIdentifiers,
				this.session, this.receivedAt, this.replay);
	}

	@Override
	public int estimatedSize() {
		int characters = ((this.contentType != null) ? this.contentType.length() : 0)
				+ ((this.responseTopic != null) ? this.responseTopic.length() : 0);
		for (UserProperties.Entry property : this.userProperties) {
			characters += property.name().length() + property.value().length();
		}
		return MqttDelivery.super.estimatedSize() + 2 * characters
				+ ((this.correlationData != null) ? this.correlationData.length : 0);
	}

	boolean hasProperties() {
		return this.contentType != null || this.responseTopic != null || this.correlationData != null
				|| this.userProperties.size() > 0;
	}

	@Override
	public String toString() {
		return "stored delivery";
	}

}
