package io.gobridge.mqtt.route;

import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.route.key.KeyExpression;
import io.gobridge.mqtt.topic.RetainHandling;
import org.jspecify.annotations.Nullable;

/**
 * What a session cannot do, so that routes that ask for it are refused.
 */
@FunctionalInterface
public interface RouteLimit {

	/**
	 * Checks a route.
	 * @param route the definition of the route
	 * @return why the session cannot serve it, or {@code null} if it can
	 */
	@Nullable InvalidRouteException refusal(MqttRouteDefinition route);

	/**
	 * Refuses {@code RETRY_LATER} for a session that has no store for it.
	 * @param session the name of the session
	 * @param remedy what to do about it, a sentence
	 * @return the limit
	 */
	static RouteLimit withoutRetryLater(String session, String remedy) {
		return (route) -> (route.onFailure() == OnFailure.RETRY_LATER) ? new InvalidRouteException(route.description(),
				"onFailure is RETRY_LATER, but session '" + session + "' has no store where a message could wait",
				remedy, null) : null;
	}

	/**
	 * Refuses every route, for a session that cannot keep messages.
	 * @param problem why it cannot, a sentence without a full stop
	 * @param remedy what to do about it, a sentence
	 * @return the limit
	 */
	static RouteLimit withoutRoutes(String problem, String remedy) {
		return (route) -> new InvalidRouteException(route.description(), "its session cannot keep messages. " + problem,
				remedy, null);
	}

	/**
	 * Refuses {@code noLocal} for a session that publishes over a second connection.
	 * @param key the key that switches that off
	 * @return the limit
	 */
	static RouteLimit withoutNoLocal(String key) {
		return (route) -> route.noLocal() ? new InvalidRouteException(route.description(),
				"noLocal is true, but the template publishes over a connection of its own, whose messages the broker "
						+ "takes for those of another client",
				"Remove it, or set " + key + "=false.", null) : null;
	}

	/**
	 * Refuses what only MQTT 5 can do.
	 * @param older whether the session speaks MQTT 3.1.1; called by any thread
	 * @param key the key that chooses
	 * @return the limit
	 */
	static RouteLimit ofMqtt311(BooleanSupplier older, String key) {
		return (route) -> {
			String need = older.getAsBoolean() ? needOfMqtt5(route) : null;
			return (need != null) ? new InvalidRouteException(route.description(), need,
					"Remove it, or let the session speak MQTT 5 (" + key + ").", null) : null;
		};
	}

	private static @Nullable String needOfMqtt5(MqttRouteDefinition route) {
		if (route.group() != null) {
			return "group is '" + route.group() + "', but MQTT 3.1.1 has no shared subscriptions";
		}
		if (route.noLocal()) {
			return "noLocal is true, but MQTT 3.1.1 has no such option";
		}
		if (route.retainAsPublished()) {
			return "retainAsPublished is true, but MQTT 3.1.1 has no such option";
		}
		if (route.retainHandling() != RetainHandling.DEFAULT) {
			return "retainHandling is " + route.retainHandling() + ", but MQTT 3.1.1 has no such option";
		}
		String key = route.deduplicateBy();
		if (key != null && KeyExpression.needsUserProperties(key)) {
			return "deduplicateBy reads only user properties, but messages of MQTT 3.1.1 have none";
		}
		String property = (route.handler() instanceof HandlerMethodRouteHandler handler)
				? handler.method().userProperty() : null;
		return (property != null)
				? "it requires the user property '" + property + "', but messages of MQTT 3.1.1 have none" : null;
	}

}
