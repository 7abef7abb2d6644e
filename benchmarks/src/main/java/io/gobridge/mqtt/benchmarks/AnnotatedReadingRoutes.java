package io.gobridge.mqtt.benchmarks;

import java.util.List;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Profile;

/**
 * The routes of {@link ReadingsApplication} that insert rows. With
 * {@code provided-readings=true}, {@link ProviderBeans} supplies those routes instead.
 */
@Profile("gobridge")
@ConditionalOnBooleanProperty(name = "provided-readings", havingValue = false, matchIfMissing = true)
final class AnnotatedReadingRoutes {

	private final Readings readings;

	AnnotatedReadingRoutes(Readings readings) {
		this.readings = readings;
	}

	@MqttRoute(id = "batch", topic = "bulk/{site}/temperature", batchSize = "" + Ingest.BATCH_SIZE,
			batchTimeout = Ingest.BATCH_TIMEOUT_MILLIS + "ms")
	void batch(@TopicVariable List<String> site, List<Readings.Reading> readings) {
		this.readings.store(site, readings);
	}

	@MqttRoute(id = "row", topic = "sensors/{site}/temperature", group = "${group:}")
	void row(@TopicVariable String site, Readings.Reading reading) throws InterruptedException {
		this.readings.store(site, reading);
	}

}
