package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the size of the batches that a route forms from its backlog, if it takes at most
 * eight messages from the inbox at a time.
 */
class InboxBatchTests extends InboxRouterFixture {

	@ParameterizedTest
	@CsvSource({ "3, 3", "5, 5", "6, 6", "8, 8", "20, 8" })
	void onlyTheWindowKeepsABatchFromItsSize(int size, int expected) {
		List<Integer> batches = new ArrayList<>();
		deploy(MqttRouteDefinition.builder("route")
			.topic("a")
			.autoStartup(false)
			.batchSize(size)
			.batchTimeout(Duration.ofHours(1))
			.asyncHandler(new BatchRouteHandler() {
				@Override
				public Object read(MqttDelivery delivery) {
					return delivery;
				}

				@Override
				public CompletionStage<?> handle(List<Object> elements) {
					batches.add(elements.size());
					return null;
				}
			}));
		for (int i = 0; i < 5 * expected; i++) {
			publish("a", Integer.toString(i));
		}
		resumeRoute(this.routes.get(0));
		work();

		assertThat(batches).hasSize(5).containsOnly(expected);
	}

}
