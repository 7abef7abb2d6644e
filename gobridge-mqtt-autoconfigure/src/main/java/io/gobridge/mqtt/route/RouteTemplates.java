package io.gobridge.mqtt.route;

import java.util.Arrays;
import java.util.List;

import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topic.TopicNames;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.jspecify.annotations.Nullable;

/**
 * The templates of one route, which extract variables from the topic of a delivery.
 */
final class RouteTemplates {

	private final TopicTemplate[] templates;

	RouteTemplates(List<TopicTemplate> templates) {
		this.templates = templates.toArray(TopicTemplate[]::new);
	}

	/**
	 * Looks up a variable.
	 * @param name the name of the variable
	 * @return its index in each template, -1 if a template lacks it
	 */
	int[] indexes(String name) {
		int[] indexes = new int[this.templates.length];
		for (int i = 0; i < indexes.length; i++) {
			indexes[i] = this.templates[i].variableNames().indexOf(name);
		}
		return indexes;
	}

	boolean matches(String topic) {
		return Arrays.stream(this.templates).anyMatch((template) -> template.filter().matches(topic));
	}

	List<String> names() {
		return List.of(this.templates)
			.stream()
			.flatMap((template) -> template.variableNames().stream())
			.distinct()
			.toList();
	}

	/**
	 * Reads a variable from a topic, in the first template that matches.
	 * @param topic the topic
	 * @param indexes the {@link #indexes} of the variable
	 * @return the value, or {@code null} if that template lacks the variable
	 * @throws MqttConversionException if no template matches
	 */
	@Nullable String variable(String topic, int[] indexes) {
		int index = index(topic);
		return (indexes[index] < 0) ? null : this.templates[index].variable(topic, indexes[index]);
	}

	/**
	 * Finds the template that binds the variables of a topic.
	 * @param topic the topic
	 * @return the first template that matches
	 * @throws MqttConversionException if none does
	 */
	TopicTemplate matching(String topic) {
		return this.templates[index(topic)];
	}

	private int index(String topic) {
		for (int i = 0; i < this.templates.length; i++) {
			if (this.templates[i].filter().matches(topic)) {
				return i;
			}
		}
		throw ValueFreeText.mark(new MqttConversionException("Topic " + TopicNames.printable(topic)
				+ " matches none of the templates " + List.of(this.templates) + ", so it has no topic variables"));
	}

}
