package io.gobridge.mqtt.application.routes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.awaitility.Awaitility.await;

/**
 * Base class for tests that run successive versions of an application, with one store
 * directory and a stock Mosquitto.
 */
abstract class PanelFixture {

	@AutoClose
	final MosquittoBroker broker = MosquittoBroker.builder().start();

	@AutoClose
	final TestClient device = TestClient.connect(this.broker.port());

	private final Map<String, List<String>> handled = new ConcurrentHashMap<>();

	@TempDir
	Path store;

	ApplicationContextRunner application(String preset, String... keys) {
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=panels", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.client-id=panels", "gobridge.mqtt.session.mode=persistent",
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.preset=" + preset)
			.withPropertyValues(Stream.of(keys).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	List<String> handled(String name) {
		return this.handled.computeIfAbsent(name, (absent) -> new CopyOnWriteArrayList<>());
	}

	MqttRouteDefinitionBuilder route(String id, String... topics) {
		return collecting(MqttRouteDefinition.builder(id).topic(topics), id);
	}

	MqttRouteDefinitionBuilder collecting(MqttRouteDefinitionBuilder route, String name) {
		return route.handler(String.class, (text, context) -> handled(name).add(text));
	}

	void publish(String topic, String... texts) {
		Stream.of(texts).forEach((text) -> this.device.publish(topic, 1, text));
	}

	/**
	 * Publishes a final message to the topic, and returns the payloads that the named
	 * handler got before that message.
	 */
	List<String> handledUntilNow(String name, String topic) {
		publish(topic, "end");
		await().until(() -> handled(name).contains("end"));
		List<String> all = List.copyOf(handled(name));
		return all.subList(0, all.indexOf("end"));
	}

	static MqttRouteRegistry routes(ApplicationContext context) {
		return context.getBean(MqttRouteRegistry.class);
	}

	static SessionEngine engine(ApplicationContext context) {
		return context.getBean(SessionEngines.class).get("default");
	}

	static void awaitSubscribed(ApplicationContext context, String filter) {
		await().until(() -> engine(context).reconciler()
			.snapshot()
			.subscriptions()
			.stream()
			.anyMatch((status) -> status.filter().equals(filter) && status.grantedQos() != null));
	}

}
