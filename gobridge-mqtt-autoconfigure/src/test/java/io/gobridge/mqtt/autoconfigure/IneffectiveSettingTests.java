package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;

import static io.gobridge.mqtt.autoconfigure.Sources.application;
import static io.gobridge.mqtt.autoconfigure.Sources.file;
import static io.gobridge.mqtt.autoconfigure.Sources.systemProperties;
import static io.gobridge.mqtt.autoconfigure.Sources.variables;
import static io.gobridge.mqtt.autoconfigure.Sources.yaml;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the warnings about settings that have no effect, or not the effect that they seem
 * to have.
 */
@ExtendWith(OutputCaptureExtension.class)
class IneffectiveSettingTests {

	private static final String URL = "mqtt://127.0.0.1:1";

	@Test
	void anUnknownVariableIsReportedWithTheNearestKey(CapturedOutput output) {
		Map<String, String> meant = Map.of("SESSION_EXPIRE", "session.expiry' (GOBRIDGE_MQTT_SESSION_EXPIRY)",
				"PASWORD", "password'", "USER_NAME", "username'", "KEEP_ALIVE", "session.keep-alive'",
				"SESSIONS_PLANT_A_PASWORD", "sessions.plant-a.password' (GOBRIDGE_MQTT_SESSIONS_PLANTA_PASSWORD)",
				"SESSIONS_PLANTA_WILL_TOPIC", "sessions.plant-a.session.will.topic'", "LEDGER_BASLINE_0",
				"ledger.baseline'", "ROUTES_POWER_METER_CONCURENCY", "routes.power-meter.concurrency'",
				"DEAD_LETTER_MAXRECORDS", "dead-letter.max-records'", "SESSION_PLANTA_URL", "sessions.plant-a.url'");
		application(variables(meant.keySet().stream().map((name) -> name + "=hush").toArray(String[]::new)),
				file("base", "sessions.plant-a.url=" + URL))
			.run((context) -> assertThat(context).hasNotFailed());
		meant.forEach((variable, key) -> assertThat(lines(output, "GOBRIDGE_MQTT_" + variable + " has no effect"))
			.singleElement()
			.asString()
			.contains("WARN", "Did you mean 'gobridge.mqtt." + key));
		assertThat(output).doesNotContain("hush");
	}

	@Test
	void anUnknownSystemPropertyIsReported(CapturedOutput output) {
		application(
				systemProperties("gobridge.mqtt.client.id=hush", "GOBRIDGE_MQTT_PASSWORD=hush",
						"gobridge.mqtt.far-from-everything=hush", "gobridge.mqtt.session.keepAlive=7s"),
				variables("PORT=1883"))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(lines(output, "has no effect")).hasSize(4);
		assertThat(output)
			.contains("'gobridge.mqtt.client-id'?", "'gobridge.mqtt.password'?", "Remove it", "GOBRIDGE_MQTT_PORT has")
			.doesNotContain("hush");
	}

