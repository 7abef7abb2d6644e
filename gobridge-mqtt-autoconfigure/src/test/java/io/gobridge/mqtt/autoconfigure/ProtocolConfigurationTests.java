package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.UserProperty;
import io.gobridge.mqtt.topic.RetainHandling;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What a session that speaks MQTT 3.1.1 refuses at the start and later, without a
 * connection.
 */
class ProtocolConfigurationTests {

	private final ApplicationContextRunner contextRunner = TestApplication.runner()
		.withPropertyValues("spring.application.name=app", "gobridge.mqtt.auto-startup=false");

	@ParameterizedTest
	@CsvSource({ "group=g, group is 'g'", "no-local=true, noLocal is true",
			"retain-as-published=true, retainAsPublished is true", "retain-handling=send, retainHandling is SEND" })
	void refusesRoutesThatNeedMqtt5(String override, String reason) {
		this.contextRunner.withBean(Meters.class)
			.withPropertyValues("gobridge.mqtt.session.protocol=3.1.1", "gobridge.mqtt.routes.power." + override)
			.run((context) -> {
				FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
				assertThat(analysis.getDescription()).contains("Meters.power", reason, "MQTT 3.1.1");
				assertThat(analysis.getAction()).contains("gobridge.mqtt.session.protocol");
			});
	}

	@Test
	void refusesARouteThatCannotDoWithoutAUserProperty() {
		this.contextRunner.withBean(Located.class)
			.withPropertyValues("gobridge.mqtt.session.protocol=3.1.1")
			.run((context) -> assertThat(Analyses.of(context.getStartupFailure()).getDescription())
				.contains("it requires the user property 'site'"));
	}

	@Test
	void refusesThemAtRunTimeToo() {
		this.contextRunner.withBean(Meters.class)
			.withPropertyValues("gobridge.mqtt.session.protocol=3.1.1")
			.run((context) -> {
				MqttRouteRegistry registry = context.getBean(MqttRouteRegistry.class);
				assertThatExceptionOfType(InvalidRouteException.class)
					.isThrownBy(() -> registry.register(late().retainHandling(RetainHandling.DO_NOT_SEND).build()))
					.withMessageContaining("retainHandling is DO_NOT_SEND");
				registry.register(late().build());
				assertThat(registry.routes()).hasSize(2);
			});
	}

	private static MqttRouteDefinitionBuilder late() {
		return MqttRouteDefinition.builder("late").topic("late").handler((delivery) -> {
		});
	}

	@Test
	void anExpiryForOtherSessionsIsNotHeldAgainstOneThatSpeaksMqtt311() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.session.expiry=48h", "gobridge.mqtt.sessions.old.url=mqtt://localhost",
					"gobridge.mqtt.sessions.old.session.protocol=3.1.1")
			.run((context) -> assertThat(context).hasNotFailed());
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.session.protocol=3.1.1", "gobridge.mqtt.session.expiry=48h",
					"gobridge.mqtt.sessions.old.url=mqtt://localhost")
			.run((context) -> assertThat(Analyses.of(context.getStartupFailure()).getDescription())
				.contains("The property 'gobridge.mqtt.session.expiry' cannot be used: it is PT48H"));
	}

	static class Meters {

		@MqttRoute(id = "power", topic = "power/+")
		void power(String payload) {
		}

	}

	static class Located {

		@MqttRoute("power/+")
		void power(String payload, @UserProperty("site") String site) {
		}

	}

}
