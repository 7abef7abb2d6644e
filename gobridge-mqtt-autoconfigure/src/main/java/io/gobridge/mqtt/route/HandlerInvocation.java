package io.gobridge.mqtt.route;

import java.util.HashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.GenericMessage;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.route.payload.UnreadablePayloadException;

/**
 * One call of a handler method, with the sources of its arguments. Those that not every
 * handler needs are created on first use. Used by a single thread.
 */
final class HandlerInvocation {

	private final MqttDelivery delivery;

	private final Acknowledgment acknowledgment;

	private final RouteContent route;

	private @Nullable MqttDelivery content;

	private @Nullable Message<byte[]> message;

	private @Nullable Reinterpreted reinterpreted;

	HandlerInvocation(MqttDelivery delivery, Acknowledgment acknowledgment, RouteContent route) {
		this.route = route;
		this.delivery = delivery;
		this.acknowledgment = acknowledgment;
	}

	MqttDelivery delivery() {
		return this.delivery;
	}

	/**
	 * The delivery as conversion sees it: inflated, and with the content type of the
	 * route if it has none.
	 */
	MqttDelivery content() {
		MqttDelivery content = this.content;
		if (content == null) {
			try {
				content = this.route.decode(this.delivery);
			}
			catch (UnreadablePayloadException ex) {
				throw PayloadArguments.translate(ex);
			}
			this.content = content;
		}
		return content;
	}

	/**
	 * Returns the value of a converted payload, and keeps its other readings for a key.
	 */
	@Nullable Object keep(@Nullable Object converted) {
		if (converted instanceof Reinterpreted readings) {
			this.reinterpreted = readings;
		}
		return Reinterpreted.unwrap(converted);
	}

	@Nullable Reinterpreted reinterpreted() {
		return this.reinterpreted;
	}

	Acknowledgment acknowledgment() {
		return this.acknowledgment;
	}

	Message<byte[]> message() {
		Message<byte[]> message = this.message;
		if (message == null) {
			message = new GenericMessage<>(content().payload(), headers(content()));
			this.message = message;
		}
		return message;
	}

	private static MessageHeaders headers(MqttDelivery delivery) {
		Map<String, Object> headers = new HashMap<>();
		for (UserProperties.Entry property : delivery.userProperties()) {
			String name = property.name();
			if (!MqttMessageHeaders.isReserved(name) && !headers.containsKey(name)) {
				var values = delivery.userProperties().all(name);
				headers.put(name, (values.size() == 1) ? property.value() : values);
			}
		}
		headers.put(MqttMessageHeaders.TOPIC, delivery.topic());
		headers.put(MqttMessageHeaders.QOS, delivery.qos());
		headers.put(MqttMessageHeaders.RETAINED, delivery.retained());
		headers.put(MqttMessageHeaders.DUPLICATE, delivery.duplicate());
		headers.put(MqttMessageHeaders.PAYLOAD_IS_UTF8, delivery.payloadIsUtf8());
		headers.put(MqttMessageHeaders.SUBSCRIPTION_IDENTIFIERS, delivery.subscriptionIdentifiers());
		headers.put(MqttMessageHeaders.USER_PROPERTIES, delivery.userProperties());
		headers.put(MqttMessageHeaders.SESSION, delivery.session());
		headers.put(MqttMessageHeaders.RECEIVED_AT, delivery.receivedAt());
		putIfPresent(headers, MqttMessageHeaders.CONTENT_TYPE, delivery.contentType());
		putIfPresent(headers, MqttMessageHeaders.RESPONSE_TOPIC, delivery.responseTopic());
		putIfPresent(headers, MqttMessageHeaders.CORRELATION_DATA, delivery.correlationData());
		putIfPresent(headers, MqttMessageHeaders.MESSAGE_EXPIRY, delivery.messageExpiry());
		return new DeliveryHeaders(headers, delivery.receivedAt().toEpochMilli());
	}

	private static void putIfPresent(Map<String, Object> headers, String name, @Nullable Object value) {
		if (value != null) {
			headers.put(name, value);
		}
	}

	/**
	 * Without a random id, which would cost more than all the rest.
	 */
	private static final class DeliveryHeaders extends MessageHeaders {

		private static final long serialVersionUID = 1L;

		DeliveryHeaders(Map<String, Object> headers, long timestamp) {
			super(headers, ID_VALUE_NONE, timestamp);
		}

	}

}
