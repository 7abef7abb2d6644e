package io.gobridge.mqtt.autoconfigure;

import java.util.stream.Stream;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the startup warning about a session without an inbox. No test connects to a
 * broker.
 */
@ExtendWith(OutputCaptureExtension.class)
class MissingInboxWarningTests {

	private static final String WARNING = "has routes but no inbox";

	private static final String URL = "url=tcp://127.0.0.1:" + Ports.free();

	@Test
	void aDurableSessionWithRoutesWarnsOnceAndNamesBothPresets(CapturedOutput output) {
		application().withBean(Routes.class).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce(WARNING)
			.contains("gobridge.mqtt.preset=resilient", "preset=replicated", "gobridge.mqtt.preset=none");
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=none", "inbox.enabled=false", "inbox.enabled=true", "preset=resilient",
			"session.mode=ephemeral" })
	void anExplicitChoiceSilencesTheWarning(String key, CapturedOutput output) {
		application(key).withBean(Routes.class).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void aSessionWithoutRoutesWarnsWhenItGetsItsFirst(CapturedOutput output) {
		application("sessions.yard." + URL).run((context) -> {
			assertThat(output).doesNotContain(WARNING);
			registerInYard(context.getBean(MqttRouteRegistry.class));
		});
		assertThat(output).containsOnlyOnce(WARNING).contains("gobridge.mqtt.sessions.yard.preset=resilient");
	}

	@Test
	void aNamedSessionInheritsTheChoiceOfNoPreset(CapturedOutput output) {
		application("sessions.yard." + URL, "preset=none")
			.run((context) -> registerInYard(context.getBean(MqttRouteRegistry.class)));
		assertThat(output).doesNotContain(WARNING);
	}

	private static void registerInYard(MqttRouteRegistry registry) {
		Stream.of("gates", "lamps")
			.forEach((id) -> registry
				.register(MqttRouteDefinition.builder(id).session("yard").topic(id).handler((delivery) -> {
				}).build()));
	}

	private static ApplicationContextRunner application(String... keys) {
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt." + URL,
					"gobridge.mqtt.auto-startup=false")
			.withPropertyValues(Stream.of(keys).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	static class Routes {

		@MqttRoute(id = "readings", topic = "meters/#")
		void reading(String payload) {
		}

	}

}
