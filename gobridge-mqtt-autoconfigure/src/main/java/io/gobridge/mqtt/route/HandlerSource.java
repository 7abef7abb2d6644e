package io.gobridge.mqtt.route;

import java.util.function.Supplier;

/**
 * Creates a handler that needs converters, which the application context has and a
 * definition does not.
 */
@FunctionalInterface
interface HandlerSource {

	/**
	 * Creates the handler.
	 * @param settings the converters
	 * @param definition the definition of the route
	 * @return the handler
	 * @throws InvalidRouteException if the handler cannot be created
	 */
	MqttRouteHandler create(Supplier<HandlerMethodSettings> settings, MqttRouteDefinition definition);

}
