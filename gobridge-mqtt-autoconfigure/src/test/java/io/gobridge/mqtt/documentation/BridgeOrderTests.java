package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the manual's bridge between two brokers keeps the order of messages while
 * the target broker is unreachable for longer than the publish timeout.
 */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
class BridgeOrderTests {

	private static final List<String> VALUES = IntStream.range(0, 20).mapToObj(Integer::toString).toList();

	@Test
	void messagesStayInOrderWhenAPublishTimesOut(@TempDir Path classes, @TempDir Path store) throws Exception {
		try (URLClassLoader recipe = Recipe.compile(classes, Recipe.block("sessions.md", "java", "class Forwarder"));
				MosquittoBroker cloud = MosquittoBroker.run();
				MosquittoBroker plant = MosquittoBroker.run();
				TestClient office = TestClient.connect(cloud.port());
				TestClient machine = TestClient.connect(plant.port());
				TcpTap tap = TcpTap.to(cloud.port())) {
			office.subscribe("plant/line/+/count", 1);
			AtomicBoolean timedOut = new AtomicBoolean();
			// Shortens the publish timeout, which is 30 s by default, and the reconnect
			// delays.
			TestApplication.runner()
				.withClassLoader(recipe)
				.withBean(recipe.loadClass(Recipe.PACKAGE + ".Forwarder"))
				.withBean(MqttFailureHandler.class, () -> (failure) -> {
					timedOut.set(true);
					return MqttFailureDecision.DEFAULT;
				})
				.withPropertyValues("spring.application.name=bridge", "gobridge.mqtt.url=" + tap.url(),
						"gobridge.mqtt.sessions.plant.url=" + plant.url(), "gobridge.mqtt.store.path=" + store,
						"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.publish.timeout=1500ms",
						"gobridge.mqtt.reconnect.initial-delay=20ms", "gobridge.mqtt.reconnect.max-delay=20ms")
				.run((context) -> {
					MqttSession far = context.getBean("mqttSession", MqttSession.class);
					MqttSession near = context.getBean("plantMqttSession", MqttSession.class);
					await().until(() -> far.state() == SessionState.ACTIVE && near.state() == SessionState.ACTIVE);
					tap.refuse();
					tap.cutAll();
					await().until(() -> far.state() == SessionState.RECONNECTING);
					machine.publish("line/1/count", 1, VALUES.get(0));
					// The other values are sent later, so that only the first publish
					// times out.
					await().during(Duration.ofMillis(700)).until(() -> received(office).isEmpty());
					VALUES.stream().skip(1).forEach((value) -> machine.publish("line/1/count", 1, value));
					await().untilTrue(timedOut);
					tap.welcome();
					await().until(() -> received(office).containsAll(VALUES));
					// Allows duplicates, since a publish that timed out may arrive twice.
					assertThat(received(office)).map(Integer::valueOf).isSorted();
				});
		}
	}

	private static List<String> received(TestClient client) {
		return client.messages().stream().map(TestClient.Received::payload).toList();
	}

}
