package io.gobridge.mqtt.route;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The routes of all sessions: those of {@link MqttRoute} methods, and those that the
 * application registers itself, at any time and from any thread. No method waits for the
 * broker.
 * <p>
 * The future of a registration or its removal completes when the broker has answered for
 * every filter, whatever the answer: a refused filter shows up in the state of the
 * session, and the next reconciliation asks for it again. While the session is not
 * connected the future stays open until the session has connected and reconciled; if the
 * session stops first, the future fails, but the change to the route stands. A handler
 * that waits for such a future blocks its lane.
 */
public interface MqttRouteRegistry {

	/**
	 * Adds a route, entirely or not at all. It takes effect before its filters are
	 * subscribed; deliveries that were already waiting for a handler come first.
	 * @param definition the route
	 * @return completes after the broker has answered for all filters of the route, on
	 * this connection or a later one. Fails with
	 * {@link io.gobridge.mqtt.plan.ConflictingDemandsException} if the session is started
	 * and the route wants a filter with options that conflict with those of another route
	 * @throws DuplicateRouteException if there is a route with this id, whatever its
	 * session
	 * @throws UnknownSessionException if the session is not configured
	 * @throws InvalidRouteException if the session cannot do what the route asks for, for
	 * example because it speaks MQTT 3.1.1
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if the session is not
	 * started and the route conflicts with another, so that no session starts with less
	 * than was asked for
	 */
	CompletableFuture<Void> register(MqttRouteDefinition definition);

	/**
	 * Gives a route a new handler or new settings, on this instance only. Unlike
	 * {@link #unregister} and {@link #register}, it leaves no gap: the filters that
	 * remain stay subscribed, and the route keeps its backlog, order, pause and counts.
	 * Calls that are running end first.
	 * <p>
	 * The new version also gets the backlog of a filter that it drops, and what the
	 * broker still sends for it. Messages that it cannot read stay in the inbox or become
	 * dead letters; with neither store, they are dropped and counted. Without
	 * subscription identifiers, a message behind the UNSUBACK belongs to any other filter
	 * that matches it.
	 * @param definition the new version of the route with its id
	 * @return completes after the broker has answered and the calls of the previous
	 * version have returned, so a handler must not wait for its own replacement. If only
	 * the handler is new, it is complete at once, and a running call is not awaited
	 * @throws UnknownRouteException if there is no such route
	 * @throws UnknownSessionException if the session is not configured
	 * @throws InvalidRouteException if the definition is refused, or the route comes from
	 * a topology provider. The previous version then stays
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if the options of a
	 * filter conflict with those of another route
	 * @throws UnsupportedOperationException if the application has implemented the
	 * registry without this method
	 */
	default CompletableFuture<Void> replace(MqttRouteDefinition definition) {
		throw new UnsupportedOperationException(getClass().getName() + " does not implement replace");
	}

	/**
	 * Removes a route. Deliveries that it has already taken are still handled. Filters
	 * that no other route wants are unsubscribed.
	 * @param id the id of the route
	 * @return completes after the broker has answered and the handlers of the route have
	 * returned; a handler that waits for the removal of its own route deadlocks
	 * @throws UnknownRouteException if there is no such route
	 * @throws InvalidRouteException if the route comes from a topology provider
	 */
	CompletableFuture<Void> unregister(String id);

	/**
	 * Stops handing deliveries to a route. Its filters stay subscribed: what goes through
	 * an inbox waits there. Other messages at QoS 1 and QoS 2 are kept, unacknowledged,
	 * up to the Receive Maximum of the session; at QoS 0, as long as a bounded buffer has
	 * room. Deliveries that are being handled are finished. Does nothing if the route is
	 * already paused.
	 * @param id the id of the route
	 * @return completes when the route takes no more deliveries
	 * @throws UnknownRouteException if there is no such route
	 */
	CompletableFuture<Void> pause(String id);

	/**
	 * Resumes a route after {@link #pause(String)}, or starts one that was declared with
	 * {@code autoStartup} {@code false}. Deliveries that were kept come first, in order.
	 * A route that an operator has paused with {@code persist} stays paused until an
	 * operator resumes it.
	 * @param id the id of the route
	 * @return completes when the route takes deliveries, or at once if it stays paused
	 * @throws UnknownRouteException if there is no such route
	 */
	CompletableFuture<Void> resume(String id);

	/**
	 * The current state of all routes.
	 * @return a snapshot of each route, in the order of their registration
	 */
	List<MqttRouteSnapshot> routes();

}
