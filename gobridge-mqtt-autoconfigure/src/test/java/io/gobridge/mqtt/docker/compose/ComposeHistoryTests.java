package io.gobridge.mqtt.docker.compose;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.docker.compose.MqttDockerComposeConnectionDetailsFactoryTests.Service;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Restarts an application whose broker keeps its sessions, and is reached on another port
 * each time.
 */
@Tag("slow")
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class ComposeHistoryTests {

	@TempDir
	@Nullable Path store;

	private final int otherPort = Ports.free();

	private final MosquittoBroker broker = MosquittoBroker.builder()
		.config("listener " + this.otherPort + " 127.0.0.1")
		.start();

	@AfterEach
	void stopBroker() {
		this.broker.close();
	}

	@Test
	void aServiceThatComesBackOnAnotherPortContinuesItsSession(CapturedOutput output) {
		inCompose(this.broker.port()).start().awaitActive().close();
		assertContinues(inCompose(this.otherPort));
		assertThat(output).doesNotContain("no durable session uses");
	}

	@Test
	void theHistoryThatAReleaseStoredUnderThePortOpensAndMovesAlong(CapturedOutput output) {
		// Releases stored it under the same identity as for a configured address.
		configured(this.broker.port()).start().awaitActive().close();
		assertContinues(inCompose(this.broker.port()));
		assertContinues(inCompose(this.otherPort));
		assertThat(output).doesNotContain("no durable session uses");
	}

	@Test
	void theHistoryOfAServiceIsFoundUnderItsAddressWithoutCompose() {
		inCompose(this.broker.port()).start().awaitActive().close();
		assertContinues(configured(this.broker.port()));
	}

	@Test
	void aConfiguredAddressWithAnotherPortNeedsAMigration() {
		configured(this.broker.port()).start().awaitActive().close();
		try (RunningApplication moved = configured(this.otherPort).start()) {
			assertThat(moved.awaitState(SessionState.MIGRATION_REQUIRED).bean(Readings.class).received).isEmpty();
		}
	}

	private void assertContinues(TestApplication application) {
		try (TestClient device = TestClient.connect(this.broker.port())) {
			device.publish("readings", 1, "21.5");
		}
		try (RunningApplication running = application.start()) {
			await().until(() -> running.session().snapshot().state(),
					Set.of(SessionState.ACTIVE, SessionState.MIGRATION_REQUIRED)::contains);
			assertThat(running.session().snapshot().state()).isEqualTo(SessionState.ACTIVE);
			await().until(() -> running.bean(Readings.class).received.contains("21.5"));
		}
	}

	private TestApplication inCompose(int port) {
		return application().beans((context) -> MqttDockerComposeConnectionDetailsFactoryTests.running(context,
				new Service("shop-broker-1", "eclipse-mosquitto", "127.0.0.1", port, Map.of())));
	}

	private TestApplication configured(int port) {
		return application().mqtt("url=mqtt://127.0.0.1:" + port);
	}

	private TestApplication application() {
		return TestApplication.of(TestApplication.Starter.class, Readings.class)
			.mqtt("preset=resilient", "client-id=app", "store.path=" + this.store);
	}

	static class Readings {

		final List<String> received = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) {
			this.received.add(reading);
		}

	}

}
