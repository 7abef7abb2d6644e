package io.gobridge.mqtt.benchmarks;

import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;

import org.springframework.context.annotation.Profile;

/**
 * The routes of {@link ReadingsApplication} on GoBridge, besides the
 * {@link AnnotatedReadingRoutes}.
 */
@Profile("gobridge")
final class GoBridgeRoutes implements ReadingsApplication.Routes {

	private final Readings readings;

	private final MqttRouteRegistry registry;

	private final MqttDeadLetters deadLetters;

	GoBridgeRoutes(Readings readings, MqttRouteRegistry registry, MqttDeadLetters deadLetters) {
		this.readings = readings;
		this.registry = registry;
		this.deadLetters = deadLetters;
	}

	@MqttRoute(id = "alarms", topic = "alarms/+")
	void alarm(byte[] time) {
		this.readings.alarm(time);
	}

	@Override
	public void pause() {
		this.registry.pause(Ingest.ROW.id()).join();
	}

	@Override
	public void resume() {
		this.registry.resume(Ingest.ROW.id()).join();
	}

	@Override
	public long deadLetters() {
		return this.deadLetters.count();
	}

}
