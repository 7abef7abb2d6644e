package io.gobridge.mqtt.test;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Applications with several sessions, each with a broker of its own in production.
 */
@Tag("slow")
class SeveralSessionsTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withInitializer((context) -> new EmbeddedBrokerContextCustomizer(0).customizeContext(context,
				new MergedContextConfiguration(SeveralSessionsTests.class, null, null, null, null)))
		.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
		.withPropertyValues("gobridge.mqtt.sessions.plant.url=mqtts://plant.invalid",
				"gobridge.mqtt.sessions.plant.client-id=gateway", "gobridge.mqtt.sessions.plant.password=hush");

	@Test
	void allGoToTheEmbeddedBroker() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.url=mqtt://cloud.invalid", "gobridge.mqtt.client-id=gateway")
			.withBean(Handlers.class)
			.run((context) -> {
				MqttTestBroker broker = context.getBean(MqttTestBroker.class);
				assertThat(context.getBeansOfType(ManagedSession.class)).hasSize(2)
					.allSatisfy((name, session) -> assertThat(session.settings().addresses())
						.containsExactly(broker.url()));
				broker.awaitSubscriber("cloud/1");
				broker.awaitSubscriber("plant/1");
				assertThat(broker.subscribers("cloud/1")).containsExactly("gateway");
				assertThat(broker.subscribers("plant/1")).containsExactly("gateway-plant");
			});
	}

	@Test
	void thereAreAsManyAsInProduction() {
		this.contextRunner
			.run((context) -> assertThat(context.getBean(ManagedSession.class).name()).isEqualTo("plant"));
	}

	@Test
	void otherSpellingsAddNoneWithOrWithoutABroker() {
		for (ContextCustomizer customizer : List.of(new EmbeddedBrokerContextCustomizer(0),
				new RouteTesterContextCustomizer())) {
			new ApplicationContextRunner().withInitializer((context) -> {
				context.getEnvironment()
					.getPropertySources()
					.addLast(new SystemEnvironmentPropertySource("systemEnvironment",
							Map.of("GOBRIDGE_MQTT_SESSIONS_PLANT_A_CLIENTID", "gateway")));
				customizer.customizeContext(context,
						new MergedContextConfiguration(SeveralSessionsTests.class, null, null, null, null));
			})
				.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
				.withPropertyValues("gobridge.mqtt.sessions.plantA.url=mqtt://127.0.0.1:9")
				.run((context) -> {
					assertThat(context.getBeansOfType(ManagedSession.class)).containsOnlyKeys("plantAMqttSession");
					assertThat(context.getBean(ManagedSession.class).settings().clientId()).isEqualTo("gateway");
				});
		}
	}

	@Test
	void oneThatWouldLeaveTheMachineFailsTheTest() {
		MqttSessionCustomizer production = (session, settings) -> settings.addresses("mqtt://plant.invalid");
		this.contextRunner.withBean(MqttSessionCustomizer.class, () -> production)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("The session 'plant' would connect to plant.invalid:1883"));
		MqttSessionCustomizer loopback = (session, settings) -> settings.addresses(List.of("mqtt://127.0.0.1:9"));
		this.contextRunner.withBean(MqttSessionCustomizer.class, () -> loopback)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	static class Handlers {

		@MqttRoute(id = "cloud", session = "default", topic = "cloud/1")
		void cloud(String payload) {
		}

		@MqttRoute(id = "plant", session = "plant", topic = "plant/1")
		void plant(String payload) {
		}

	}

}
