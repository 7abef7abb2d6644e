package io.gobridge.mqtt.plan;

import java.util.Set;

/**
 * The routes that a session still expects from topology providers, which declare routes
 * at run time. An earlier process may have left filters, backlogs and stored retries for
 * these routes. The session keeps all of those without a time limit. Internal.
 *
 * @param all whether any route may be missing, because the providers have not answered
 * since the session became active in this process
 * @param ids the provided routes that were refused, and have no earlier version in this
 * process
 */
public record AwaitedRoutes(boolean all, Set<String> ids) {

	/** The session has all provided routes, or there is no provider. */
	public static final AwaitedRoutes NONE = new AwaitedRoutes(false, Set.of());

	/** Any route may be missing. */
	public static final AwaitedRoutes ALL = new AwaitedRoutes(true, Set.of());

	/** Whether at least one route may be missing. */
	public boolean any() {
		return this.all || !this.ids.isEmpty();
	}

	/** Whether a provider may still declare the route with this id. */
	public boolean includes(String id) {
		return this.all || this.ids.contains(id);
	}

}
