package io.gobridge.mqtt.benchmarks;

import java.util.List;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Profile;
import org.springframework.transaction.annotation.Transactional;

/**
 * The routes of {@link ReadingsApplication} that insert rows. With
 * {@code provided-readings=true}, {@link ProviderBeans} supplies those routes instead.
 */
@Profile("gobridge & !transactional")
@ConditionalOnBooleanProperty(name = "provided-readings", havingValue = false, matchIfMissing = true)
class AnnotatedReadingRoutes {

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

	/** The same routes, with a declared transaction for each call. */
	@Profile("transactional")
	@Transactional
	static class InTransactions extends AnnotatedReadingRoutes {

		InTransactions(Readings readings) {
			super(readings);
		}

		@Override
		@MqttRoute(id = "batch", topic = "bulk/{site}/temperature", batchSize = "" + Ingest.BATCH_SIZE,
				batchTimeout = Ingest.BATCH_TIMEOUT_MILLIS + "ms")
		void batch(@TopicVariable List<String> site, List<Readings.Reading> readings) {
			super.batch(site, readings);
		}

		@Override
		@MqttRoute(id = "row", topic = "sensors/{site}/temperature")
		void row(@TopicVariable String site, Readings.Reading reading) throws InterruptedException {
			super.row(site, reading);
		}

	}

}
