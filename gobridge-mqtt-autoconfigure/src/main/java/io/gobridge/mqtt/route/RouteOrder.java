package io.gobridge.mqtt.route;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * Which deliveries of a route are handled in order: those of one topic, or those with the
 * same values of some variables of its templates.
 */
public final class RouteOrder {

	private static final RouteOrder OF_TOPICS = new RouteOrder(List.of(), List.of());

	/** The templates whose topics are ordered by variables. Each has all of them. */
	private final List<TopicTemplate> templates;

	/** For each variable of the order key, its index in each template. */
	private final int[][] indexes;

	private RouteOrder(List<TopicTemplate> templates, List<String> variables) {
		this.templates = templates;
		this.indexes = variables.stream().map(new RouteTemplates(templates)::indexes).toArray(int[][]::new);
	}

	/**
	 * Returns the order of a route without {@code orderBy}. Several templates that have
	 * the same variables and no other wildcard describe the same things, such as
	 * machines, so those variables are the order key. Otherwise the topic is.
	 * @param own the templates of the route
	 * @param dropped the templates of its earlier versions, whose messages may still wait
	 */
	static RouteOrder byDefault(List<TopicTemplate> own, List<TopicTemplate> dropped) {
		List<String> variables = own.get(0).variableNames();
		Predicate<TopicTemplate> fits = (template) -> hasOnly(variables, template);
		List<TopicTemplate> fitting = Stream.concat(own.stream(), dropped.stream()).filter(fits).toList();
		return (!variables.isEmpty() && fitting.size() > 1 && own.stream().allMatch(fits))
				? new RouteOrder(fitting, variables) : OF_TOPICS;
	}

	private static boolean hasOnly(List<String> variables, TopicTemplate template) {
		return Set.copyOf(template.variableNames()).equals(Set.copyOf(variables)) && !template.value().contains("+")
				&& !template.value().contains("#");
	}

	/**
	 * Returns the order that {@code orderBy} asks for.
	 * @param variable the variable as written in a template, such as {@code {site}}
	 * @param templates the templates of the route
	 * @return the order
	 * @throws IllegalArgumentException if a template has no such variable
	 */
	static RouteOrder by(String variable, List<TopicTemplate> templates) {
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
		return new RouteOrder(templates, List.of(name));
	}

	/**
	 * Returns the key that deliveries handled in order have in common.
	 * @param topic the topic of a delivery
	 * @return the values of the variables, separated by slashes, or the topic itself
	 */
	public String key(String topic) {
		for (int i = 0; i < this.templates.size(); i++) {
			if (this.templates.get(i).filter().matches(topic)) {
				return key(topic, i);
			}
		}
		return topic;
	}

	private String key(String topic, int template) {
		TopicTemplate matching = this.templates.get(template);
		String key = matching.variable(topic, this.indexes[0][template]);
		for (int i = 1; i < this.indexes.length; i++) {
			key = key + '/' + matching.variable(topic, this.indexes[i][template]);
		}
		return key;
	}

}
