package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.testcontainers.junit.jupiter.EnabledIfDockerAvailable;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link TestTelemetryApplication}, with the broker only where there is Docker.
 */
class TestTelemetryApplicationTests {

	@Test
	void theContainerIsTakenForABroker() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
			.withUserConfiguration(TestTelemetryApplication.Mosquitto.class)
			.run((context) -> assertThat(context).hasSingleBean(MqttConnectionDetails.class));
	}

	@Nested
	@EnabledIfDockerAvailable
	@SpringBootTest(properties = "sample.embedded-broker=false")
	@Import(TestTelemetryApplication.Mosquitto.class)
	class WithDocker {

		@Test
		void readingsArrive(@Autowired ReadingRepository readings) {
			Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> readings.count() > 0);
		}

	}

}
