package io.gobridge.mqtt.benchmarks;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Profile;

/**
 * The route of {@link ReadingsApplication} that inserts single rows. With
 * {@code provided-row=true}, {@link ProviderBeans} supplies that route instead.
 */
@Profile("gobridge")
@ConditionalOnBooleanProperty(name = "provided-row", havingValue = false, matchIfMissing = true)
final class AnnotatedRowRoute {

	private final Readings readings;

	AnnotatedRowRoute(Readings readings) {
		this.readings = readings;
	}

	@MqttRoute(id = "row", topic = "sensors/{site}/temperature", group = "${group:}")
	void row(@TopicVariable String site, Readings.Reading reading) throws InterruptedException {
		this.readings.store(site, reading);
	}

}
