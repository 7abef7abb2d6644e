package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a named session takes over from the keys directly under the prefix, and which
 * beans belong to it. Nothing listens where they connect to.
 */
class SeveralSessionsTests {

	private static final String NOWHERE = "mqtt://127.0.0.1:9";

	@TempDir
	private Path store;

	private ApplicationContextRunner runner;

	@BeforeEach
	void configure() {
		this.runner = TestApplication.runner()
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.store.path=" + this.store);
	}

	@Test
	void aNamedSessionInheritsAllButIdentityAndPlace() {
		this.runner.withPropertyValues("gobridge.mqtt.url=" + NOWHERE, "gobridge.mqtt.client-id=cloud",
				"gobridge.mqtt.username=cloud", "gobridge.mqtt.password=secret", "gobridge.mqtt.session.keep-alive=7s",
				"gobridge.mqtt.session.receive-maximum=9", "gobridge.mqtt.session.clean-start=true",
				"gobridge.mqtt.session.will.topic=gone", "gobridge.mqtt.subscriptions[0].filter=cloud/#",
				"gobridge.mqtt.ledger.baseline=old/#", "gobridge.mqtt.publish.outbox.name=cloud",
				"gobridge.mqtt.sessions.plant.url=" + NOWHERE, "gobridge.mqtt.sessions.plant.session.receive-maximum=5")
			.run((context) -> {
				SessionSettings plant = settings(context, "plant");
				assertThat(plant.keepAlive()).isEqualTo(Duration.ofSeconds(7));
				assertThat(plant.receiveMaximum()).isEqualTo(5);
				assertThat(plant.clientId()).isEqualTo("app-plant");
				assertThat(plant.credentials()).isEqualTo(MqttCredentialsProvider.NONE);
				assertThat(plant.cleanStart()).isFalse();
				assertThat(plant.will()).isNull();
				ConnectionProperties properties = context.getBean(MqttProperties.class).getSessions().get("plant");
				assertThat(properties).isNotNull();
				assertThat(properties.getSubscriptions()).isEmpty();
				assertThat(properties.getLedger().getBaseline()).isEmpty();
				assertThat(properties.getPublish().getOutbox().getName()).isNull();
				assertThat(settings(context, "default").receiveMaximum()).isEqualTo(9);
			});
	}

	@ParameterizedTest
	@CsvSource({ "MOSQUITTO, AUTO", "ARTEMIS, ARTEMIS", "OTHER, OTHER" })
	void everyBrokerTypeButMosquittoIsInherited(BrokerType common, BrokerType inherited) {
		this.runner
			.withPropertyValues("gobridge.mqtt.session.broker-type=" + common,
					"gobridge.mqtt.sessions.plant.url=" + NOWHERE, "gobridge.mqtt.sessions.yard.url=" + NOWHERE,
					"gobridge.mqtt.sessions.yard.session.broker-type=mosquitto")
			.run((context) -> {
				MqttProperties properties = context.getBean(MqttProperties.class);
				assertThat(properties.getSession().getBrokerType()).isEqualTo(common);
				assertThat(properties.getSessions().get("plant").getSession().getBrokerType()).isEqualTo(inherited);
				assertThat(properties.getSessions().get("yard").getSession().getBrokerType())
					.isEqualTo(BrokerType.MOSQUITTO);
			});
	}

	@Test
	void aListOfASessionReplacesTheInheritedOne() {
		this.runner
			.withPropertyValues("gobridge.mqtt.route.retry.not-retryable=java.lang.Error,java.io.IOException",
					"gobridge.mqtt.sessions.plant.url=" + NOWHERE, "gobridge.mqtt.sessions.yard.url=" + NOWHERE,
					"gobridge.mqtt.sessions.yard.route.retry.not-retryable=java.lang.SecurityException")
			.run((context) -> {
				assertThat(context.getBean(MqttProperties.class).getSessions())
					.extractingFromEntries((session) -> session.getValue().getRoute().getRetry().getNotRetryable())
					.containsExactlyInAnyOrder(List.of("java.lang.Error", "java.io.IOException"),
							List.of("java.lang.SecurityException"));
			});
	}

