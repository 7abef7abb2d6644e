package io.gobridge.mqtt.route;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * Refuses a route whose {@code formerly} property, the list of its earlier ids, names an
 * id that the route cannot have had.
 */
final class FormerIdCheck {

	private FormerIdCheck() {
	}

	/**
	 * Checks the earlier ids of a new route, and of the routes that name the new route's
	 * id as an earlier id.
	 * @param routes the registered routes, by id
	 * @param successors the registered routes whose {@code formerly} names the new route
	 */
	static void check(RouteRegistration added, Map<String, RouteRegistration> routes,
			Collection<RouteRegistration> successors) {
		if (added.formerly().stream().anyMatch(String::isBlank)) {
			throw refusal(added, "has an empty id", "List the earlier ids of the route, or remove the key.");
		}
		if (added.formerly().contains(added.id())) {
			throw refusal(added, "names the route's own id", "List only its earlier ids, or remove the key.");
		}
		added.formerly().stream().map(routes::get).filter(Objects::nonNull).forEach((other) -> checkPair(added, other));
		successors.forEach((successor) -> checkPair(successor, added));
	}

	/**
	 * Checks a route, {@code successor}, that names the current id of another route as
	 * its earlier id. That is allowed, so that a route can be split in two. The successor
	 * is refused only if it de-duplicates, or if the filters of the two routes overlap.
	 */
	private static void checkPair(RouteRegistration successor, RouteRegistration other) {
		String problem = "names '" + other.id() + "', which is still a route";
		String remedy = "Remove that id from the key, or give route '" + other.id() + "' a new id too.";
		if (successor.definition().deduplicateBy() != null) {
			throw refusal(successor, problem + ", whose de-duplication keys would make it skip messages", remedy);
		}
		boolean overlap = successor.routedFilters()
			.stream()
			.anyMatch((filter) -> other.routedFilters().stream().anyMatch(filter::intersects));
		if (overlap) {
			throw refusal(successor, problem + " for the same topics", remedy);
		}
	}

	private static InvalidRouteException refusal(RouteRegistration route, String problem, String remedy) {
		return new InvalidRouteException(route.definition().description(),
				"gobridge.mqtt.routes[" + route.id() + "].formerly " + problem, remedy, null);
	}

}
