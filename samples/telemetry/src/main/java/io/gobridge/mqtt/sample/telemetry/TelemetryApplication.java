package io.gobridge.mqtt.sample.telemetry;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/**
 * Receives temperatures over MQTT, stores them and shows them on {@code /}. With its
 * defaults it needs nothing else: a broker, a database and a simulator run inside it.
 */
@SpringBootApplication
@EnableConfigurationProperties(SampleProperties.class)
public class TelemetryApplication {

	private static final Log logger = LogFactory.getLog(TelemetryApplication.class);

	public static void main(String[] args) {
		SpringApplication.run(TelemetryApplication.class, args);
	}

	@EventListener
	void printUrl(ApplicationReadyEvent event) {
		Environment environment = event.getApplicationContext().getEnvironment();
		if (environment.containsProperty("local.server.port")) {
			logger.info(environment
				.resolvePlaceholders("Watch the readings at http://${server.address}:${local.server.port}/"));
		}
	}

}
