package io.gobridge.mqtt.route;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.messaging.Message;
import org.springframework.util.ClassUtils;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicNames;

/**
 * A message to publish for the return value of a handler. Internal.
 *
 * @param request the delivery that was handled
 * @param topic the destination
 * @param value the payload, or a {@link Message}
 * @param problem why the destination is unusable, or {@code null}
 */
public record Reply(MqttDelivery request, String topic, Object value, @Nullable String problem) {

	/**
	 * The message header that sets the topic of a reply. Like the other outbound headers,
	 * it has the same name as in Spring Integration.
	 */
	static final String TOPIC_HEADER = "mqtt_topic";

	private static final Logger logger = LoggerFactory.getLogger(Reply.class);

	/**
	 * Returns the response topic of a request, or logs why it is unusable.
	 * @param request the request
	 * @return the topic, or {@code null} if the request cannot be answered
	 */
	public static @Nullable String responseTopic(MqttDelivery request) {
		String topic = request.responseTopic();
		if (topic == null || topic.isEmpty()) {
			return null;
		}
		if (Replayable.isNowhere(topic)) {
			return topic;
		}
		try {
			TopicNames.validateForReplies(topic);
			return topic;
		}
		catch (InvalidTopicNameException ex) {
			logger.warn("Session '{}': the reply to a request on {} cannot be published to its response topic: {}",
					request.session(), TopicNames.printable(request.topic()), ex.getMessage());
			return null;
		}
	}

	/**
	 * Returns the payload.
	 * @return the payload before conversion
	 */
	public Object payload() {
		return (this.value instanceof Message<?> message) ? message.getPayload() : this.value;
	}

	/**
	 * Returns the options for publishing the reply. The QoS and correlation data come
	 * from the request, unless the headers of a returned {@link Message} override them.
	 * @return the options
	 * @throws IllegalArgumentException if the destination or a header is unusable
	 */
	public PublishOptions options() {
		if (this.problem != null) {
			throw new IllegalArgumentException(this.problem);
		}
		PublishOptions.Builder options = PublishOptions.builder()
			.qos(this.request.qos())
			.correlationData(this.request.correlationData());
		if (this.value instanceof Message<?> message) {
			message.getHeaders().forEach((name, header) -> {
				if (header != null) {
					apply(options, name, header);
				}
			});
		}
		return options.build();
	}

	private void apply(PublishOptions.Builder options, String name, Object header) {
		switch (name) {
			case "mqtt_qos" -> options.qos(Integer.parseInt(header.toString()));
			case "mqtt_retained" -> options.retain(Boolean.parseBoolean(header.toString()));
			case "mqtt_messageExpiryInterval" ->
				options.messageExpiry(Duration.ofSeconds(Long.parseLong(header.toString())));
			case MqttMessageHeaders.CONTENT_TYPE -> options.contentType(header.toString());
			case MqttMessageHeaders.CORRELATION_DATA -> options.correlationData(
					(header instanceof byte[] bytes) ? bytes : header.toString().getBytes(StandardCharsets.UTF_8));
			// Drop a response topic that equals the reply's own topic. It was copied from
			// the request, and would ask for a reply to the reply.
			case MqttMessageHeaders.RESPONSE_TOPIC ->
				options.responseTopic(header.equals(this.topic) ? null : header.toString());
			default -> {
				for (Object each : (header instanceof List<?> list) ? list : List.of(header)) {
					if (!MqttMessageHeaders.isReserved(name) && each != null
							&& ClassUtils.isSimpleValueType(each.getClass())) {
						options.userProperty(name, each.toString());
					}
				}
			}
		}
	}

}
