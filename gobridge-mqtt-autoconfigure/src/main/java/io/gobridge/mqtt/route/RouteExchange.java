package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.AwaitedRoutes;

/**
 * A set of changes to the routes of one session. They are applied in one step, so that a
 * topic filter is never unsubscribed if it is needed both before and after the changes.
 * For an edited route, the old version is in {@code removed} and the new version in
 * {@code added}. Internal.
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