	@Test
	void keysServiceLinksAndPlaceholdersAreNotReported(CapturedOutput output) {
		application(file("commandLine", "client-id=overrides", "subscriptions[0].filter=overrides"),
				variables("CLIENT_ID=a", "SESSION_KEEPALIVE=7s", "SUBSCRIPTIONS_0_FILTER=a", "SUBSCRIPTIONS_1_FILTER=b",
						"LEDGER_BASELINE_0_=a", "KEEP_JVM_ALIVE=never", "ENABLED=true", "HOST=127.0.0.1", "OWN_PORT=1",
						"SERVICE_HOST=127.0.0.1", "SERVICE_PORT=1883", "SERVICE_PORT_MQTT_TLS=8883",
						"PORT=tcp://127.0.0.1:1883", "PORT_1883_TCP=tcp://127.0.0.1:1883", "PORT_1883_TCP_PROTO=tcp",
						"PORT_1883_TCP_PORT=1883", "PORT_1883_TCP_ADDR=127.0.0.1", "SESSIONS_DB_SERVICE_HOST=127.0.0.1",
						"BROKER_PORT=tcp://127.0.0.1:1883"),
				file("base", "url=mqtt://${GOBRIDGE_MQTT_HOST}:${unset:${gobridge.mqtt.own-port}}"))
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getUrl()).containsExactly(URL));
		assertThat(output).doesNotContain("has no effect");
	}

	@Test
	void anElementBehindAGapIsReported(CapturedOutput output) {
		application(variables("ROUTE_OUTAGE_EXCEPTIONS_0=java.io.IOException",
				"ROUTE_OUTAGE_EXCEPTIONS_1=java.lang.SecurityException",
				"ROUTE_OUTAGE_EXCEPTIONS_3=java.lang.IllegalStateException"))
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getRoute().getOutageExceptions())
				.hasSize(2));
		assertThat(lines(output, "has no effect")).singleElement().asString().contains("EXCEPTIONS_3", "without gaps");
	}

	@Test
	void keysOfAMissingDefaultSessionAreReported(CapturedOutput output) {
		application(variables("PASSWORD=hush"),
				file("base", "sessions.plant.url=" + URL, "session.keep-alive=7s", "username=meter",
						"sessions.plant.username=${gobridge.mqtt.username}"))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(lines(output, "has no effect")).singleElement()
			.asString()
			.contains("GOBRIDGE_MQTT_PASSWORD", "no session 'default'")
			.doesNotContain("hush");
	}

	@Test
	void unquotedTextKeepsItsValueAndAsksForQuotes(CapturedOutput output) {
		application(yaml("""
				vault.mqtt: 1_000
				gobridge.mqtt:
				  url: %1$s
				  username: meter
				  password: 012345
				  client-id: 0042
				  session.will: { topic: 1.10, payload: OFF }
				  ledger.baseline: [a, 0x1F]
				  routes.power.group: no
				  sessions.plant:
				    url: %1$s
				    username: meter
				    password: ${vault.mqtt}
				    ledger.baseline: 007
				  retired:
				    - client-id: 010
				""".formatted(URL))).run((context) -> {
			MqttProperties properties = context.getBean(MqttProperties.class);
			assertThat(properties.getPassword()).isEqualTo("5349");
			assertThat(properties.getClientId()).isEqualTo("34");
			assertThat(properties.getSession().getWill().getPayload()).isEqualTo("false");
		});
		assertThat(lines(output, "Put it in quotes")).map((line) -> line.substring(line.indexOf("Property '")))
			.noneMatch((line) -> line.matches(".*(012345|5349|1_?000).*"))
			.map((line) -> line.split("'")[1].replace("gobridge.mqtt.", ""))
			.containsExactlyInAnyOrder("password", "client-id", "session.will.topic", "session.will.payload",
					"ledger.baseline[1]", "routes.power.group", "sessions.plant.password",
					"sessions.plant.ledger.baseline", "retired[0].client-id");
	}

	@Test
	void aPlaceholderIsFollowedAsSpringBootResolvesIt(CapturedOutput output) {
		application(yaml("""
				vault: { plantUser: 010, plantKey: 011, unused: 012, siteName: "${SITE}" }
				gobridge.mqtt:
				  username: ${vault.plant-user}
				  password: ${vault.plantKey:${vault.unused}}
				  client-id: ${vault.site-name}
				""")).withInitializer((context) -> ConfigurationPropertySources.attach(context.getEnvironment()))
			.run((context) -> assertThat(context.getBean(MqttProperties.class))
				.extracting(MqttProperties::getUsername, MqttProperties::getPassword, MqttProperties::getClientId)
				.containsExactly("8", "9", "${SITE}"));
		assertThat(output).containsOnlyOnce("'gobridge.mqtt.username' is text")
			.containsOnlyOnce("'gobridge.mqtt.password' is text")
			.containsOnlyOnce("'gobridge.mqtt.client-id' has an unresolved placeholder ${SITE}");
	}

	@Test
	void textThatArrivesAsWrittenIsNotReported(CapturedOutput output) {
		application(yaml("""
				gobridge.mqtt:
				  username: meter
				  password: "012345"
				  client-id: 42 # of the site
				  keep-jvm-alive: never
				  session:
				    protocol: 5
				    receive-maximum: 010
				    will: { topic: gone, payload: false, retain: ON }
				""")).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain("quotes");
	}

	@Test
	void aNumberFromASourceWithoutItsFileIsReported(CapturedOutput output) {
		application(new MapPropertySource("configServer", Map.of("gobridge.mqtt.client-id", 34)))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("'gobridge.mqtt.client-id' is text");
	}

	@Test
	void anUnresolvedPlaceholderKeepsItsTextAndIsReported(CapturedOutput output) {
		application(systemProperties("vault.mqtt=${VAULT_SECRET}"),
				file("base", "url=" + URL, "username=${plant.user}", "password=${PLANT_PASSWORD}",
						"client-id=${unset:${SITE}}", "store.import-from[0]=${OLD_NAME}",
						"publish.outbox.name=${OUTBOX}", "sessions.plant.url=" + URL, "sessions.plant.username=meter",
						"sessions.plant.password=${vault.mqtt}", "sessions.plant.store.import-from=a,${OTHER}"))
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getPassword())
				.isEqualTo("${PLANT_PASSWORD}"));
		Map<String, String> reported = Map.of("username", "plant.user", "password", "PLANT_PASSWORD", "client-id",
				"SITE", "store.import-from[0]", "OLD_NAME", "publish.outbox.name", "OUTBOX", "sessions.plant.password",
				"VAULT_SECRET", "sessions.plant.store.import-from", "OTHER");
		assertThat(lines(output, "unresolved placeholder")).hasSize(reported.size());
		reported.forEach((key, name) -> assertThat(lines(output, "'gobridge.mqtt." + key + "'")).singleElement()
			.asString()
			.contains("WARN", "${" + name + "}"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "hush${HUSH}", "${HUSH}${HUSH}", "${hush}", "${Hush!7}", "${hush.1}hush" })
	void aPlaceholderThatMayBeAPasswordIsNotNamed(String password, CapturedOutput output) {
		application(file("base", "username=meter", "password=" + password))
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getPassword()).isEqualTo(password));
		assertThat(output).containsOnlyOnce("'gobridge.mqtt.password' has an unresolved placeholder")
			.doesNotContainIgnoringCase("hush");
	}

	@Test
	void resolvedAndEscapedPlaceholdersAreNotReported(CapturedOutput output) {
		application(systemProperties("vault.mqtt=\\${KEPT}"),
				file("base", "username=${unset:meter}", "password=\\${LITERAL}", "client-id=${spring.application.name}",
						"session.will.topic=gone", "session.will.payload=${unset:}\\${a}${vault.mqtt}",
						"dead-letter.topic=$dead/{clientId}", "publish.reply-topic={clientId}/${unset:replies}"))
			.run((context) -> assertThat(context.getBean(MqttProperties.class).getPassword()).isEqualTo("${LITERAL}"));
		assertThat(output).doesNotContain("unresolved placeholder");
	}

	private static List<String> lines(CapturedOutput output, String text) {
		return output.getAll().lines().filter((line) -> line.contains(text)).toList();
	}

}
