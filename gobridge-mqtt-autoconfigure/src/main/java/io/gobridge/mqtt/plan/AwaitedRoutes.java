package io.gobridge.mqtt.plan;

import java.util.Set;

/**
 * The provided routes that a session may still lack. What an earlier process has left for
 * them is kept without a time limit: filters, backlogs and stored retries.
 *
 * @param all whether the providers have not answered since the session began to lead
 * @param ids the entries that were refused, and have no earlier version in this process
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
