package io.gobridge.mqtt.route;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import org.jspecify.annotations.Nullable;

/**
 * Port for the configuration of routes by the application, wherever they are declared.
 */
public interface RouteConfiguration {

	/** Configures nothing. */
	RouteConfiguration NONE = new RouteConfiguration() {
	};

	/**
	 * Applies the configuration to a route. Idempotent.
	 * @param id the id of the route
	 * @param route the route as declared
	 * @return the prefix of the properties involved, for messages, or {@code null} if
	 * nothing is configured for the route
	 */
	default @Nullable String configure(String id, MqttRouteDefinitionBuilder route) {
		return null;
	}

	/**
	 * The earlier ids of a route, whose backlog and de-duplication keys it takes over.
	 * @param id the id of the route
	 * @return the ids
	 */
	default List<String> formerly(String id) {
		return List.of();
	}

	/**
	 * The lowest QoS at which the messages of a route go through the inbox.
	 * @param id the id of the route
	 * @param session the name of its session
	 * @return 0 or 1, or {@code null} if the setting of the session applies
	 */
	default @Nullable Integer inboxMinQos(String id, String session) {
		return null;
	}

	/**
	 * The age of a route's oldest message beyond which its session is degraded.
	 * @param id the id of the route
	 * @param session the name of its session
	 * @return the limit, or {@code null} if there is none
	 */
	default @Nullable Duration maxLag(String id, String session) {
		return null;
	}

	/**
	 * The payload limit of a session, which its routes' payloads may also inflate to.
	 * @param session as the route names it, or empty
	 * @return the limit in bytes, or 0 if it is unknown
	 */
	default int maxPayloadSize(String session) {
		return 0;
	}

	/**
	 * The session that a route means.
	 * @param name the name as the route spells it
	 * @return the name as it is configured
	 */
	default String session(String name) {
		return name;
	}

	/**
	 * What decides about failures if a route has no failure handler.
	 * @return the failure handler of the application, or {@code null}
	 */
	default @Nullable MqttFailureHandler failureHandler() {
		return null;
	}

	/**
	 * What runs around the handlers of all routes.
	 * @return the interceptors of the application, in order
	 */
	default List<MqttHandlerInterceptor> interceptors() {
		return List.of();
	}

	/**
	 * Where routes that de-duplicate keep their keys. Called only for such a route.
	 * @return the factory of the stores
	 * @throws InvalidHandlerException if there is none
	 */
	default MessageKeys.Factory messageKeys() {
		throw new InvalidHandlerException("deduplicateBy needs a database, but Spring JDBC is not available",
				"Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa with a DataSource, or remove deduplicateBy.");
	}

}
