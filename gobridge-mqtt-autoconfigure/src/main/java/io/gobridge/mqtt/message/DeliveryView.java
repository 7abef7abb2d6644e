package io.gobridge.mqtt.message;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A delivery that differs from another only in what it overrides. A copy would decode
 * every property, although most are never read. Internal.
 */
public interface DeliveryView extends MqttDelivery {

	/** The delivery that this view shows. */
	MqttDelivery original();

	@Override
	default String topic() {
		return original().topic();
	}

	@Override
	default byte[] payload() {
		return original().payload();
	}

	@Override
	default int qos() {
		return original().qos();
	}

	@Override
	default boolean retained() {
		return original().retained();
	}

	@Override
	default boolean duplicate() {
		return original().duplicate();
	}

	@Override
	default @Nullable String contentType() {
		return original().contentType();
	}

	@Override
	default @Nullable String responseTopic() {
		return original().responseTopic();
	}

	@Override
	default byte @Nullable [] correlationData() {
		return original().correlationData();
	}

	@Override
	default @Nullable Duration messageExpiry() {
		return original().messageExpiry();
	}

	@Override
	default boolean payloadIsUtf8() {
		return original().payloadIsUtf8();
	}

	@Override
	default UserProperties userProperties() {
		return original().userProperties();
	}

	@Override
	default List<Integer> subscriptionIdentifiers() {
		return original().subscriptionIdentifiers();
	}

	@Override
	default String session() {
		return original().session();
	}

	@Override
	default Instant receivedAt() {
		return original().receivedAt();
	}

}
