package io.gobridge.mqtt.autoconfigure;

import java.util.List;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.stores.OnDatabaseStoreCondition;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

import static io.gobridge.mqtt.autoconfigure.Sources.application;
import static io.gobridge.mqtt.autoconfigure.Sources.file;
import static io.gobridge.mqtt.autoconfigure.Sources.systemProperties;
import static io.gobridge.mqtt.autoconfigure.Sources.variables;
import static io.gobridge.mqtt.autoconfigure.Sources.yaml;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the names of sessions and routes match across property sources that spell
 * them differently.
 */
@ExtendWith(OutputCaptureExtension.class)
class KeySpellingTests {

	private static final String ONE = "mqtt://127.0.0.1:1";

	private static final String TWO = "mqtt://127.0.0.1:2";

	@ParameterizedTest
	@CsvSource({ "plant-a, plant-a, PLANTA", "plant-a, plant-a, PLANT_A", "plantA, plantA, PLANTA",
			"plantA, plantA, PLANT_A", "plant_a, plant_a, PLANTA", "plant_a, plant_a, PLANT_A",
			"[plant-a], plant-a, PLANTA", "[plant.a], plant.a, PLANT_A", "dock-2, dock-2, DOCK_2",
			"plant-session, plant-session, PLANT_SESSION" })
	void variablesConfigureTheSessionOfAFile(String key, String name, String variable, CapturedOutput output) {
		String prefix = "SESSIONS_" + variable;
		application(variables(prefix + "_PASSWORD=hush", prefix + "_SESSION_KEEPALIVE=7s",
				prefix + "_SESSION_RECEIVE_MAXIMUM=5", prefix + "_SUBSCRIPTIONS_0_FILTER=a/#",
				prefix + "_SUBSCRIPTIONS_0_QOS=2", prefix + "_LEDGER_BASELINE_0=x", prefix + "_LEDGER_BASELINE_1=y"),
				yaml("""
						gobridge.mqtt:
						  session.expiry: 2h
						  sessions:
						    "%s":
						      url: %s
						      username: meter
						      password: replaced
						      subscriptions:
						        - filter: b/#
						        - filter: c/#
						""".formatted(key, ONE)))
			.run((context) -> {
				assertThat(sessions(context)).containsExactly(name);
				SessionSettings settings = settings(context, name);
				assertThat(settings.clientId()).isEqualTo("app-" + name);
				assertThat(settings.credentials().credentials()).usingRecursiveComparison()
					.isEqualTo(new MqttCredentials("meter", "hush"));
				assertThat(settings.keepAlive()).hasSeconds(7);
				assertThat(settings.receiveMaximum()).isEqualTo(5);
				assertThat(settings.expiry()).hasHours(2);
				assertThat(properties(context, name).getLedger().getBaseline()).containsExactly("x", "y");
				assertThat(properties(context, name).getSubscriptions()).singleElement()
					.hasFieldOrPropertyWithValue("filter", "a/#")
					.hasFieldOrPropertyWithValue("qos", 2);
			});
		assertThat(output).doesNotContain("has no effect", "hush");
	}

	@ParameterizedTest
	@ValueSource(strings = { "PLANTA", "PLANT_A" })
	void aSourceAboveTheVariablesWins(String variable) {
		application(file("commandLine", "sessions.plant-a.url=" + ONE),
				variables("SESSIONS_" + variable + "_URL=" + TWO, "SESSIONS_" + variable + "_CLIENTID=own"))
			.run((context) -> {
				assertThat(sessions(context)).containsExactly("plant-a");
				assertThat(settings(context, "plant-a").addresses()).containsExactly(ONE);
				assertThat(settings(context, "plant-a").clientId()).isEqualTo("own");
			});
	}

	@ParameterizedTest
	@CsvSource({ ".plant-a, .plantA, plant-a", ".plantA, .plant_a, plantA", ".plant-a, [plant-a], plant-a",
			"[plant-a], .plant-a, plant-a" })
	void anOverrideDoesNotRenameASession(String base, String override, String name) {
		application(file("profile", "sessions" + override + ".url=" + TWO),
				file("base", "sessions" + base + ".url=" + ONE, "sessions" + override + ".username=meter"))
			.run((context) -> {
				assertThat(sessions(context)).containsExactly(name);
				assertThat(settings(context, name).addresses()).containsExactly(TWO);
				assertThat(settings(context, name).clientId()).isEqualTo("app-" + name);
				assertThat(properties(context, name).getUsername()).isEqualTo("meter");
			});
	}

