package io.gobridge.mqtt.comparison;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;

/**
 * The application whose routes run the cases, with its broker and a device. A route of
 * its own receives what the handlers publish.
 */
final class RouteApplication implements AutoCloseable {

	final Beans beans;

	final DefaultMqttRouteRegistry routes;

	final MqttDeadLetters deadLetters;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient device = TestClient.connect(this.broker.port());

	private final Map<String, CompletableFuture<Void>> marks = new ConcurrentHashMap<>();

	private final RunningApplication running;

	private final MqttOperations mqtt;

	RouteApplication(DataSource database, boolean jpa, int connections) {
		this.running = TestApplication.of(TestApplication.StarterWithDatabase.class)
			.properties("spring.application.name=comparison")
			.mqtt("url=" + this.broker.url(), "client-id=" + UUID.randomUUID(), "jdbc.initialize-schema=always",
					"publish.outbox.store=jdbc", "route.retry.initial-interval=1ms")
			// Registered routes then run like annotated ones, without taking turns.
			.mqtt("max-busy-lanes=0")
			.beans((context) -> Beans.register(context, database, jpa, connections))
			.start()
			.awaitActive();
		this.beans = Beans.of(this.running.context());
		this.routes = this.running.bean(DefaultMqttRouteRegistry.class);
		this.deadLetters = this.running.bean(MqttDeadLetters.class);
		this.mqtt = this.running.template();
		await(this.routes.register(MqttRouteDefinition.builder("observer")
			.topic("out/+")
			.handler((delivery) -> observe(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build()));
	}

	static <T> T await(CompletableFuture<T> future) {
		return future.copy().orTimeout(1, TimeUnit.MINUTES).join();
	}

	/** Sends as the device, which keeps the order of the calls. */
	void send(String topic, String payload) {
		this.device.publishAsync(topic, 1, payload.getBytes(StandardCharsets.UTF_8), (properties) -> {
		});
	}

	void publish(Run run, Effect effect, boolean durable) {
		sender(durable).accept("out/" + run.id,
				run.id + " " + effect.call() + " " + effect.message() + " " + effect.name());
	}

	/** Waits until the inbox has what the device has sent so far. */
	void awaitSent(Run run) {
		awaitMark(run, this::send);
	}

	/** Waits until the run has got what its handler has published so far. */
	void awaitPublished(Run run, boolean durable) {
		awaitMark(run, sender(durable));
	}

	private BiConsumer<String, String> sender(boolean durable) {
		return durable ? this.mqtt::publishDurably : this.mqtt::publish;
	}

	private void awaitMark(Run run, BiConsumer<String, String> sender) {
		String mark = UUID.randomUUID().toString();
		CompletableFuture<Void> arrival = new CompletableFuture<>();
		this.marks.put(mark, arrival);
		sender.accept("out/" + run.id, mark);
		await(arrival);
	}

	private void observe(String payload) {
		String[] words = payload.split(" ");
		if (words.length == 1) {
			this.marks.remove(payload).complete(null);
		}
		else {
			this.beans.handlers().runs().get(Integer.valueOf(words[0])).published
				.add(new Effect(Integer.parseInt(words[1]), Integer.parseInt(words[2]), words[3]));
		}
	}

	/** Synchronized, since only one bulk run can be active. */
	synchronized void redriveInBulk(DeadLetterFilter filter) {
		await(this.deadLetters.redriveAll(filter, 10_000));
	}

	@Override
	public void close() {
		this.running.close();
		this.device.close();
		this.broker.close();
	}

}
