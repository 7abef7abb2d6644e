package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The differences between the routes in the topology providers' latest answer and the
 * provided routes that are running. Each list has route ids.
 *
 * @param edited the routes whose settings or payload type have changed
 * @param unchanged the routes with the same settings. Their handlers are replaced anyway,
 * because lambdas cannot be compared to see whether they have changed
 */
record RouteChanges(List<String> added, List<String> edited, List<String> unchanged, List<String> removed) {

	/**
	 * Compares the running routes with the providers' answer, without changing either.
	 * @param invalid the ids of routes that were left out of {@code answer}, but keep
	 * their running version and so do not count as removed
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
