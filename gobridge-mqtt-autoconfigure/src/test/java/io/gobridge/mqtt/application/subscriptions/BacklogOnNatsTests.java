package io.gobridge.mqtt.application.subscriptions;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the queued messages of a removed route on NATS. NATS sends them right after the
 * CONNACK, so they reach the inbox before their filter is unsubscribed.
 */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("slow")
class BacklogOnNatsTests {

	private static final int BACKLOG = 100;

	@TempDir
	Path store;

	/**
	 * For an annotated route, the queued messages race against the removal of the filter.
	 * For a route that was registered at run time they always arrive first, since its
	 * filter is kept for {@code router.unmatched-grace}.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void theBacklogOfARemovedRouteBecomesDeadLettersWithAWarning(boolean annotated, CapturedOutput output) {
		assumeTrue(BrokerKind.NATS.available(), BrokerKind.NATS::skipReason);
		try (TestBroker broker = BrokerKind.NATS.start(); PlainClient peer = PlainClient.connect(broker.port())) {
			(annotated ? application(broker).withBean(Removed.class) : application(broker)).run((context) -> {
				awaitActive(context);
				if (!annotated) {
					context.getBean(MqttRouteRegistry.class).register(TestEngine.route("removed/#", (delivery) -> {
					})).join();
				}
			});
			for (int number = 0; number < BACKLOG; number++) {
				peer.publish("removed/x", 1, Integer.toString(number));
			}
			peer.publish("kept/x", 1, "marker");
			application(broker).run((context) -> {
				await().until(() -> context.getBean(MqttDeadLetters.class).count() == BACKLOG);
				await().until(() -> context.getBean(Kept.class).received.contains("marker"));
			});
		}
		assertThat(output).containsPattern("WARN .*(removed/.*dead.letter|dead.letter.*removed/)");
	}

	private ApplicationContextRunner application(TestBroker broker) {
		return TestApplication.runner()
			.withBean(Kept.class)
			.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=backlog",
					"gobridge.mqtt.session.protocol=3.1.1", "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.router.unmatched-grace=1s", "gobridge.mqtt.store.path=" + this.store);
	}

	static class Kept {

		final List<String> received = new CopyOnWriteArrayList<>();

		@MqttRoute("kept/#")
		void receive(String text) {
			this.received.add(text);
		}

	}

	static class Removed {

		@MqttRoute("removed/#")
		void receive(String text) {
		}

	}

}
