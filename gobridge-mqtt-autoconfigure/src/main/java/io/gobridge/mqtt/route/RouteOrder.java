package io.gobridge.mqtt.route;

import java.util.List;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * Which deliveries of a route are handled in order: those of one topic, or those with the
 * same value of a variable of its templates.
 */
public final class RouteOrder {

	private static final RouteOrder OF_TOPICS = new RouteOrder(List.of(), new int[0]);

	private final List<TopicTemplate> templates;

	/** The index of the variable in each template. */
	private final int[] indexes;

	private RouteOrder(List<TopicTemplate> templates, int[] indexes) {
		this.templates = templates;
		this.indexes = indexes;
	}

	/**
	 * Returns an order.
	 * @param variable the variable as written in a template, such as {@code {site}}, or
	 * {@code null} for the topic
	 * @param templates the templates of the route
	 * @return the order
	 * @throws IllegalArgumentException if a template has no such variable
	 */
	static RouteOrder by(@Nullable String variable, List<TopicTemplate> templates) {
		if (variable == null) {
			return OF_TOPICS;
		}
		if (!variable.startsWith("{") || !variable.endsWith("}")) {
			throw new IllegalArgumentException(
					"orderBy must be a variable as in the topic, such as {site}, not '" + variable + "'");
		}
		String name = variable.substring(variable.startsWith("{*") ? 2 : 1, variable.length() - 1);
		int[] indexes = new RouteTemplates(templates).indexes(name);
		for (int i = 0; i < indexes.length; i++) {
			if (indexes[i] < 0) {
				throw new IllegalArgumentException("orderBy is '" + variable + "', but topic '" + templates.get(i)
						+ "' has no such variable; every topic of the route needs it");
			}
		}
		return new RouteOrder(templates, indexes);
	}

	/**
	 * Returns the key that deliveries handled in order have in common.
	 * @param topic the topic of a delivery
	 * @return the value of the variable, or the topic itself
	 */
	public String key(String topic) {
		for (int i = 0; i < this.indexes.length; i++) {
			if (this.templates.get(i).filter().matches(topic)) {
				return this.templates.get(i).variable(topic, this.indexes[i]);
			}
		}
		return topic;
	}

}