	@ParameterizedTest
	@CsvSource({ "PLANTA, PLANT_A, planta", "PLANT_A, PLANTA, plant-a" })
	void theApplicationFindsASessionThatOnlyVariablesConfigure(String url, String other, String name) {
		application(variables("SESSIONS_" + other + "_SESSION_KEEPALIVE=7s", "SESSIONS_" + url + "_URL=" + ONE,
				"RETIRED_0_CLIENT_ID=old", "RETIRED_0_SESSION=plantA", "URL=" + TWO))
			.withUserConfiguration(Plant.class)
			.run((context) -> {
				assertThat(sessions(context)).containsExactly("default", name);
				assertThat(settings(context, name).clientId()).isEqualTo("app-" + name);
				assertThat(settings(context, name).keepAlive()).hasSeconds(7);
				assertThat(settings(context, name).credentials().credentials().username()).isEqualTo("plant");
				assertThat(context.getBean(DefaultMqttRouteRegistry.class).routes(name)).hasSize(1);
			});
	}

	@Test
	void aProxyIsNotTakenForPartOfTheName(CapturedOutput output) {
		application(variables("PROXY_URL=http://127.0.0.1:3", "PROXY_USERNAME=all", "PROXY_PASSWORD=hush",
				"SESSIONS_PLANT_A_URL=" + ONE, "SESSIONS_PLANT_A_PROXY_URL=http://127.0.0.1:4",
				"SESSIONS_PLANT_A_CLUSTER_ID=a", "SESSIONS_YARD_URL=" + TWO))
			.run((context) -> {
				assertThat(sessions(context)).containsExactlyInAnyOrder("plant-a", "yard");
				assertThat(properties(context, "plant-a").getClusterId()).isEqualTo("a");
				assertThat(properties(context, "plant-a").getProxy().getUrl()).isEqualTo("http://127.0.0.1:4");
				assertThat(properties(context, "plant-a").getProxy().getPassword()).isNull();
				assertThat(properties(context, "yard").getProxy().getPassword()).isEqualTo("hush");
			});
		assertThat(output).doesNotContain("has no effect");
	}

	@Test
	void aMistypedKeyOpensNoSession(CapturedOutput output) {
		application(systemProperties("gobridge.mqtt.sessions.yard.ulr=" + TWO),
				variables("SESSIONS_PLANT_URL=" + ONE, "SESSIONS_PLANT_BROKER_URL=" + TWO, "SESSIONS_DOCK_PASWORD=x"))
			.run((context) -> assertThat(sessions(context)).containsExactly("plant"));
		assertThat(output).contains("GOBRIDGE_MQTT_SESSIONS_PLANT_BROKER_URL has no effect",
				"GOBRIDGE_MQTT_SESSIONS_DOCK_PASWORD has no effect", "gobridge.mqtt.sessions.yard.ulr has no effect");
	}

	@Test
	void aSessionWhoseNameBeginsWithAnotherKeepsItsKeys() {
		application(variables("SESSIONS_PLANT_A_CLIENTID=long", "SESSIONS_PLANT_CLIENTID=short"),
				file("base", "sessions.plant.url=" + ONE, "sessions.plant-a.url=" + TWO))
			.run((context) -> {
				assertThat(sessions(context)).containsExactlyInAnyOrder("plant", "plant-a");
				assertThat(settings(context, "plant").clientId()).isEqualTo("short");
				assertThat(settings(context, "plant-a").clientId()).isEqualTo("long");
			});
	}

	@Test
	void twoSessionsOfOneFileStayApartAndAreReportedIfAlike(CapturedOutput output) {
		application(variables("SESSIONS_LINE_1_1_USERNAME=meter"),
				file("base", "sessions.line-1-1.url=" + ONE, "sessions.line-11.url=" + TWO))
			.run((context) -> {
				assertThat(sessions(context)).containsExactlyInAnyOrder("line-1-1", "line-11");
				assertThat(settings(context, "line-1-1").addresses()).containsExactly(ONE);
				assertThat(settings(context, "line-11").addresses()).containsExactly(TWO);
				assertThat(properties(context, "line-1-1").getUsername()).isEqualTo("meter");
				assertThat(properties(context, "line-11").getUsername()).isNull();
			});
		assertThat(output).containsOnlyOnce("has the entries [line-1-1, line-11]").doesNotContain("has no effect");
	}

	@Test
	void ambiguousVariablesAreReported(CapturedOutput output) {
		application(variables("SESSIONS_YARD_A_CLIENTID=one", "SESSIONS_YARDA_CLIENTID=two", "ROUTES_AB_QOS=0"),
				file("base", "url=" + ONE, "sessions.yard-a.url=" + ONE, "routes[a.b].qos=1", "routes[a-b].qos=2"))
			.run((context) -> assertThat(sessions(context)).containsExactlyInAnyOrder("default", "yard-a"));
		assertThat(output)
			.contains("GOBRIDGE_MQTT_ROUTES_AB_QOS can mean", "both set 'gobridge.mqtt.sessions.yard-a.client-id'")
			.doesNotContain("no such key");
	}

