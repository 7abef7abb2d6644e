package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.AwaitedRoutes;

/**
 * Changes to the routes of one session that have to become one plan, so that a filter
 * which is wanted before and after them is never unsubscribed. An edited route is in both
 * lists, with its old and its new version. Internal.
 *
 * @param awaited the provided routes that may be missing after the changes
 * @param routed the session completes it once new messages go to the added routes, or it
 * has stopped
 */
public record RouteExchange(List<RouteRegistration> removed, List<RouteRegistration> added, AwaitedRoutes awaited,
		CompletableFuture<Void> routed) {

	RouteExchange(AwaitedRoutes awaited) {
		this(new ArrayList<>(), new ArrayList<>(), awaited, new CompletableFuture<>());
	}

}
