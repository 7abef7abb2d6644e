package io.gobridge.mqtt.router.inbound;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.route.RouteRegistration;

/**
 * Finds the routes that have not really been removed, because they continue under a new
 * registration, as after an edit.
 */
final class RouteVersions {

	private RouteVersions() {
	}

	/** Returns the new version of each earlier route that has been edited. */
	static Map<RouteRegistration, RouteRegistration> successors(Collection<RouteRegistration> earlier,
			Collection<RouteRegistration> current) {
		if (earlier.isEmpty()) {
			return Map.of();
		}
		// For each id, the last route in the collection wins. A route that is being
		// removed is listed before its replacement, so the replacement wins.
		Map<String, RouteRegistration> newest = new HashMap<>();
		current.forEach((route) -> newest.put(route.id(), route));
		Map<RouteRegistration, RouteRegistration> successors = new LinkedHashMap<>();
		for (RouteRegistration route : earlier) {
			RouteRegistration next = newest.get(route.id());
			if (next != null && next != route && next.isVersionOf(route)) {
				successors.put(route, next);
			}
		}
		return successors;
	}

	/**
	 * Returns the removed routes that the application's route provider has supplied
	 * again, under the same or a new id. The old registrations must leave the routing
	 * table without waiting for an UNSUBACK. Otherwise both registrations would get the
	 * messages.
	 */
	static List<RouteRegistration> returned(Collection<RouteRegistration> removed,
			Collection<RouteRegistration> current) {
		if (removed.isEmpty()) {
			return List.of();
		}
		Set<String> ids = new HashSet<>();
		for (RouteRegistration route : current) {
			ids.add(route.id());
			ids.addAll(route.formerly());
		}
		return removed.stream().filter((route) -> route.isProvided() && ids.contains(route.id())).toList();
	}

}