	@ParameterizedTest
	@CsvSource({ "POWERMETER, METERSGAS", "POWER_METER, METERS_GAS" })
	void variablesAddToTheRoutesOfAFile(String power, String gas, CapturedOutput output) {
		application(variables("ROUTES_" + power + "_QOS=0", "ROUTES_" + gas + "_QOS=0",
				"ROUTES_" + gas + "_RETRY_MAXRETRIES=7", "ROUTES_" + gas + "_RETRY_NOT_RETRYABLE_0=java.lang.Error"),
				file("base", "routes.power-meter.qos=2", "routes.power-meter.concurrency=3",
						"routes[meters.gas].concurrency=4"))
			.withBean("meters", Meters.class)
			.run((context) -> {
				assertThat(route(context, "power-meter").qos()).isZero();
				assertThat(route(context, "power-meter").concurrency()).isEqualTo(3);
				assertThat(route(context, "meters.gas").qos()).isZero();
				assertThat(route(context, "meters.gas").concurrency()).isEqualTo(4);
				assertThat(route(context, "meters.gas").retry().maxRetries()).isEqualTo(7);
				assertThat(route(context, "meters.gas").retry().notRetryable()).containsExactly(Error.class);
			});
		assertThat(output).doesNotContain("has no effect", "does not exist");
	}

	@Test
	void aVariableOfASessionNamedLikeAProxyIsAmbiguous(CapturedOutput output) {
		application(variables("SESSIONS_PLANT_PROXY_URL=" + TWO),
				file("base", "sessions.plant.url=" + ONE, "sessions.plant-proxy.url=" + ONE))
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("sessions.plant.proxy.url"));
		assertThat(output).contains("SESSIONS_PLANT_PROXY_URL can mean");
	}

	@Test
	void variablesAloneConfigureAnnotatedRoutes(CapturedOutput output) {
		application(variables("ROUTES_POWER_METER_QOS=0", "ROUTES_POWER_QOS=2", "ROUTES_METERS_GAS_CONCURRENCY=4",
				"ROUTES_METERSGAS_QOS=2"))
			.withBean("meters", Meters.class)
			.run((context) -> {
				assertThat(route(context, "power-meter").qos()).isZero();
				assertThat(route(context, "power").qos()).isEqualTo(2);
				assertThat(route(context, "meters.gas").qos()).isEqualTo(2);
				assertThat(route(context, "meters.gas").concurrency()).isEqualTo(4);
			});
		assertThat(output).doesNotContain("has no effect", "does not exist");
	}

	@Test
	void theDatabaseStoreIsFoundInAnySpelling() {
		application(variables("SESSIONS_PLANT_A_DEADLETTER_STORE=jdbc"),
				file("base", "enabled=false", "sessions.plantA.url=" + ONE))
			.withUserConfiguration(OnDatabase.class)
			.run((context) -> assertThat(context).hasSingleBean(OnDatabase.class));
	}

	@Test
	void errorsNameTheKeyThatWasWritten() {
		application(file("base", "sessions.plantA.url=" + ONE, "session.keep-alive=20h"))
			.run((context) -> assertThat(Analyses.of(context.getStartupFailure()).getDescription())
				.contains("'gobridge.mqtt.session.keep-alive'"));
		application(variables("SESSIONS_PLANT_A_SESSION_KEEPALIVE=soon"), file("base", "sessions.plant-a.url=" + ONE))
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("gobridge.mqtt.sessions.plant-a.session.keep-alive"));
	}

	private static List<String> sessions(ApplicationContext context) {
		return context.getBean(MqttSessionNames.class).names();
	}

	private static SessionSettings settings(ApplicationContext context, String session) {
		return context.getBean(SessionEngines.class).session(session).settings();
	}

	private static ConnectionProperties properties(ApplicationContext context, String session) {
		return context.getBean(MqttProperties.class).connection(session);
	}

	private static MqttRouteDefinition route(ApplicationContext context, String id) {
		return context.getBean(DefaultMqttRouteRegistry.class)
			.routes(MqttSessionNames.DEFAULT)
			.stream()
			.filter((route) -> route.id().equals(id))
			.map(RouteRegistration::definition)
			.findFirst()
			.orElseThrow();
	}

	@Configuration(proxyBeanMethods = false)
	@Conditional(OnDatabaseStoreCondition.class)
	static class OnDatabase {

	}

	@Configuration(proxyBeanMethods = false)
	static class Plant {

		@Bean
		@Qualifier("plant-a")
		MqttCredentialsProvider token() {
			return () -> new MqttCredentials("plant", "hush");
		}

		@MqttRoute(session = "plant-a", topic = "count")
		void count(String payload) {
		}

	}

	static class Meters {

		@MqttRoute(id = "power", topic = "power")
		void power(String payload) {
		}

		@MqttRoute(id = "power-meter", topic = "meter")
		void meter(String payload) {
		}

		@MqttRoute("gas")
		void gas(String payload) {
		}

	}

}
