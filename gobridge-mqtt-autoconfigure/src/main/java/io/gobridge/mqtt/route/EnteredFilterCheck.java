package io.gobridge.mqtt.route;

import java.util.Locale;

import io.gobridge.mqtt.topic.CodePoints;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;

import org.springframework.util.StringUtils;

/**
 * Refuses topic filters that MQTT allows, but for which brokers close the connection.
 * Without this check, one such filter, entered by a user of the application, would stop
 * all routes of the session until it is corrected. Only the routes of topology providers
 * are checked, because the routes in an application's code may use such a filter with a
 * broker that allows it.
 */
final class EnteredFilterCheck {

	/** Mosquitto treats a filter with more than 200 separators as a malformed packet. */
	private static final int MAX_LEVELS = 200;

	private EnteredFilterCheck() {
	}

	static void check(MqttRouteDefinition route) {
		for (TopicFilter filter : route.filters()) {
			filter.value().codePoints().filter(CodePoints::isDisallowed).findFirst().ifPresent((character) -> {
				throw refusal(route, filter, String.format(Locale.ROOT, "the invisible character U+%04X", character),
						"Remove that character.");
			});
			if (StringUtils.countOccurrencesOf(filter.value(), "/") >= MAX_LEVELS) {
				throw refusal(route, filter, "more than " + MAX_LEVELS + " levels", "Use fewer levels.");
			}
		}
	}

	private static InvalidRouteException refusal(MqttRouteDefinition route, TopicFilter filter, String fault,
			String remedy) {
		return new InvalidRouteException(route.description(), "the filter " + TopicNames.printable(filter.value())
				+ " has " + fault + ", for which brokers end the connection", remedy, null);
	}

}
