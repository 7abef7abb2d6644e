package io.gobridge.mqtt.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.payload.ClientMessages;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to and from Paho's types.
 */
final class PahoMessages implements ClientMessages {

	@Override
	public Class<?> type() {
		return MqttMessage.class;
	}

	@Override
	public Object copyOf(MqttDelivery delivery) {
		MqttMessage message = of(delivery, 0, Set.of());
		message.setPayload(delivery.payload().clone());
		byte[] correlationData = delivery.correlationData();
		if (correlationData != null) {
			message.getProperties().setCorrelationData(correlationData.clone());
		}
		return message;
	}

	/**
	 * Returns a delivery as a Paho message.
	 * @param id the number that takes the place of the packet identifier
	 * @param withoutProperties names of user properties to leave out
	 */
	static MqttMessage of(MqttDelivery delivery, int id, Set<String> withoutProperties) {
		MqttMessage message = new MqttMessage(delivery.payload());
		message.setId(id);
		message.setQos(delivery.qos());
		message.setRetained(delivery.retained());
		message.setDuplicate(delivery.duplicate());
		MqttProperties properties = new MqttProperties();
		properties.setPayloadFormat(delivery.payloadIsUtf8());
		if (delivery.contentType() != null) {
			properties.setContentType(delivery.contentType());
		}
		if (delivery.responseTopic() != null) {
			properties.setResponseTopic(delivery.responseTopic());
		}
		byte[] correlationData = delivery.correlationData();
		if (correlationData != null) {
			properties.setCorrelationData(correlationData);
		}
		Duration expiry = delivery.messageExpiry();
		if (expiry != null) {
			properties.setMessageExpiryInterval(expiry.toSeconds());
		}
		if (!delivery.subscriptionIdentifiers().isEmpty()) {
			properties.setSubscriptionIdentifiers(delivery.subscriptionIdentifiers());
		}
		if (!delivery.userProperties().isEmpty()) {
			properties.setUserProperties(userProperties(delivery.userProperties(), withoutProperties));
		}
		message.setProperties(properties);
		return message;
	}

	private static List<UserProperty> userProperties(UserProperties from, Set<String> without) {
		List<UserProperty> properties = new ArrayList<>(from.size());
		for (UserProperties.Entry entry : from) {
			if (!without.contains(entry.name())) {
				properties.add(new UserProperty(entry.name(), entry.value()));
			}
		}
		return properties;
	}

	/**
	 * Returns the options for publishing a message. Ignores a topic alias: every packet
	 * has its full topic.
	 */
	static PublishOptions options(MqttMessage message) {
		PublishOptions.Builder options = PublishOptions.builder()
			.qos(message.getQos())
			.retain(message.isRetained())
			.payloadIsUtf8(false);
		@Nullable MqttProperties properties = message.getProperties();
		if (properties == null) {
			return options.build();
		}
		options.payloadIsUtf8(properties.getPayloadFormat())
			.contentType(properties.getContentType())
			.responseTopic(properties.getResponseTopic())
			.correlationData(properties.getCorrelationData());
		@Nullable Long expiry = properties.getMessageExpiryInterval();
		if (expiry != null) {
			options.messageExpiry(Duration.ofSeconds(expiry));
		}
		for (UserProperty property : properties.getUserProperties()) {
			options.userProperty(property.getKey(), property.getValue());
		}
		return options.build();
	}

}
