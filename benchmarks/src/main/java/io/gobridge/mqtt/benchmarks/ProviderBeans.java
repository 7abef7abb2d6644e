package io.gobridge.mqtt.benchmarks;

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
@Import({ DeviceRoutes.class, SiteSessions.class })
final class ProviderBeans {

	/** Takes the place of the {@link AnnotatedRowRoute}. */
	@Bean
	@ConditionalOnBooleanProperty("provided-row")
	MqttTopologyProvider providedRowRoute(Readings readings) {
		return (topology) -> topology.route(Ingest.ROW.id(),
				(route) -> route.topic(Ingest.ROW.topic("{site}"))
					.handler(Readings.Reading.class,
							(reading, context) -> readings.store(context.topicVariable("site"), reading)));
	}

}
