package io.gobridge.mqtt.autoconfigure;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link GoBridgeMqttAutoConfiguration} without a broker: nothing listens on
 * the port that is dialled.
 */
@Timeout(300)
class GoBridgeMqttAutoConfigurationTests {

	private static final String NOWHERE = "mqtt://127.0.0.1:9";

	private final ApplicationContextRunner contextRunner = TestApplication.runner(JacksonAutoConfiguration.class)
		.withPropertyValues("spring.application.name=app");

	private final ApplicationContextRunner nowhere = this.contextRunner
		.withPropertyValues("gobridge.mqtt.url=" + NOWHERE);

	@Test
	void providesTheDefaultSessionAndStartsWithoutABroker() {
		this.nowhere.run((context) -> {
			assertThat(context).hasNotFailed();
			assertThat(context).hasSingleBean(MqttSession.class)
				.hasSingleBean(MqttOperations.class)
				.hasSingleBean(MqttRouteRegistry.class);
			assertThat(context).hasBean("mqttSession").hasBean("mqttTemplate");
			assertThat(context.getBean(ManagedSession.class).settings().clientId()).isEqualTo("app");
			assertThat(context.getBean(ManagedSession.class).isRunning()).isTrue();
		});
	}

	@Test
	void backsOffWhenDisabled() {
		this.nowhere.withPropertyValues("gobridge.mqtt.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(MqttSession.class)
				.doesNotHaveBean(MqttRouteRegistry.class));
	}

	@Test
	void worksWithoutJackson() {
		this.nowhere.withClassLoader(new FilteredClassLoader(JsonMapper.class)).run((context) -> {
			assertThat(context).hasNotFailed().doesNotHaveBean(PayloadCodec.class);
			assertThat(context).hasSingleBean(MqttTemplate.class);
		});
	}

