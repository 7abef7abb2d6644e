package io.gobridge.mqtt.benchmarks;

import java.time.Duration;

import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * The topology providers of {@link ReadingsApplication}. They have a configuration class
 * of their own, since older builds of the engine, used as baselines, lack the provider
 * API.
 */
@Configuration(proxyBeanMethods = false)
@Import({ DeviceRoutes.class, SiteSessions.class, CustomerSessions.class })
final class ProviderBeans {

	/** Takes the place of the {@link AnnotatedReadingRoutes}. */
	@Bean
	@ConditionalOnBooleanProperty("provided-readings")
	MqttTopologyProvider providedReadingRoutes(Readings readings) {
		return (topology) -> {
			topology.route(Ingest.ROW.id(),
					(route) -> route.topic(Ingest.ROW.topic("{site}"))
						.handler(Readings.Reading.class,
								(reading, context) -> readings.store(context.topicVariable("site"), reading)));
			topology.route(Ingest.BATCH.id(),
					(route) -> route.topic(Ingest.BATCH.topic("{site}"))
						.batchSize(Ingest.BATCH_SIZE)
						.batchTimeout(Duration.ofMillis(Ingest.BATCH_TIMEOUT_MILLIS))
						.batchHandler(Readings.Reading.class, (batch, contexts) -> readings
							.store(contexts.stream().map((context) -> context.topicVariable("site")).toList(), batch)));
		};
	}

}
