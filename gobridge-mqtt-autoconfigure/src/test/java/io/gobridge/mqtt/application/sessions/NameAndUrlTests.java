package io.gobridge.mqtt.application.sessions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.CannotGetJdbcConnectionException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An application that names no preset, on a Mosquitto with its default settings. */
@EnabledIfMosquitto
class NameAndUrlTests {

	/** More than the broker's queue and a narrow window hold together. */
	private static final int MESSAGES = 3_000;

	/** Fits into the broker's queue, so the test does not depend on speed. */
	private static final int STEP = 500;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final Readings readings = new Readings();

	@TempDir
	private Path folder;

	@Test
	void aDatabaseOutageLosesNothing() {
		this.readings.databaseDown = true;
		try (RunningApplication application = application().start()) {
			application.awaitActive();
			for (int sent = 0; sent < MESSAGES; sent += STEP) {
				send(sent, sent + STEP);
				long expected = sent + STEP;
				await().until(() -> application.engine().router().backlog() == expected);
			}
			await().until(() -> this.readings.failed);
			this.readings.databaseDown = false;
			await().atMost(Duration.ofMinutes(1)).until(this.readings.stored::size, (size) -> size == MESSAGES);
		}
	}

	@Test
	void anEphemeralSessionLeavesNoFiles() {
		try (RunningApplication application = application().mqtt("session.mode=ephemeral").start()) {
			application.awaitActive();
			this.device.publish("readings", 1, "7");
			await().until(() -> this.readings.stored.contains(7));
			assertThat(this.folder).isEmptyDirectory();
		}
	}

	private void send(int from, int to) {
		IntStream.range(from, to)
			.mapToObj((i) -> this.device.publishAsync("readings", 1, String.valueOf(i).getBytes(StandardCharsets.UTF_8),
					(publish) -> {
					}))
			.toList()
			.forEach(CompletableFuture::join);
	}

	private TestApplication application() {
		return TestApplication.of(TestApplication.Starter.class)
			.bean(Readings.class, this.readings)
			.properties("spring.application.name=telemetry")
			.mqtt("url=" + this.broker.url(), "store.path=" + this.folder.resolve(".gobridge"));
	}

	static class Readings {

		final Set<Integer> stored = ConcurrentHashMap.newKeySet();

		volatile boolean databaseDown;

		volatile boolean failed;

		@MqttRoute(id = "readings", topic = "readings")
		void reading(int number) {
			if (this.databaseDown) {
				this.failed = true;
				throw new CannotGetJdbcConnectionException("Connection refused");
			}
			this.stored.add(number);
		}

	}

}
