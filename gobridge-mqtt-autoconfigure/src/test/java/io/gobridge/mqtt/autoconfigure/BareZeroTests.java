package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.Map;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

class BareZeroTests {

	private final ApplicationContextRunner runner = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.url=tcp://127.0.0.1:1", "gobridge.mqtt.client-id=zero",
				"gobridge.mqtt.auto-startup=false");

	@Test
	void aBatchTimeoutOfZeroNeedsNoUnit() {
		// Imitates a YAML file, which supplies 0 as an Integer and not as a String.
		MapPropertySource yaml = new MapPropertySource("yaml", Map.of("gobridge.mqtt.routes.number.batch-timeout", 0));
		this.runner.withInitializer((context) -> context.getEnvironment().getPropertySources().addFirst(yaml))
			.withPropertyValues("gobridge.mqtt.routes.text.batch-timeout=0",
					"gobridge.mqtt.routes.placeholder.batch-timeout=${UNSET:0}")
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getRoutes().values()).hasSize(3)
				.allMatch((route) -> Duration.ZERO.equals(route.batchTimeout())));
	}

	/** The failure must not ask for a unit, because {@code 0s} would be refused too. */
	@ParameterizedTest
	@ValueSource(strings = { "reconnect.initial-delay", "route.retry.max-interval", "dead-letter.retention" })
	void whereZeroIsUnusableItIsRefusedForItsValue(String key) {
		// The named session covers the second binding of the key, as an inherited value.
		this.runner
			.withPropertyValues("gobridge.mqtt." + key + "=0", "gobridge.mqtt.sessions.plant.url=tcp://127.0.0.1:1",
					"gobridge.mqtt.sessions.plant.client-id=plant")
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(key)
				.hasStackTraceContaining("is PT0S"));
	}

}
