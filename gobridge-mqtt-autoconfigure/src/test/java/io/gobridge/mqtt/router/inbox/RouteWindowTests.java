package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouteWindow;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how many messages a route takes from the inbox before its lanes run. */
class RouteWindowTests extends InboxRouterFixture {

	private final List<Integer> batches = new ArrayList<>();

	private RouteWindow window = RouteWindow.atLeast(WINDOW);

	@Override
	RouterSettings.Inbox inboxSettings() {
		return new RouterSettings.Inbox(true, maxSize(), false, 1, false, false, this.window, null, null);
	}

	@Override
	protected boolean skipsSyncs() {
		return true;
	}

	@ParameterizedTest
	@CsvSource({ "1, 1, 8", "6, 1, 12", "1, 20, 40", "3, 20, 120" })
	void growsWithLanesAndBatches(int lanes, int size, int expected) {
		offerBacklog(route(size).concurrency(lanes), "x");
		assertThat(taken()).isEqualTo(expected);
	}

	@Test
	void aSetWindowWins() {
		this.window = RouteWindow.fixed(5);
		offerBacklog(route(20).concurrency(3), "x");
		assertThat(taken()).isEqualTo(5);
	}

	@Test
	void memoryEndsABatchBeforeItsSize() {
		this.memory = new InboundMemory((int) (new InboundMemory(1).routeWindows().evenPart() / 200_000));
		offerBacklog(route(Integer.MAX_VALUE), "x".repeat(10_000));
		assertThat(taken()).isBetween(1, 20);
	}

	@Test
	void anEditChangesIt() {
		deploy(route(1).autoStartup(true));
		var previous = replace(route(50).autoStartup(true));
		settle();
		assertThat(isDrained(previous)).isTrue();
		settle();
		publishBacklog("x");
		assertThat(this.batches).containsExactly(50, 50, 50, 50);
	}

	@Test
	void growsWithSharedTransactions() {
		MqttRouteDefinition route = running("route", "a").transactionSize(100).build();
		assertThat(RouteWindow.atLeast(192).of(route, 8)).isEqualTo(1600);
		assertThat(RouteWindow.atLeast(192).of(route, 1000)).isEqualTo(65535);
	}

	private void offerBacklog(MqttRouteDefinitionBuilder route, String payload) {
		deploy(route);
		publishBacklog(payload);
		resumeRoute(this.routes.getFirst());
		this.loop.runReady();
	}

	private void publishBacklog(String payload) {
		for (int device = 0; device < 200; device++) {
			publish("a/" + device, payload);
		}
	}

	private int taken() {
		return dispatches().getFirst().queued();
	}

	private MqttRouteDefinitionBuilder route(int size) {
		return MqttRouteDefinition.builder("route")
			.topic("a/+")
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
					RouteWindowTests.this.batches.add(elements.size());
					return null;
				}
			});
	}

}
