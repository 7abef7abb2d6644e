package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.AwaitedRoutes;

/**
 * Changes to the routes of one session that are applied in one step, so that a topic
 * filter which is needed before and after them is never unsubscribed. An edited route is
 * in both lists, with its old and its new version. Internal.
 *
 * @param awaited the routes of topology providers that may still be missing after the
 * changes
 * @param routed completed by the session once new messages go to the added routes, or the
 * session has stopped
 */
public record RouteExchange(List<RouteRegistration> removed, List<RouteRegistration> added, AwaitedRoutes awaited,
		CompletableFuture<Void> routed) {

	RouteExchange(AwaitedRoutes awaited) {
		this(new ArrayList<>(), new ArrayList<>(), awaited, new CompletableFuture<>());
	}

}
