package io.gobridge.mqtt.application.routes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a route gets each message once, although Mosquitto sends one copy for a
 * wildcard in {@code gobridge.mqtt.subscriptions}, and another for the route's own
 * filter.
 */
@Timeout(120)
@EnabledIfMosquitto
class DeclaredWildcardTests extends PanelFixture {

	private static final String WILDCARD = "subscriptions[0].filter=panel/+/power";

	private static final String TOPIC = "panel/1/power";

	@ParameterizedTest
	@CsvSource({ "resilient, 1", "none, 1", "resilient, 0", "resilient, 2" })
	void equalMessagesBeforeAndAfterTheRegistrationAreHandledOnceEach(String preset, int qos) {
		application(preset, WILDCARD).run((context) -> {
			awaitSubscribed(context, "panel/+/power");
			publish(TOPIC, "on", "on");
			routes(context).register(route("panel", TOPIC).qos(qos).build()).join();
			IntStream.range(0, 48).forEach((number) -> publish(TOPIC, "on"));
			assertThat(handledUntilNow("panel", TOPIC)).hasSize(50);
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void messagesThatWaitForTheirRouteAfterARestartAreHandledOnce(String preset) {
		application(preset, WILDCARD).run((context) -> routes(context).register(route("panel", TOPIC).build()).join());
		publish(TOPIC, "1", "2", "2");
		application(preset, WILDCARD).run((context) -> {
			awaitSubscribed(context, "panel/+/power");
			routes(context).register(route("panel", TOPIC).build()).join();
			assertThat(handledUntilNow("panel", TOPIC)).containsExactly("1", "2", "2");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void pausedAndRunningRoutesBelowAWildcardGetOneCopyEach(String preset) {
		application(preset, WILDCARD).run((context) -> {
			routes(context).register(route("paused", "panel/#").autoStartup(false).build()).join();
			routes(context).register(route("running", TOPIC, "panel/1/+").build()).join();
			publish(TOPIC, "1", "2");
			assertThat(handledUntilNow("running", TOPIC)).containsExactly("1", "2");
			routes(context).resume("paused");
			assertThat(handledUntilNow("paused", TOPIC)).containsExactly("1", "2");
		});
	}

	@Test
	void routesThatAreAddedDuringABurstGetEachMessageOnceAndInOrder() {
		application("resilient", WILDCARD).run((context) -> {
			awaitSubscribed(context, "panel/+/power");
			try (Fleet fleet = Fleet.connect(this.broker.port(), 10)) {
				CompletableFuture<Void> burst = fleet.burst(40,
						(panel, number) -> new Fleet.Message("panel/" + panel + "/power", 1, false, "" + number));
				IntStream.range(0, 10)
					.forEach(
							(panel) -> routes(context).register(route("p" + panel, "panel/" + panel + "/power").build())
								.join());
				burst.join();
			}
			List<String> sent = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
			IntStream.range(0, 10)
				.forEach((panel) -> assertThat(handledUntilNow("p" + panel, "panel/" + panel + "/power"))
					.isEqualTo(sent));
		});
	}

}