	@Test
	void inheritsWhatComesFromTheEnvironmentAndInOtherSpellings() {
		Map<String, Object> variables = Map.of("GOBRIDGE_MQTT_SESSION_KEEPALIVE", "7s",
				"GOBRIDGE_MQTT_SESSIONS_PLANT_URL", NOWHERE, "GOBRIDGE_MQTT_SESSIONS_PLANT_SESSION_RECEIVEMAXIMUM",
				"5");
		this.runner
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.replace(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
						new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
								variables)))
			.withPropertyValues("gobridge.mqtt.session.maxPayloadSize=3KB")
			.run((context) -> {
				SessionSettings plant = settings(context, "plant");
				assertThat(plant.keepAlive()).isEqualTo(Duration.ofSeconds(7));
				assertThat(plant.receiveMaximum()).isEqualTo(5);
				assertThat(plant.maxPayloadSize()).isEqualTo(3 * 1024);
			});
	}

	@Test
	void anErrorNamesTheKeyThatWasWritten() {
		ApplicationContextRunner plant = this.runner.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + NOWHERE);
		plant.withPropertyValues("gobridge.mqtt.session.keep-alive=20h")
			.run((context) -> assertThat(analysis(context).getDescription())
				.contains("'gobridge.mqtt.session.keep-alive'"));
		plant
			.withPropertyValues("gobridge.mqtt.session.keep-alive=20s",
					"gobridge.mqtt.sessions.plant.session.keep-alive=20h")
			.run((context) -> assertThat(analysis(context).getDescription())
				.contains("'gobridge.mqtt.sessions.plant.session.keep-alive'"));
	}

	@Test
	void connectionDetailsBelongToTheSessionThatTheyName() {
		this.runner.withUserConfiguration(Details.class)
			.withPropertyValues("gobridge.mqtt.sessions.plant.session.keep-alive=7s",
					"gobridge.mqtt.sessions.yard.client-id=y", "gobridge.mqtt.sessions.dock-2.client-id=d")
			.run((context) -> {
				assertThat(settings(context, "plant").addresses()).containsExactly("mqtt://127.0.0.1:1");
				assertThat(settings(context, "yard").addresses()).containsExactly("mqtt://127.0.0.1:2");
				assertThat(settings(context, "dock-2").addresses()).containsExactly("mqtt://127.0.0.1:3");
				assertThat(context).doesNotHaveBean("mqttSession");
			});
	}

	@Test
	void explainsTwoConnectionDetailsForOneSession() {
		this.runner.withBean("one", MqttConnectionDetails.class, () -> () -> List.of(NOWHERE))
			.withBean("two", MqttConnectionDetails.class, () -> () -> List.of(NOWHERE))
			.run((context) -> {
				assertThat(analysis(context).getDescription()).contains("'default'", "one, two");
				assertThat(analysis(context).getAction()).contains("@Qualifier");
			});
	}

	@Test
	void credentialsGoToTheSessionThatTheyNameAndToNoOther() {
		ApplicationContextRunner both = this.runner.withUserConfiguration(Tokens.class)
			.withPropertyValues("gobridge.mqtt.url=" + NOWHERE);
		both.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + NOWHERE,
				"gobridge.mqtt.sessions.yard.url=" + NOWHERE)
			.run((context) -> {
				assertThat(settings(context, "plant").credentials().credentials().username()).isEqualTo("plant");
				assertThat(settings(context, "default").credentials().credentials().username()).isEqualTo("cloud");
				assertThat(settings(context, "yard").credentials()).isEqualTo(MqttCredentialsProvider.NONE);
			});
		both.run((context) -> {
			assertThat(analysis(context).getDescription()).contains("'plantToken'", "'plant'", "not configured");
			assertThat(analysis(context).getAction()).contains("@Qualifier", "gobridge.mqtt.sessions.plant.url");
		});
	}

	private static FailureAnalysis analysis(AssertableApplicationContext context) {
		return Analyses.of(context.getStartupFailure());
	}

	private static SessionSettings settings(ApplicationContext context, String session) {
		return context.getBean(SessionEngines.class).session(session).settings();
	}

	@Configuration(proxyBeanMethods = false)
	static class Details {

		@Bean
		@Qualifier("plant")
		MqttConnectionDetails factory() {
			return () -> List.of("mqtt://127.0.0.1:1");
		}

		@Bean
		MqttConnectionDetails yardMqttConnectionDetails() {
			return () -> List.of("mqtt://127.0.0.1:2");
		}

		/** As Boot calls those of a Compose service with the name of the session. */
		@Bean
		MqttConnectionDetails mqttConnectionDetailsForAppDock21() {
			return () -> List.of("mqtt://127.0.0.1:3");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Tokens {

		@Bean
		@Qualifier("plant")
		MqttCredentialsProvider plantToken() {
			return () -> new MqttCredentials("plant", "hush");
		}

		@Bean
		MqttCredentialsProvider token() {
			return () -> new MqttCredentials("cloud", "hush");
		}

	}

}
