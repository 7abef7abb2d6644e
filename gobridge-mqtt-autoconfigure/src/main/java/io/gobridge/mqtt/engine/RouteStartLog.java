package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.stream.Collectors;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.topic.TopicFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.StringUtils;

/**
 * Logs the routes with which a session starts. Both the number of lines and their length
 * are limited.
 */
final class RouteStartLog {

	private static final Logger logger = LoggerFactory.getLogger(SessionEngine.class);

	private static final int ROUTES = 20;

	private static final int FILTERS = 5;

	private static final int LONGEST_NAME = 120;

	private RouteStartLog() {
	}

	static void write(String session, List<RouteRegistration> routes) {
		if (routes.isEmpty()) {
			logger.info("Session '{}' starts without routes", session);
		}
		routes.stream().limit(ROUTES).forEach((route) -> logger.info("Session '{}', {}", session, describe(route)));
		if (routes.size() > ROUTES) {
			logger.info("Session '{}' has {} more routes, {} in all. The endpoint 'mqtt' lists them", session,
					routes.size() - ROUTES, routes.size());
		}
	}

	/**
	 * Warns if a rename in the code would change the id under which the inbox keeps a
	 * backlog.
	 */
	static void warnOfDefaultIds(String session, List<RouteRegistration> routes) {
		List<String> ids = routes.stream()
			.filter(RouteRegistration::hasDefaultId)
			.map((route) -> "id = \"" + shortened(route.id()) + "\"")
			.toList();
		if (!ids.isEmpty()) {
			logger.warn(
					"Session '{}' has routes without an id. Their backlogs and dead letters belong to the default id, "
							+ "which changes when you rename the bean or method. Write it into each @MqttRoute: {}",
					session, LogText.some(ids));
		}
	}

	private static String describe(RouteRegistration route) {
		MqttRouteDefinition definition = route.definition();
		List<TopicFilter> filters = definition.filters();
		StringBuilder text = new StringBuilder("route '").append(shortened(route.id())).append("': ");
		text.append(filters.stream()
			.limit(FILTERS)
			.map((filter) -> shortened(filter.value()))
			.collect(Collectors.joining(", ")));
		if (filters.size() > FILTERS) {
			text.append(" and ").append(filters.size() - FILTERS).append(" more");
		}
		text.append(" at QoS ").append(definition.qos());
		if (route.state() == RouteState.PAUSED) {
			text.append(" (paused)");
		}
		return text.toString();
	}

	private static String shortened(String name) {
		return StringUtils.truncate(LogText.escaped(name), LONGEST_NAME);
	}

}
