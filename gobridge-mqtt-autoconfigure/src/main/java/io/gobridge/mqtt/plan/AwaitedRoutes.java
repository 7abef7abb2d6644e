package io.gobridge.mqtt.plan;

import java.util.Set;

/**
 * The routes that topology providers, which declare routes at run time, may still add to
 * a session. The filters, backlogs and stored retries that an earlier process has left
 * for these routes are kept without a time limit. Internal.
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

	/** Whether a provider may still bring the route with this id. */
	public boolean includes(String id) {
		return this.all || this.ids.contains(id);
	}

}
