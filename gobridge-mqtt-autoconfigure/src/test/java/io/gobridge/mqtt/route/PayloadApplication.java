package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

/** An application that never connects: the test calls the handlers of its routes. */
final class PayloadApplication implements AutoCloseable {

	private final ConfigurableApplicationContext context;

	private int routes;

	PayloadApplication(List<Class<?>> configurations, String... properties) {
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

	@Override
	public void close() {
		this.context.close();
	}

}
