package io.gobridge.mqtt.integration;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.expression.Expression;
import org.springframework.integration.handler.ExpressionEvaluatingMessageProcessor;
import org.springframework.integration.handler.MessageProcessor;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.MimeType;
import org.springframework.util.PatternMatchUtils;

/**
 * Determines the topic and options of a message: from its headers, with the names of
 * Spring Integration's handler for MQTT 5, from expressions, or from the defaults.
 */
@SuppressWarnings("removal") // Applications still use the Paho adapters.
final class OutboundMessage {

	private final @Nullable String defaultTopic;

	private MessageProcessor<?> topic = header(MqttHeaders.TOPIC);

	private MessageProcessor<?> qos = header(MqttHeaders.QOS);

	private MessageProcessor<?> retained = header(MqttHeaders.RETAINED);

	private PublishOptions defaults = PublishOptions.defaults();

	private String[] userProperties = {};

	OutboundMessage(@Nullable String defaultTopic) {
		if (defaultTopic != null) {
			TopicNames.validate(defaultTopic);
		}
		this.defaultTopic = defaultTopic;
	}

	private static MessageProcessor<Object> header(String name) {
		return (message) -> message.getHeaders().get(name);
	}

	void topic(Expression expression) {
		this.topic = new ExpressionEvaluatingMessageProcessor<>(expression);
	}

	void qos(Expression expression) {
		this.qos = new ExpressionEvaluatingMessageProcessor<>(expression);
	}

	void retained(Expression expression) {
		this.retained = new ExpressionEvaluatingMessageProcessor<>(expression);
	}

	PublishOptions defaults() {
		return this.defaults;
	}

	void defaults(PublishOptions defaults) {
		this.defaults = defaults;
	}

	void userProperties(String... patterns) {
		this.userProperties = patterns.clone();
	}

	void beanFactory(BeanFactory beanFactory) {
		for (MessageProcessor<?> each : new MessageProcessor<?>[] { this.topic, this.qos, this.retained }) {
			if (each instanceof BeanFactoryAware aware) {
				aware.setBeanFactory(beanFactory);
			}
		}
	}

	String topicOf(Message<?> message) {
		Object value = this.topic.processMessage(message);
		if (value == null) {
			value = this.defaultTopic;
		}
		if (value == null) {
			throw new InvalidOutboundMessageException(message,
					"The message has no topic: there is no header '" + MqttHeaders.TOPIC
							+ "', or the topic expression has no value, and the handler has no default topic",
					null);
		}
		if (!(value instanceof String topic)) {
			throw wrongType(message, "topic", "a String", value);
		}
		try {
			TopicNames.validate(topic);
		}
		catch (InvalidTopicNameException ex) {
			throw new InvalidOutboundMessageException(message, String.valueOf(ex.getMessage()), ex);
		}
		return topic;
	}

	PublishOptions optionsOf(Message<?> message) {
		return optionsOf(message, Set.of());
	}

	/**
	 * The same for a request, which sets its own response topic and correlation data.
	 * Those in the headers belong to a request that the flow is answering.
	 */
	PublishOptions requestOptionsOf(Message<?> message) {
		return optionsOf(message, Set.of(MqttHeaders.RESPONSE_TOPIC, MqttHeaders.CORRELATION_DATA));
	}

	private PublishOptions optionsOf(Message<?> message, Set<String> ignored) {
		PublishOptions.Builder options = this.defaults.mutate();
		Object qos = this.qos.processMessage(message);
		if (qos != null) {
			options.qos(qosOf(message, qos));
		}
		Object retained = this.retained.processMessage(message);
		if (retained != null) {
			if (!(retained instanceof Boolean retain)) {
				throw wrongType(message, MqttHeaders.RETAINED, "a Boolean", retained);
			}
			options.retain(retain);
		}
		for (Map.Entry<String, Object> header : message.getHeaders().entrySet()) {
			if (!ignored.contains(header.getKey())) {
				set(options, message, header.getKey(), header.getValue());
			}
		}
		return options.build();
	}

	private static int qosOf(Message<?> message, Object value) {
		if (!(value instanceof Integer qos)) {
			throw wrongType(message, MqttHeaders.QOS, "an Integer", value);
		}
		if (qos < 0 || qos > 2) {
			throw new InvalidOutboundMessageException(message, "QoS must be 0, 1 or 2, but is " + qos, null);
		}
		return qos;
	}

	private void set(PublishOptions.Builder options, Message<?> message, String name, Object value) {
		switch (name) {
			case MessageHeaders.CONTENT_TYPE -> {
				if (!(value instanceof String || value instanceof MimeType)) {
					throw wrongType(message, name, "a String or MimeType", value);
				}
				options.contentType(value.toString());
			}
			case MqttHeaders.RESPONSE_TOPIC -> {
				if (!(value instanceof String responseTopic)) {
					throw wrongType(message, name, "a String", value);
				}
				options.responseTopic(responseTopic);
			}
			case MqttHeaders.CORRELATION_DATA -> {
				if (value instanceof byte[] bytes) {
					options.correlationData(bytes);
				}
				else if (value instanceof String text) {
					options.correlationData(text.getBytes(StandardCharsets.UTF_8));
				}
				else {
					throw wrongType(message, name, "a byte[] or String", value);
				}
			}
			case MqttHeaders.MESSAGE_EXPIRY_INTERVAL -> options.messageExpiry(expiry(message, value));
			default -> {
				if (!DeliveryHeaders.isReserved(name) && value instanceof String text
						&& PatternMatchUtils.simpleMatch(this.userProperties, name)) {
					options.userProperty(name, text);
				}
			}
		}
	}

	private static Duration expiry(Message<?> message, Object value) {
		try {
			Duration expiry = (value instanceof Number || value instanceof String)
					? Duration.ofSeconds(Long.parseLong(value.toString())) : null;
			if (expiry != null && !expiry.isNegative()) {
				return expiry;
			}
		}
		catch (NumberFormatException ex) {
			// Reported below.
		}
		throw wrongType(message, MqttHeaders.MESSAGE_EXPIRY_INTERVAL, "a whole number of seconds from 0", value);
	}

	// The value itself may be as secret as a payload.
	private static InvalidOutboundMessageException wrongType(Message<?> message, String what, String expected,
			Object value) {
		return new InvalidOutboundMessageException(message,
				"'" + what + "' must be " + expected + ", but is a " + value.getClass().getName(), null);
	}

}
