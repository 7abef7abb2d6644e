package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * The registered routes. It refuses a route that does not fit its session or the other
 * routes. Guarded by the lock of the registry.
 */
final class RouteBook {

	private final Map<String, RouteRegistration> routes = new LinkedHashMap<>();

	/**
	 * The routes by their earlier ids ({@code formerly}), so that a new route need not be
	 * checked against every route.
	 */
	private final Map<String, List<RouteRegistration>> successors = new HashMap<>();

	private final Map<String, SessionDemands> demands = new HashMap<>();

	private final Map<String, List<RouteLimit>> limits = new HashMap<>();

	/** Returns all routes, in the order of their registration. */
	Collection<RouteRegistration> all() {
		return this.routes.values();
	}

	@Nullable RouteRegistration find(String id) {
		return this.routes.get(id);
	}

	RouteRegistration get(String id) {
		RouteRegistration route = find(id);
		if (route == null) {
			throw new UnknownRouteException(id);
		}
		return route;
	}

	/** Adds a route, entirely or not at all. */
	void add(RouteRegistration route) {
		RouteRegistration existing = find(route.id());
		if (existing != null) {
			throw new DuplicateRouteException(route.id(), existing.definition().description(),
					route.definition().description());
		}
		checkAndEnter(route);
	}

	/**
	 * Replaces routes with their new versions, either all of them or none. The routes
	 * keep their order.
	 */
	void replace(List<RouteRegistration> versions) {
		List<RouteRegistration> before = versions.stream().map((version) -> get(version.id())).toList();
		before.forEach(this::withdraw);
		try {
			versions.forEach(this::checkAndEnter);
		}
		catch (RuntimeException ex) {
			versions.stream().filter((version) -> find(version.id()) == version).forEach(this::withdraw);
			before.forEach(this::enter);
			throw ex;
		}
	}

	void remove(RouteRegistration route) {
		this.routes.remove(route.id());
		withdraw(route);
	}

	void removeSession(String session) {
		all().stream().filter((route) -> route.session().equals(session)).toList().forEach(this::remove);
		this.demands.remove(session);
		this.limits.remove(session);
	}

	private void checkAndEnter(RouteRegistration route) {
		checkLimits(route);
		FormerIdCheck.check(route, this.routes, this.successors.getOrDefault(route.id(), List.of()));
		enter(route);
	}

	private void enter(RouteRegistration route) {
		demands(route.session()).add(route);
		this.routes.put(route.id(), route);
		route.formerly()
			.forEach((id) -> this.successors.computeIfAbsent(id, (absent) -> new ArrayList<>(1)).add(route));
	}

	private void withdraw(RouteRegistration route) {
		for (String formerId : route.formerly()) {
			this.successors.computeIfPresent(formerId,
					(id, routes) -> (routes.remove(route) && routes.isEmpty()) ? null : routes);
		}
		demands(route.session()).remove(route);
	}

	SessionDemands demands(String session) {
		return this.demands.computeIfAbsent(session, (name) -> new SessionDemands());
	}

	void limit(String session, RouteLimit limit) {
		this.limits.computeIfAbsent(session, (name) -> new ArrayList<>()).add(limit);
		all().stream().filter((route) -> route.session().equals(session)).forEach(this::checkLimits);
	}

	private void checkLimits(RouteRegistration route) {
		for (RouteLimit limit : this.limits.getOrDefault(route.session(), List.of())) {
			InvalidRouteException refusal = limit.refusal(route.definition());
			if (refusal != null) {
				throw refusal;
			}
		}
	}

}
