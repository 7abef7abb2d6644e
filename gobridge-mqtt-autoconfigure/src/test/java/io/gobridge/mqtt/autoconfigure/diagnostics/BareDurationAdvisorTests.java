package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.Map;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class BareDurationAdvisorTests {

	private final ApplicationContextRunner binding = new ApplicationContextRunner().withUserConfiguration(Binding.class)
		.withBean(ValueAdvisor.class)
		.withBean(SessionInheritance.class);

	@Test
	void applicationWarnsAndKeepsSeconds(CapturedOutput output) {
		TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.client-id=bare", "gobridge.mqtt.auto-startup=false",
					"gobridge.mqtt.session.keep-alive=30000")
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getSession().getKeepAlive())
				.hasSeconds(30000));
		assertThat(output).containsOnlyOnce("'gobridge.mqtt.session.keep-alive' has no unit").contains("Write 30000ms");
	}

	@ParameterizedTest
	@CsvSource({ "session.keep-alive, ${unset:30000}", "publish.timeout, 500", "session.connect-timeout, 12345",
			"shutdown.drain-timeout, 25000", "session.expiry, 86400000", "session.will.delay, 5000",
			"reconcile.qos-recheck-interval, 3600000", "sessions.plant.router.unmatched-grace, 1000" })
	void millisecondsAreReportedOnce(String key, String value, CapturedOutput output) {
		this.binding
			.withPropertyValues("gobridge.mqtt." + key + "=" + value, "gobridge.mqtt.sessions.plant.client-id=plant")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("has no unit").contains("'gobridge.mqtt." + key + "'");
	}

	@ParameterizedTest
	@ValueSource(strings = { "session.keep-alive=0", "session.keep-alive=60", "session.keep-alive=1200",
			"session.keep-alive=30000ms", "session.keep-alive=30000s", "session.expiry=86400", "session.expiry=2592000",
			"session.expiry=4294967295", "session.will.delay=7200", "reconcile.qos-recheck-interval=3600" })
	void secondsAndExplicitUnitsAreNotReported(String property, CapturedOutput output) {
		this.binding.withPropertyValues("gobridge.mqtt." + property)
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain("has no unit");
	}

	@ParameterizedTest
	@CsvSource({ "route.deduplication-retention, 30, 30d if you meant days",
			"route.outage-timeout, 2, 2h if you meant hours",
			"sessions.plant.session.expiry, 14, 14d if you meant days" })
	void fewSecondsForAKeyOfHoursOrDaysAreReported(String key, String value, String advice, CapturedOutput output) {
		this.binding.withPropertyValues("gobridge.mqtt." + key + "=" + value)
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("has no unit").contains("Write " + advice);
	}

	@Test
	void weekOfSecondsIsNotTakenForMilliseconds(CapturedOutput output) {
		this.binding
			.withPropertyValues("gobridge.mqtt.route.deduplication-retention=604800",
					"gobridge.mqtt.route.outage-timeout=7200")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain("has no unit");
	}

	@Test
	void environmentVariablesAndYamlNumbersAreReported(CapturedOutput output) {
		this.binding.withInitializer((context) -> {
			context.getEnvironment()
				.getPropertySources()
				.addFirst(new MapPropertySource("yaml", Map.of("gobridge.mqtt.publish.timeout", 5000)));
			context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment",
						Map.of("GOBRIDGE_MQTT_SESSION_KEEPALIVE", "30000")));
		}).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).contains("Write 5000ms", "Write 30000ms");
	}

	@EnableConfigurationProperties(MqttProperties.class)
	static class Binding {

	}

}
