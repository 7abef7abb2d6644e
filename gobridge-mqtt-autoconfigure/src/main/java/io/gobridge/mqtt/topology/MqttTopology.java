package io.gobridge.mqtt.topology;

import java.util.function.Consumer;

import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;

/**
 * Takes the entries of one call of an {@link MqttTopologyProvider}. Any thread may use it
 * until that call returns. Applications do not implement it.
 */
public interface MqttTopology {

	/**
	 * Declares a route. Property placeholders and expressions in its id and topics are
	 * not resolved.
	 * <p>
	 * If the callback throws, the route is invalid, or the id is missing or used twice,
	 * only this entry is refused. Its previous version keeps running, and a problem of
	 * the session names it.
	 * @param id identifies the route and its backlog, in every answer and on every
	 * instance
	 * @param route sets the topics, the handler and other settings; called at once
	 * @throws IllegalStateException if the provider has already returned
	 */
	void route(String id, Consumer<MqttRouteDefinitionBuilder> route);

}
