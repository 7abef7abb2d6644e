package io.gobridge.mqtt.application.operations;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.gobridge.mqtt.actuate.StarterWithEndpoints;
import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;

/** An application in this process with one declared route, operated over HTTP. */
final class OperatedApplication implements AutoCloseable {

	static final String PERSIST = "{\"persist\": true}";

	final List<String> handled = new CopyOnWriteArrayList<>();

	private final RunningApplication running;

	OperatedApplication(String url, Path store, String... properties) {
		this(url, store, (context) -> {
		}, properties);
	}

	OperatedApplication(String url, Path store, Consumer<GenericApplicationContext> beans, String... properties) {
		this.running = TestApplication.of(StarterWithEndpoints.class)
			.web(WebApplicationType.SERVLET)
			.properties("server.shutdown=immediate", "spring.application.name=operated",
					"spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName(),
					"management.endpoints.web.exposure.include=mqtt,mqttdeadletters", "gobridge.mqtt.url=" + url,
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + store,
					"gobridge.mqtt.reconnect.initial-delay=50ms", "gobridge.mqtt.reconnect.max-delay=200ms")
			.properties(properties)
			.beans(this::registerRoute)
			.beans(beans)
			.start();
	}

	private void registerRoute(GenericApplicationContext context) {
		if (context.getEnvironment().getProperty("renamed", Boolean.class, false)) {
			context.registerBean(RenamedRoute.class, () -> new RenamedRoute(this::handle));
		}
		else {
			context.registerBean(Route.class, () -> new Route(this::handle));
		}
	}

	static ConditionFactory await() {
		return Awaitility.await()
			.atMost(Duration.ofSeconds(60))
			.pollInterval((polls, previous) -> Duration.ofMillis(Math.min(20L * polls, 200)));
	}

	private void handle(MqttDelivery delivery) {
		String text = new String(delivery.payload(), StandardCharsets.UTF_8);
		if (text.equals("bad")) {
			throw new IllegalArgumentException("A bad reading");
		}
		this.handled.add(text);
	}

	<T> T bean(Class<T> type) {
		return this.running.bean(type);
	}

	void register(String id, String topic) {
		bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(id).topic(topic).handler(this::handle).build())
			.join();
	}

	HttpAnswer request(String method, String path, @Nullable String body) {
		return HttpAnswer.to(this.running.port(), method, path, (body != null) ? "application/json" : null, body);
	}

	HttpAnswer pause(String route, @Nullable String body) {
		return request("POST", "mqtt/default/routes/" + route + "/pause", body);
	}

	HttpAnswer resume(String route) {
		return request("POST", "mqtt/default/routes/" + route + "/resume", null);
	}

	JsonNode session() {
		return request("GET", "mqtt/default", null).json();
	}

	JsonNode route(String id) {
		return find("routes", "id", id);
	}

	/**
	 * Returns the endpoint's entry for this kind of loss, or a missing node if there was
	 * no such loss.
	 */
	JsonNode loss(String kind) {
		return find("losses", "kind", kind);
	}

	private JsonNode find(String list, String field, String value) {
		JsonNode session = session();
		return session.path(list)
			.valueStream()
			.filter((entry) -> entry.path(field).asString().equals(value))
			.findFirst()
			.orElse(session.path("nothing"));
	}

	double lossCounter(String kind) {
		return bean(MeterRegistry.class).get("gobridge.mqtt.losses").tag("kind", kind).functionCounter().count();
	}

	OperatedApplication reach(String state) {
		await().until(() -> session().path("state").asString(), state::equals);
		return this;
	}

	/** Waits until exactly this number of received messages is waiting for a handler. */
	void awaitUnhandled(int messages) {
		await().until(() -> {
			JsonNode session = session();
			return session.at("/router/pending").asInt() + session.at("/inbox/routes/0/backlog").asInt(0) == messages;
		});
	}

	void stop() {
		this.running.close();
	}

	@Override
	public void close() {
		stop();
	}

	record Route(Consumer<MqttDelivery> handler) {

		@MqttRoute(id = "readings", topic = "readings/#")
		void handle(MqttDelivery delivery) {
			this.handler.accept(delivery);
		}

	}

	record RenamedRoute(Consumer<MqttDelivery> handler) {

		@MqttRoute(id = "renamed", topic = "readings/#")
		void handle(MqttDelivery delivery) {
			this.handler.accept(delivery);
		}

	}

}
