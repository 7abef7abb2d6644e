package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests connections to a Mosquitto that takes the client identifier from the user name,
 * so that each trial meets the user's real session.
 */
@Tag("slow")
@EnabledIfMosquitto
class ConnectionTrialOnMosquittoTests extends SiteFixture {

	@ParameterizedTest
	@CsvSource({ "resilient,5", "resilient,3.1.1", "replicated,5", "replicated,3.1.1" })
	void trialsLeaveNothingBehindAndCostAQueuedOrLiveSessionNoMessage(String preset, String protocol)
			throws IOException {
		try (MosquittoBroker mosquitto = MosquittoBroker.builder()
			.user("north", "secret")
			.user("device", "secret")
			.listenerConfig("use_username_as_clientid true")
			.start();
				TestClient device = TestClient.connect(mosquitto.port(), "device",
						(connect) -> connect.simpleAuth()
							.username("device")
							.password("secret".getBytes(UTF_8))
							.applySimpleAuth())) {
			Map<String, Object> row = Map.of("url", mosquitto.url(), "username", "north", "password", "secret",
					"session.protocol", protocol);
			RunningTopology instance = subscribed(start(with(preset)));
			BiFunction<String, String, CompletableFuture<Void>> trial = (key, value) -> manager(instance)
				.testConnection((keys) -> {
					keys.putAll(row);
					keys.put(key, value);
				});
			assertThat(ConnectionTrialTests.failure(trial.apply("password", "hunter2")))
				.hasMessageContainingAll("refused the login", "user name or password")
				.hasMessageNotContaining("hunter2");
			trial.apply("password", "secret").join();
			assertThat(sessions(instance)).isEmpty();
			try (Stream<Path> files = Files.walk(this.directory)) {
				assertThat(files).noneMatch((file) -> file.toString().contains("connection-test"));
			}

			// A session that the trial had left would have an unknown history.
			this.sites.put("north", row);
			subscribed(instance, "north");
			MqttSession first = manager(instance).session("north");
			await().until(() -> first.reconcile().handle((outcome, failure) -> failure == null).join());
			this.sites.clear();
			instance.refresh().join();
			await().atMost(Duration.ofSeconds(60)).until(() -> sessions(instance).isEmpty());
			IntStream.range(0, 50).forEach((i) -> device.publish("t/1", 1, "m" + i));
			trial.apply("session.mode", preset.equals("resilient") ? "ephemeral" : null).join();
			this.sites.put("north", row);
			subscribed(instance, "north");
			awaitMessages(50);

			MqttSession live = manager(instance).session("north");
			long epoch = live.snapshot().epoch();
			trial.apply("session.expiry", protocol.equals("5") ? "1s" : null).join();
			device.publish("t/1", 1, "m50");
			awaitMessages(51);
			// A message can reach its handler before the snapshot shows its connection.
			await().until(() -> live.snapshot().epoch() > epoch);
			assertThat(live.snapshot().sessionsLost()).isZero();
			instance.close();
		}
	}

	private void awaitMessages(int count) {
		List<String> expected = IntStream.range(0, count).mapToObj((i) -> "north:m" + i).toList();
		await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(this.handled).containsAll(expected));
	}

}
