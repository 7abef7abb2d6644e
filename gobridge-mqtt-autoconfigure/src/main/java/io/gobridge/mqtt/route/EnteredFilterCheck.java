package io.gobridge.mqtt.route;

import java.util.Locale;

import io.gobridge.mqtt.runtime.Garbling;
import io.gobridge.mqtt.topic.CodePoints;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;

import org.springframework.util.StringUtils;

/**
 * Refuses topic filters that MQTT allows, but for which brokers close the connection. One
 * filter that a user has entered would otherwise stop all routes until it is corrected.
 * Applies only to the routes of topology providers, because existing application code may
 * use such a filter with a broker that allows it.
 */
final class EnteredFilterCheck {

	/** Mosquitto takes a filter with more than 200 separators for a malformed packet. */
	private static final int MAX_LEVELS = 200;

	private EnteredFilterCheck() {
	}

	static void check(MqttRouteDefinition route) {
		for (TopicFilter filter : route.filters()) {
			filter.value().codePoints().filter(CodePoints::isDisallowed).findFirst().ifPresent((character) -> {
				throw refusal(route, filter, String.format(Locale.ROOT, "the invisible character U+%04X", character),
						Garbling.explain(filter.value(), "Remove that character."));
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
