package io.gobridge.mqtt.application.standby;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * An application that competes for a store directory, with a route that a test can add.
 */
final class StoreContender extends RunningApplication {

	final List<String> handled = new CopyOnWriteArrayList<>();

	StoreContender(List<String> properties, Class<?>... configurations) {
		super(TestApplication.of(TestApplication.Starter.class)
			.sources(configurations)
			.properties(properties)
			.start()
			.context());
	}

	static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10));
	}

	StoreContender route(String topic, boolean running) {
		bean(MqttRouteRegistry.class).register(MqttRouteDefinition.builder("route")
			.session(engine().session().name())
			.topic(topic)
			.autoStartup(running)
			.handler((delivery) -> this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build());
		return this;
	}

	@Override
	public StoreContender awaitState(SessionState state) {
		super.awaitState(state);
		return this;
	}

}
