package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The broker keeps the session of an application that is away for days. */
@EnabledIfMosquitto
@Tag("slow")
class LongAbsenceTests {

	@Test
	void messagesWaitForSixDays(@TempDir Path store) {
		List<String> sent = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
		Readings readings = new Readings();
		try (MosquittoBroker broker = MosquittoBroker.builder().adjustableClock().start()) {
			TestApplication application = TestApplication.of(TestApplication.Starter.class)
				.bean(Readings.class, readings)
				.mqtt("preset=resilient", "client-id=away", "url=" + broker.url(), "store.path=" + store);
			application.start().awaitActive().close();
			try (TestClient device = TestClient.connect(broker.port(), "witness",
					(connect) -> connect.sessionExpiryInterval(Duration.ofDays(5).toSeconds()))) {
				sent.forEach((reading) -> device.publish("readings", 1, reading));
			}
			await().until(() -> broker.log().contains("Client witness disconnected"));

			broker.setClockAhead(Duration.ofDays(6));
			await().until(() -> broker.log().contains("Expiring client witness"));

			try (RunningApplication back = application.start().awaitActive()) {
				assertThat(back.engine().session().statistics().sessionsLost()).isZero();
				await().untilAsserted(() -> assertThat(readings.handled).containsExactlyElementsOf(sent));
			}
		}
	}

	static class Readings {

		final Queue<String> handled = new ConcurrentLinkedQueue<>();

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) {
			this.handled.add(reading);
		}

	}

}
