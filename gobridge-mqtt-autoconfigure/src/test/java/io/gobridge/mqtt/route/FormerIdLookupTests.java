package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a route's former ids are looked up only once. A lookup for each pair of
 * routes would delay the start of 10,000 routes by minutes.
 */
class FormerIdLookupTests {

	@Test
	void readsTheEarlierIdsOfEachRouteOnce() {
		List<String> lookups = new ArrayList<>();
		RouteConfiguration configuration = new RouteConfiguration() {

			@Override
			public List<String> formerly(String id) {
				lookups.add(id);
				return List.of();
			}

		};
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default", () -> {
			throw new IllegalStateException("No converter is needed");
		}, configuration);
		for (String id : List.of("a", "b", "c")) {
			registry.register(MqttRouteDefinition.builder(id).topic(id).handler((MqttDelivery ignored) -> {
			}).build());
		}
		assertThat(lookups).containsExactly("a", "b", "c");
	}

}
