package io.gobridge.mqtt.route;

import java.util.concurrent.CompletableFuture;

/**
 * Port for carrying out changes to the routes of one session.
 * <p>
 * The methods are called one at a time, in the order of the changes, on the thread of the
 * caller that made the change, while it holds the registry's lock. They must hand over
 * and return, and must not wait for another thread.
 */
public interface RouteRegistryListener {

	/**
	 * A route was added; it may be paused.
	 * @param route the route
	 * @return completes after the filters have been granted
	 */
	CompletableFuture<Void> registered(RouteRegistration route);

	/**
	 * A route was removed; its state is {@link RouteState#STOPPED}.
	 * @param route the route
	 * @return completes after the filters that no other route wants have been
	 * unsubscribed
	 */
	CompletableFuture<Void> unregistered(RouteRegistration route);

	/**
	 * A route has given up some of its filters. By default it is announced again.
	 * @param route the route
	 * @return as {@link #unregistered(RouteRegistration)}
	 */
	default CompletableFuture<Void> narrowed(RouteRegistration route) {
		return registered(route);
	}

	/**
	 * Routes were added, edited and removed together.
	 * @param exchange the changes
	 * @return completes after the broker has answered, and the handlers of the removed
	 * versions have returned
	 */
	CompletableFuture<Void> exchanged(RouteExchange exchange);

	/**
	 * A route was paused.
	 * @param route the route
	 * @return completes when it takes no more deliveries
	 */
	CompletableFuture<Void> paused(RouteRegistration route);

	/**
	 * A route was resumed.
	 * @param route the route
	 * @return completes when it takes deliveries
	 */
	CompletableFuture<Void> resumed(RouteRegistration route);

}
