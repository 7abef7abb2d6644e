package io.gobridge.mqtt.application.standby;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/**
 * An instance of an application in the test's JVM, with helpers to add a route and to
 * wait for its sessions.
 */
final class Instance implements AutoCloseable {

	final List<String> handled = new CopyOnWriteArrayList<>();

	final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	Instance(List<String> properties, Class<?>... configurations) {
		TestPropertyValues.of(properties).applyTo(this.context);
		this.context.register(Application.class);
		List.of(configurations).forEach(this.context::register);
		this.context.refresh();
	}

	static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10));
	}

	<T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	SessionEngine engine() {
		return bean(SessionEngines.class).all().iterator().next();
	}

	Health health() {
		return new MqttSessionHealthIndicator(engine().parts(), SessionClock.SYSTEM).health();
	}

	Instance route(String topic, boolean running) {
		bean(MqttRouteRegistry.class).register(MqttRouteDefinition.builder("route")
			.session(engine().session().name())
			.topic(topic)
			.autoStartup(running)
			.handler((delivery) -> this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build());
		return this;
	}

	/** Waits until all sessions are in this state. */
	Instance reach(SessionState state) {
		await().until(() -> bean(SessionEngines.class).states().distinct().toList(), List.of(state)::equals);
		return this;
	}

	@Override
	public void close() {
		this.context.close();
	}

	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	static class Application {

	}

}
