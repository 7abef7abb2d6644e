package io.gobridge.mqtt.integration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.MqttMessageHeaders;

import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.MessageHeaders;

/**
 * The headers of a message created from a delivery, with the names of Spring
 * Integration's adapter for MQTT 5 and those of {@link MqttMessageHeaders}.
 */
@SuppressWarnings("removal") // Applications still use the Paho adapters.
final class DeliveryHeaders {

	/**
	 * Headers that the framework itself acts on. An unknown publisher must not set the
	 * channels, sequences, priorities and acknowledgements of a flow.
	 */
	private static final Set<String> RESERVED = Set.of(IntegrationMessageHeaderAccessor.CORRELATION_ID,
			IntegrationMessageHeaderAccessor.EXPIRATION_DATE, IntegrationMessageHeaderAccessor.PRIORITY,
			IntegrationMessageHeaderAccessor.SEQUENCE_NUMBER, IntegrationMessageHeaderAccessor.SEQUENCE_SIZE,
			IntegrationMessageHeaderAccessor.SEQUENCE_DETAILS, IntegrationMessageHeaderAccessor.ROUTING_SLIP,
			IntegrationMessageHeaderAccessor.DUPLICATE_MESSAGE, IntegrationMessageHeaderAccessor.CLOSEABLE_RESOURCE,
			IntegrationMessageHeaderAccessor.DELIVERY_ATTEMPT, IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
			IntegrationMessageHeaderAccessor.SOURCE_DATA, IntegrationMessageHeaderAccessor.REACTOR_CONTEXT,
			IntegrationMessageHeaderAccessor.CONTROL_BUS_ARGUMENTS, "history", "errorChannel", "replyChannel");

	/**
	 * The trace headers of the message. Observed handlers would continue the trace from
	 * here, although the observation of the route has already continued it.
	 */
	static final Set<String> TRACE = Set.of("traceparent", "tracestate");

	private DeliveryHeaders() {
	}

	static Map<String, Object> of(MqttDelivery delivery) {
		Map<String, Object> headers = new HashMap<>();
		UserProperties properties = delivery.userProperties();
		for (UserProperties.Entry property : properties) {
			String name = property.name();
			if (!isReserved(name) && !headers.containsKey(name)) {
				List<String> values = properties.all(name);
				headers.put(name, (values.size() == 1) ? property.value() : values);
			}
		}
		headers.put(MqttHeaders.RECEIVED_TOPIC, delivery.topic());
		headers.put(MqttHeaders.RECEIVED_QOS, delivery.qos());
		headers.put(MqttHeaders.RECEIVED_RETAINED, delivery.retained());
		headers.put(MqttHeaders.DUPLICATE, delivery.duplicate());
		headers.put(MqttMessageHeaders.SUBSCRIPTION_IDENTIFIERS, delivery.subscriptionIdentifiers());
		headers.put(MqttMessageHeaders.USER_PROPERTIES, properties);
		headers.put(MqttMessageHeaders.SESSION, delivery.session());
		headers.put(MqttMessageHeaders.RECEIVED_AT, delivery.receivedAt());
		headers.put(MqttMessageHeaders.PAYLOAD_IS_UTF8, delivery.payloadIsUtf8());
		if (delivery.contentType() != null) {
			headers.put(MessageHeaders.CONTENT_TYPE, delivery.contentType());
		}
		if (delivery.responseTopic() != null) {
			headers.put(MqttHeaders.RESPONSE_TOPIC, delivery.responseTopic());
		}
		byte[] correlationData = delivery.correlationData();
		if (correlationData != null) {
			headers.put(MqttHeaders.CORRELATION_DATA, correlationData);
		}
		if (delivery.messageExpiry() != null) {
			headers.put(MqttHeaders.MESSAGE_EXPIRY_INTERVAL, delivery.messageExpiry().toSeconds());
		}
		return headers;
	}

	/**
	 * Whether a name has a special meaning in a flow, so that no user property is mapped
	 * to it or from it.
	 */
	static boolean isReserved(String name) {
		return MqttMessageHeaders.isReserved(name) || RESERVED.contains(name) || TRACE.contains(name);
	}

}
