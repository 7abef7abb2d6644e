package io.gobridge.mqtt.route;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.topic.TopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.Assert;

/**
 * A {@code @SendTo} destination, which may contain topic variables of the route.
 */
final class SendToTopic {

	private static final Logger logger = LoggerFactory.getLogger(SendToTopic.class);

	private static final Pattern VARIABLE = Pattern.compile("\\{\\*?([^{}]*)}");

	private final String pattern;

	private final RouteTemplates templates;

	SendToTopic(String declared, UnaryOperator<String> resolver, RouteTemplates templates, String description) {
		this.templates = templates;
		String example;
		try {
			this.pattern = resolver.apply(declared);
			Assert.doesNotContain(this.pattern, "${", "a placeholder cannot be resolved");
			example = VARIABLE.matcher(this.pattern).replaceAll((variable) -> {
				Assert.isTrue(Arrays.stream(templates.indexes(variable.group(1))).allMatch((index) -> index >= 0),
						() -> "'" + variable.group(1) + "' is not a variable of every topic of the route");
				return "_";
			});
			TopicNames.validate(example);
		}
		catch (RuntimeException ex) {
			throw new InvalidHandlerException("@SendTo '" + declared + "' is invalid: " + ex.getMessage(),
					"Name a topic without wildcards. It may use placeholders and the variables " + templates.names()
							+ ".",
					ex);
		}
		if (templates.matches(example)) {
			logger.warn(
					"MQTT route {} subscribes to its own @SendTo topic '{}'. To avoid a loop, use another topic or make sure that noLocal is set",
					description, this.pattern);
		}
	}

	/**
	 * Creates one reply to all the given requests, with the topic variables filled in. If
	 * the topic is invalid or differs between the requests, the reply's {@code problem}
	 * says so.
	 */
	Reply reply(List<MqttDelivery> requests, Object value) {
		MqttDelivery request = Collections.max(requests, Comparator.comparingInt(MqttDelivery::qos));
		String topic = this.pattern;
		try {
			topic = expand(request);
			for (MqttDelivery other : requests) {
				Assert.isTrue(other == request || expand(other).equals(topic),
						"The messages of the batch have different @SendTo topics. Return one element per message.");
			}
			if (!this.pattern.startsWith("$")) {
				// A topic variable comes from the request's publisher, who must not be
				// able to direct a reply to the broker's own $ topics.
				TopicNames.validateForReplies(topic);
			}
			return new Reply(request, topic, value, null);
		}
		catch (RuntimeException ex) {
			return new Reply(request, topic, value, String.valueOf(ex.getMessage()));
		}
	}

	private String expand(MqttDelivery request) {
		return VARIABLE.matcher(this.pattern)
			.replaceAll((variable) -> Matcher.quoteReplacement(Objects
				.requireNonNull(this.templates.variable(request.topic(), this.templates.indexes(variable.group(1))))));
	}

}