	@Test
	void severalJsonMappersDoNotFailTheStart() {
		JsonMapper one = JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE).build();
		JsonMapper two = JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
		ApplicationContextRunner several = this.nowhere.withBean("one", JsonMapper.class, () -> one)
			.withBean("two", JsonMapper.class, () -> two);
		several.run((context) -> assertThat(json(context)).contains("outsideCelsius"));
		several.withPropertyValues("gobridge.mqtt.json-mapper=two")
			.run((context) -> assertThat(json(context)).contains("outside_celsius"));
		this.nowhere.withBean("one", JsonMapper.class, () -> one)
			.withBean("two", JsonMapper.class, () -> two, (definition) -> definition.setPrimary(true))
			.run((context) -> assertThat(json(context)).contains("outside_celsius"));
		assertAnalysis(several.withPropertyValues("gobridge.mqtt.json-mapper=three"), "'gobridge.mqtt.json-mapper'",
				"[one, two]");
	}

	private static String json(ApplicationContext context) {
		Message<?> message = context.getBean(PayloadCodec.class)
			.converter()
			.toMessage(new Reading(21.5), new MessageHeaders(null));
		assertThat(message).isNotNull();
		return new String((byte[]) message.getPayload(), StandardCharsets.UTF_8);
	}

	record Reading(double outsideCelsius) {
	}

	@Test
	void furtherSessionsHaveBeansOfTheirOwn() {
		this.nowhere
			.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + NOWHERE,
					"gobridge.mqtt.sessions.plant.client-id=p", "gobridge.mqtt.sessions.plant.session.keep-alive=7s",
					"gobridge.mqtt.sessions.plant.store.path=${gobridge.mqtt.store.path}")
			.run((context) -> {
				assertThat(context.getBean(MqttSession.class).name()).isEqualTo("default");
				ManagedSession plant = context.getBean("plantMqttSession", ManagedSession.class);
				assertThat(plant.settings().keepAlive()).isEqualTo(Duration.ofSeconds(7));
				assertThat(context.getBean(MqttTemplate.class)).isSameAs(context.getBean("mqttTemplate"))
					.isNotSameAs(context.getBean("plantMqttTemplate"));
			});
	}

	@Test
	void withoutAUrlOfItsOwnThereIsNoDefaultSessionBesideOthers() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + NOWHERE,
					"gobridge.mqtt.sessions.plant.client-id=p",
					"gobridge.mqtt.sessions.plant.store.path=${gobridge.mqtt.store.path}")
			.withBean(DefaultRoute.class)
			.run((context) -> {
				assertThat(context).hasSingleBean(MqttSession.class);
				assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::session)
					.containsExactly("plant");
			});
	}

	@Test
	void connectionDetailsTakeThePlaceOfTheProperties() {
		this.contextRunner.withBean(MqttConnectionDetails.class, () -> () -> List.of("mqtt://127.0.0.1:10"))
			.withPropertyValues("gobridge.mqtt.url=" + NOWHERE)
			.run((context) -> {
				assertThat(context).doesNotHaveBean(PropertiesMqttConnectionDetails.class);
				assertThat(context.getBean(ManagedSession.class).settings().addresses())
					.containsExactly("mqtt://127.0.0.1:10");
			});
	}

	@Test
	void customizersHaveTheLastWord() {
		this.nowhere.withUserConfiguration(Customized.class)
			.run((context) -> assertThat(context.getBean(ManagedSession.class).settings().clientId())
				.isEqualTo("default-custom"));
	}

	@Test
	void refusesKeysAndValuesThatDoNotExist() {
		this.nowhere.withPropertyValues("gobridge.mqtt.sesion.mode=ephemeral")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("gobridge.mqtt.sesion.mode"));
		this.nowhere.withPropertyValues("gobridge.mqtt.sessions.a.session.ack-ordr=settled")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("gobridge.mqtt.sessions.a.session.ack-ordr"));
		this.nowhere.withPropertyValues("gobridge.mqtt.session.mode=forever")
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("gobridge.mqtt.session.mode"));
	}

	@Test
	void startsAgainAfterAStop() {
		this.nowhere.run((context) -> {
			ManagedSession session = context.getBean(ManagedSession.class);
			context.getSourceApplicationContext().stop();
			assertThat(session.isRunning()).isFalse();
			context.getSourceApplicationContext().start();
			assertThat(session.isRunning()).isTrue();
		});
	}

	@Test
	void explainsAMissingClientIdentifier() {
		assertAnalysis(this.nowhere.withPropertyValues("spring.application.name="), "gobridge.mqtt.client-id",
				"spring.application.name");
	}

	@Test
	void explainsPlaintextCredentials() {
		assertAnalysis(
				this.contextRunner.withPropertyValues("gobridge.mqtt.url=mqtt://broker", "gobridge.mqtt.password=hush"),
				"mqtt://broker", "allow-plaintext-credentials=true");
	}

	@Test
	void explainsABadAddressAndSeveralOnes() {
		assertAnalysis(this.contextRunner.withPropertyValues("gobridge.mqtt.url=http://broker"), "http", "mqtts, ssl");
		assertAnalysis(this.contextRunner.withPropertyValues("gobridge.mqtt.url=mqtt://a,mqtt://b"),
				"gobridge.mqtt.url", "session.mode=ephemeral");
	}

	@ParameterizedTest
	@ValueSource(strings = { "route.retry.initial-interval", "route.retry.max-interval", "reconnect.initial-delay",
			"reconnect.max-delay" })
	void explainsATimeThatNeedsAUnit(String key) {
		assertAnalysis(this.nowhere.withPropertyValues("gobridge.mqtt." + key + "=500"), "'gobridge.mqtt." + key + "'",
				"500ms or 500s");
		assertAnalysis(this.nowhere.withPropertyValues("gobridge.mqtt.sessions.plant." + key + "=500"),
				"'gobridge.mqtt.sessions.plant." + key + "'", "500ms or 500s");
	}

	@ParameterizedTest
	@ValueSource(strings = { "mqtt://127.0.0.1:9", "mqtts://LOCALHOST", "ws://[::1]:8080/mqtt" })
	void explainsTwoSessionsOfOneIdentity(String url) {
		assertAnalysis(
				this.nowhere.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + url,
						"gobridge.mqtt.sessions.plant.client-id=app",
						"gobridge.mqtt.sessions.plant.store.path=${gobridge.mqtt.store.path}"),
				"'gobridge.mqtt.sessions.plant.client-id'", "gobridge.mqtt.client-id");
		assertAnalysis(
				this.nowhere.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + url,
						"gobridge.mqtt.sessions.plant.client-id=app",
						"gobridge.mqtt.sessions.plant.store.path=${gobridge.mqtt.store.path}"),
				"session 'default'", "a name of its own");
	}

	@Test
	void sessionsOfOneApplicationDoNotShareAClientIdentifier() {
		this.nowhere
			.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + NOWHERE,
					"gobridge.mqtt.sessions.plant.store.path=${gobridge.mqtt.store.path}")
			.run((context) -> {
				assertThat(context).hasNotFailed();
				assertThat(context.getBean("plantMqttSession", ManagedSession.class).settings().clientId())
					.isEqualTo("app-plant");
			});
	}

	@Test
	void explainsAFurtherSessionWithoutAnAddress() {
		assertAnalysis(this.nowhere.withPropertyValues("gobridge.mqtt.sessions.plant.client-id=p"),
				"'gobridge.mqtt.sessions.plant.url'", "mqtt://");
	}

	@Test
	void explainsRoutes() {
		assertAnalysis(this.nowhere.withBean(BadFilter.class), "badFilter", "Correct");
		assertAnalysis(this.nowhere.withBean(BadParameter.class), "parameter", "annotations");
		assertAnalysis(this.nowhere.withBean(DefaultRoute.class).withBean(SameId.class), "'same'", "another id");
		assertAnalysis(this.nowhere.withBean(OtherSession.class), "'other'", "gobridge.mqtt.sessions.other.url");
		assertAnalysis(this.nowhere.withBean(Conflict.class), "'x/#'", "the same");
	}

	@Test
	void explainsThatTheBrokerIsNotThereWhereItMustBe() {
		assertAnalysis(
				this.nowhere.withPropertyValues("gobridge.mqtt.session.fail-fast=true",
						"gobridge.mqtt.session.connect-timeout=300ms"),
				NOWHERE, "gobridge.mqtt.session.fail-fast=false");
	}

	private static void assertAnalysis(ApplicationContextRunner runner, String description, String action) {
		runner.run((context) -> {
			FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
			assertThat(analysis.getDescription()).contains(description).doesNotContain("hush");
			assertThat(analysis.getAction()).contains(action).doesNotContain("hush");
		});
	}

	@Configuration(proxyBeanMethods = false)
	static class Customized {

		@Bean
		MqttSessionCustomizer clientId() {
			return (session, settings) -> settings.clientId(session + "-custom");
		}

	}

	static class DefaultRoute {

		@MqttRoute(id = "same", topic = "a/b")
		void handle(String payload) {
		}

	}

	static class SameId {

		@MqttRoute(id = "same", topic = "a/c")
		void handle(String payload) {
		}

	}

	static class BadFilter {

		@MqttRoute(id = "bad", topic = "a/#/b")
		void badFilter(String payload) {
		}

	}

	static class BadParameter {

		@MqttRoute(id = "bad", topic = "a/b")
		void handle(String payload, Thread what) {
		}

	}

	static class OtherSession {

		@MqttRoute(topic = "a/b", session = "other")
		void handle(String payload) {
		}

	}

	static class Conflict {

		@MqttRoute(id = "one", topic = "x/#", noLocal = true)
		void one(String payload) {
		}

		@MqttRoute(id = "two", topic = "x/#")
		void two(String payload) {
		}

	}

}
