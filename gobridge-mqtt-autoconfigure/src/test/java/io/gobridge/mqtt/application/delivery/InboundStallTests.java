package io.gobridge.mqtt.application.delivery;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that oversized or failing messages do not stall a session, on a Mosquitto with
 * default settings.
 */
@EnabledIfMosquitto
@Tag("slow")
class InboundStallTests {

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient client = TestClient.connect(this.broker.port());

	private final AtomicInteger handled = new AtomicInteger();

	@TempDir
	Path folder;

	private DeadLetterStore letters;

	@AfterEach
	void close() {
		this.client.close();
		this.broker.close();
	}

	@Test
	void oversizedPayloadBecomesCutDeadLetter() {
		try (TestEngine app = version().build().active()) {
			this.client.publish("in/1", 1, new byte[(16 << 20) + 1]);
			this.client.publish("in/2", 1, new byte[20 << 20]);
			awaitSettled(app);
			assertThat(this.letters.list(null, 10)).extracting(DeadLetterMetadata::payloadSize)
				.containsExactlyInAnyOrder((16 << 20) + 1, 20 << 20);
			assertThat(firstLetter().delivery().payload()).hasSize(256 << 10);
			assertThat(app.session().statistics().reconnects()).isZero();
		}
	}

	@Test
	void oversizedPropertiesAreNotMistakenForPayload() {
		try (TestEngine app = version().build().active()) {
			this.client.publish("in/1", 1, new byte[10], (publish) -> {
				var properties = publish.userProperties();
				for (int i = 0; i < 10; i++) {
					properties.add("p" + i, "x".repeat(60_000));
				}
				properties.applyUserProperties();
			});
			awaitSettled(app);
			assertThat(this.letters.count()).isOne();
			assertThat(firstLetter().metadata().payloadSize()).isEqualTo(10);
			assertThat(firstLetter().delivery().payload()).hasSize(10);
			assertThat(firstLetter().delivery().userProperties().size()).isEqualTo(2);
		}
	}

	@Test
	void windowOfOversizedPayloadsDoesNotBlockLaterMessages() {
		try (TestEngine app = version().session((settings) -> settings.maxPayloadSize(256 << 10)).build().active()) {
			for (int i = 0; i < 192; i++) {
				this.client.publish("in/large", 1, new byte[400 << 10]);
			}
			for (int i = 1; i <= 1500; i++) {
				this.client.publish("in/small", 1, "x");
				if (i % 500 == 0) {
					// Waits for the handler, so that a slow disk cannot make the broker's
					// queue overflow.
					int sent = i;
					await().until(() -> this.handled.get() == sent);
				}
			}
			awaitSettled(app);
			assertThat(this.letters.count()).isEqualTo(192);
		}
	}

	@Test
	void failingRetainedMessageStopsCausingReconnects() {
		this.client.publishRetained("in/bad", 1, "bad");
		MqttRouteDefinition route = MqttRouteDefinition.builder("r")
			.topic("in/#")
			.onFailure(OnFailure.REDELIVER)
			.handler((delivery) -> {
				throw new IllegalStateException("bad");
			})
			.build();
		try (TestEngine app = version().protocol(SessionProtocol.MQTT_3_1_1)
			.maxRedeliveries(1)
			.routes(route)
			.build()
			.started()) {
			await().until(() -> this.letters.count() > 0 && app.session().state() == SessionState.ACTIVE
					&& app.engine().router().snapshot().unsettled() == 0);
			awaitNoRedelivery(app);
			long stored = this.letters.count();
			app.session().reconnect().join();
			await().until(() -> this.letters.count() > stored);
			awaitNoRedelivery(app);
		}
	}

	private void awaitNoRedelivery(TestEngine app) {
		await().until(() -> app.engine().router().snapshot().unsettled() == 0);
		assertThat(app.engine().router().statistics().failureCount("r", RouterStatistics.FailureOutcome.REDELIVERED))
			.isOne();
	}

	private void awaitSettled(TestEngine app) {
		int before = this.handled.get();
		this.client.publish("in/last", 1, "x");
		await().until(() -> this.handled.get() > before && app.engine().router().snapshot().unsettled() == 0);
	}

	private DeadLetter firstLetter() {
		return this.letters.find(this.letters.list(null, 1).get(0).id()).orElseThrow();
	}

	private TestEngine.Version version() {
		return TestEngine.version(this.broker.url(), "app", this.folder)
			.routes(TestEngine.route("in/#", (delivery) -> this.handled.incrementAndGet()))
			.decorated(UnaryOperator.identity(), (store) -> {
				this.letters = store;
				return store;
			});
	}

}
