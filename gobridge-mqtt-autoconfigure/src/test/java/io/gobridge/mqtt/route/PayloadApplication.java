package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

/** An application that never connects: the test calls the handlers of its routes. */
public final class PayloadApplication implements AutoCloseable {

	private final ConfigurableApplicationContext context;

	private final Map<Object, MqttRouteHandler> shared = new HashMap<>();

	private final List<Object> received = new ArrayList<>();

	private int routes;

	public PayloadApplication(List<Class<?>> configurations, String... properties) {
		this.context = TestApplication.of(configurations.toArray(Class<?>[]::new))
			.sources(JacksonAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class)
			.mqtt("url=mqtt://127.0.0.1:1", "session.mode=ephemeral", "auto-startup=false")
			.properties(properties)
			.start()
			.context();
	}

	/** Registers a route on {@code dev/{id}/state}. */
	MqttRouteHandler route(Consumer<MqttRouteDefinitionBuilder> handler) {
		String id = "route-" + ++this.routes;
		MqttRouteDefinitionBuilder builder = MqttRouteDefinition.builder(id).topic("dev/{id}/state");
		handler.accept(builder);
		this.context.getBean(MqttRouteRegistry.class).register(builder.build());
		return handler(id);
	}

	MqttRouteHandler handler(String id) {
		return registration(id).definition().handler();
	}

	RouteRegistration registration(String id) {
		return this.context.getBean(DefaultMqttRouteRegistry.class).find(id);
	}

	/**
	 * Passes the deliveries to a new route with the given payload type, and returns the
	 * values that its handler gets.
	 */
	List<Object> readAll(Type type, MqttDelivery... deliveries) throws Exception {
		List<Object> values = new ArrayList<>();
		MqttRouteHandler handler = route((route) -> route.handler(ParameterizedTypeReference.forType(type),
				(value, context) -> values.add(value)));
		for (MqttDelivery delivery : deliveries) {
			handler.handle(delivery, new TestAcknowledgment());
		}
		return values;
	}

	Object read(Type type, MqttDelivery delivery) throws Exception {
		return readAll(type, delivery).get(0);
	}

	/** Like {@code read}, but with one route for all calls with the same type. */
	public Object convert(Type type, MqttDelivery delivery) throws Exception {
		return call(type, delivery, (route, sink) -> route.handler(ParameterizedTypeReference.forType(type),
				(value, context) -> sink.accept(value)));
	}

	/** Converts JSON that is written with single quotes. */
	Object convert(Type type, String json) throws Exception {
		return convert(type, TestDelivery.of("dev/7/state", json.replace('\'', '"')));
	}

	/**
	 * Passes a delivery to the route with the given key, which the first call registers.
	 * Returns what the route's handler has put into the sink.
	 */
	Object call(Object key, MqttDelivery delivery, BiConsumer<MqttRouteDefinitionBuilder, Consumer<Object>> handler)
			throws Exception {
		this.received.clear();
		this.shared.computeIfAbsent(key, (absent) -> route((route) -> handler.accept(route, this.received::add)))
			.handle(delivery, new TestAcknowledgment());
		return this.received.get(0);
	}

	<T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	@Override
	public void close() {
		this.context.close();
	}

}
