package io.gobridge.mqtt.application.routes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A batch route of an application on Mosquitto.
 */
@EnabledIfMosquitto
@Timeout(300)
class BatchRouteTests {

	private static final int COUNT = 1000;

	private static final int WINDOW = 50;

	@Test
	void handlesABacklogInBatchesThatAreLargerThanTheWindowWithoutWaitingForThem() {
		try (MosquittoBroker broker = MosquittoBroker.builder().start();
				TestClient peer = TestClient.connect(broker.port())) {
			TestApplication.runner(JacksonAutoConfiguration.class)
				.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + broker.port(),
						"gobridge.mqtt.client-id=batches", "gobridge.mqtt.preset=none",
						"gobridge.mqtt.dead-letter.store=none", "gobridge.mqtt.session.receive-maximum=" + WINDOW,
						"size=200")
				.withBean(Readings.class)
				.run((context) -> {
					SessionAwait.awaitActive(context.getBean(MqttSession.class));
					Readings readings = context.getBean(Readings.class);
					for (int i = 0; i < COUNT; i++) {
						peer.publish("sensors/s" + (i % 3) + "/t", 1, (i == 500) ? "{" : "{\"celsius\": " + i + "}");
					}
					// What is left of them waits for more, but no longer than there is
					// room.
					for (int i = 1; i < WINDOW; i++) {
						peer.publish("sensors/end/t", 1, "{\"celsius\": 0}");
					}
					await().atMost(Duration.ofSeconds(60)).until(() -> readings.received.size() >= COUNT - 1);
					List<String> expected = new ArrayList<>();
					for (int i = 0; i < COUNT; i++) {
						if (i != 500) {
							expected.add("s" + (i % 3) + " " + i + ".0");
						}
					}
					assertThat(readings.received).startsWith(expected.toArray(String[]::new));
					assertThat(readings.batches).isLessThan(COUNT / 4);
					assertThat(context.getBean(MqttRouteRegistry.class).routes().get(0).failed()).isOne();
				});
		}
	}

	static class Readings {

		final List<String> received = new CopyOnWriteArrayList<>();

		volatile int batches;

		@MqttRoute(id = "readings", topic = "sensors/{site}/t", batchSize = "${size}", batchTimeout = "10m")
		void store(@TopicVariable List<String> site, List<Reading> readings) {
			this.batches++;
			for (int i = 0; i < readings.size(); i++) {
				this.received.add(site.get(i) + " " + readings.get(i).celsius());
			}
		}

	}

	record Reading(double celsius) {
	}

}
