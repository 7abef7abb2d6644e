package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How an answer of the providers differs from the provided routes that run, by route id.
 *
 * @param edited the routes with another setting or payload type
 * @param unchanged the routes that only get the answer's handlers. Lambdas cannot be
 * compared, and each answer has new ones
 */
record RouteChanges(List<String> added, List<String> edited, List<String> unchanged, List<String> removed) {

	/**
	 * Compares. A pure function.
	 * @param invalid the ids of further entries, which keep their running version
	 */
	static RouteChanges between(Map<String, MqttRouteDefinitionBuilder> running,
			Map<String, MqttRouteDefinitionBuilder> answer, Set<String> invalid) {
		List<String> added = new ArrayList<>();
		List<String> edited = new ArrayList<>();
		List<String> unchanged = new ArrayList<>();
		answer.forEach((id, entry) -> {
			MqttRouteDefinitionBuilder before = running.get(id);
			if (before == null) {
				added.add(id);
			}
			else {
				(before.hasSameValues(entry) ? unchanged : edited).add(id);
			}
		});
		return new RouteChanges(added, edited, unchanged,
				running.keySet().stream().filter((id) -> !answer.containsKey(id) && !invalid.contains(id)).toList());
	}

}
