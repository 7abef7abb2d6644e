package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRoute;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs the commands of the page "Dead letters" as they stand.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@ValueSource(strings = "none")
class DeadLetterRecipeTests extends PresetFixture {

	private static final String PAGE = "dead-letters.md";

	private static final String COMMA = "{\"kwh\": 21,5}";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient meter = TestClient.connect(this.broker.port());

	@AutoClose
	private ConfigurableApplicationContext context;

	@TempDir
	private Path store;

	@TempDir
	private Path exports;

	private Actuator actuator;

	@ParameterizedTest
	@ValueSource(strings = { "servlet", "reactive" })
	void seeTheCausesRepairAndRedrive(String stack) throws Exception {
		start("spring.main.sources=" + RunningRecipe.AllAutoConfigurations.class.getName(),
				"spring.main.web-application-type=" + stack, "gobridge.mqtt.session.max-payload-size=64B");
		fail(4, COMMA);
		fail(3, "{\"meter\": \"new\", \"kwh\": 1}");
		fail(2, "{\"meter\": \"known\"}");
		fail(1, "x".repeat(65));
		JsonNode groups = json(shell("/summary", "")).path("groups");
		assertThat(groups.valueStream().map((group) -> group.path("count").asInt())).containsExactly(4, 3, 2, 1);
		for (int index = 0; index < 3; index++) {
			assertThat(Files.readString(Path.of("../docs", PAGE))).contains("`%s` | `%s`".formatted(
					groups.get(index).path("code").asString(), groups.get(index).path("exceptionClass").asString()));
		}
		assertThat(groups.at("/3/filter/without").asString()).isEqualTo("route,exceptionClass");
		String comma = firstId("code=CONVERSION_FAILED");
		assertThat(shell("limit=5", comma)).contains("\"matching\":2", "21,5");
		assertThat(json(shell("/topics", "")).at("/topics/0/count").asInt()).isEqualTo(4);
		JsonNode causes = this.actuator
			.get("mqttdeadletters/" + firstId("exceptionClass=" + groups.at("/1/exceptionClass").asString()))
			.path("causes");
		assertThat(causes.get(causes.size() - 1).path("frames").toString())
			.contains(isReplicated() ? "org.postgresql." : "org.h2.", "(DeadLetterRecipeTests.java:");
		assertThat(shell("-X POST", comma)).contains("FAILED", "could not be converted");

		checkCorrections(comma);
		assertThat(shell("21.5", comma)).contains("HANDLED");
		assertThat(redrive(firstId("without=route"), "{\"payload\": \"{\\\"kwh\\\": 7}\"}").statusCode())
			.as("a cut payload")
			.isEqualTo(200);

		assertThat(json(shell("\"action\"", "")).path("total").asInt()).isEqualTo(2);
		assertThat(awaitRun().at("/groups/2/lastRedrive/exceptionClass").asString())
			.isEqualTo(NullPointerException.class.getName());
		Readings readings = this.context.getBean(Readings.class);
		readings.database.update("INSERT INTO METER VALUES ('new')");
		ObjectNode request = ((ObjectNode) groups.get(1).path("filter")).put("action", "redrive");
		assertThat(this.actuator.send("POST", "mqttdeadletters", request.toString()).statusCode()).isEqualTo(202);
		assertThat(awaitRun().path("stored").asInt()).isEqualTo(5);
		assertThat(readings.database.queryForList("SELECT KWH FROM READING", Double.class))
			.containsExactlyInAnyOrder(21.5, 7.0, 1.0, 1.0, 1.0);
	}

	@Test
	void manyPayloadsAreCorrectedFromAnExport() throws Exception {
		assumeTrue(new ProcessBuilder("bash", "-c", "command -v jq").start().waitFor() == 0, "needs jq");
		start();
		fail(2, COMMA);
		fail(1, "{\"meter\": \"known\", \"kwh\": 3,25}");
		fail(1, "no 'reading'\n\\ \"at\" all");

		assertThat(shell("gsub", "").lines().map((line) -> json(line).path("redrive").asString()))
			.containsExactly("HANDLED", "HANDLED", "HANDLED", "FAILED");

		assertThat(this.context.getBean(Readings.class).database.queryForList("SELECT KWH FROM READING", Double.class))
			.containsExactlyInAnyOrder(21.5, 21.5, 3.25);
		assertThat(stored()).isOne();
	}

	private void checkCorrections(String id) throws Exception {
		JsonNode before = this.actuator.get("mqttdeadletters/" + id);
		for (String fields : List.of("\"" + "ä".repeat(33) + "\"", "\"******\"", "\"\\ud800\"", "{\"kwh\": 1}", "[1]",
				"\"!\", \"payloadEncoding\": \"base64\"", "\"1\", \"payloadEncoding\": \"hex\"")) {
			HttpResponse<String> refused = redrive(id, "{\"payload\": " + fields + "}");
			assertThat(refused.statusCode()).as(fields).isEqualTo(400);
			assertThat(refused.body()).as(fields).contains("Field 'payload");
		}
		assertThat(this.actuator.get("mqttdeadletters/" + id)).isEqualTo(before);
		for (String fields : List.of("\"\"", "\"" + "ä".repeat(32) + "\"",
				"\"/wA=\", \"payloadEncoding\": \"base64\"")) {
			assertThat(redrive(id, "{\"payload\": " + fields + "}").statusCode()).as(fields).isEqualTo(409);
		}
		JsonNode after = this.actuator.get("mqttdeadletters/" + id);
		assertThat(after.at("/lastRedrive/message").asString()).contains("corrected");
		assertThat(((ObjectNode) after).<ObjectNode>without("lastRedrive"))
			.isEqualTo(((ObjectNode) before).without("lastRedrive"));
	}

	@Test
	void withDefaultSettingsNothingIsDeletedOrCorrected(CapturedOutput output) throws Exception {
		start("management.endpoint.mqttdeadletters.show-values=never");
		fail(1, COMMA);
		fail(1, "{\"meter\": \"secret\", \"kwh\": 1}");
		assertThat(exportThenDelete()).contains("403");
		assertThat(exportHeader()).isEqualTo("masked");
		assertThat(output).contains("Exporting dead letters with masked values");
		String id = firstId("code=CONVERSION_FAILED");
		HttpResponse<String> refused = redrive(id, "{\"payload\": \"{}\"}");
		assertThat(refused.statusCode()).isEqualTo(403);
		assertThat(refused.body()).contains("management.endpoint.mqttdeadletters.show-values");
		this.actuator.send("POST", "mqttdeadletters", "{\"action\": \"redrive\"}");
		JsonNode summary = awaitRun();
		assertThat(summary.path("stored").asInt()).isEqualTo(2);
		assertThat(summary.at("/values/remedy").asString()).contains("show-values");
		assertThat(summary.at("/groups/0/lastRedrive/exceptionMessage").asString()).contains("Reading");
		assertThat(summary.at("/groups/1/lastRedrive/exceptionMessage").asString()).isEqualTo("******");
		for (String query : List.of("?values=required", "?format=lines&values=yes", "/summary?without=code",
				"/summary?without=route&route=a", "/summary?topicFilter=a/%23/b")) {
			assertThat(this.actuator.status("GET", "mqttdeadletters" + query)).as(query).isEqualTo(400);
		}
	}

	@Test
	void onlyExportedDeadLettersAreDeleted() throws Exception {
		start();
		// Enough data that the HTTP response is committed before the export fails.
		fail(40, COMMA + " ".repeat(1000));
		fail(1, "last");
		Sanitizer sanitizer = this.context.getBean(Sanitizer.class);
		sanitizer.masked = "last";
		assertThat(exportHeader()).isEqualTo("masked");
		assertThat(exportThenDelete()).contains("403");
		sanitizer.masked = "";
		assertThat(exportHeader()).isEqualTo("shown");

		sanitizer.duringExport(() -> {
			throw new IllegalStateException("The export breaks");
		});
		assertThat(exportThenDelete()).contains("curl: (18)");
		assertThat(stored()).isEqualTo(41);

		// Adds a dead letter after the export has read its last page. It is not in the
		// file, so it must not be deleted.
		sanitizer.duringExport(() -> fail(1, "late"));
		assertThat(exportThenDelete()).isEmpty();
		assertThat(this.actuator.get("mqttdeadletters/" + firstId("")).path("payload").asString()).isEqualTo("late");
		assertThat(stored()).isOne();

		assertThat(exportThenDelete() + exportThenDelete()).isEmpty();
		assertThat(stored()).isZero();
		try (Stream<Path> files = Files.list(this.exports)) {
			assertThat(files.map((file) -> Snippet.read(file).lines().count())).contains(41L, 1L, 0L);
		}
	}

	@Test
	void oneRecordAndThoseOfOneDeviceAreDeleted() throws Exception {
		start();
		fail(1, COMMA);
		this.meter.publish("meters/17/reading", 1, COMMA);
		this.meter.publish("meters/170/reading", 1, COMMA);
		await().until(() -> stored() == 3);
		RecipeShell.run(this.exports, "id=" + firstId("") + "\n" + Recipe.block(PAGE, "shell", "$url/run")
			.replace("localhost:8080", "127.0.0.1:" + this.actuator.port()));
		awaitRun();
		assertThat(this.actuator.get("mqttdeadletters").path("deadLetters").findValuesAsString("topic"))
			.containsExactly("meters/170/reading");
	}

	@Test
	void retentionDeletesAndCounts() {
		start("gobridge.mqtt.dead-letter.retention=1ms");
		this.meter.publish("readings/1", 1, COMMA);
		MeterRegistry meters = this.context.getBean(MeterRegistry.class);
		await().until(() -> meters.get("gobridge.mqtt.dead.letters.expired").functionCounter().count() == 1);
		assertThat(stored()).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "0s", "-1d", "30" })
	void aRetentionThatWouldDeleteAtOnceIsRefused(String retention) {
		assertThatException()
			.isThrownBy(() -> start("gobridge.mqtt.dead-letter.retention=" + retention,
					"spring.main.web-application-type=none"))
			.withStackTraceContaining("dead-letter.retention");
	}

	/**
	 * Starts the application without retries, which would only delay the dead letters.
	 */
	private void start(String... properties) {
		this.context = RunningRecipe.application(Readings.class, Sanitizer.class)
			.properties(Recipe.properties(PAGE, "exposure"))
			.properties("spring.application.name=meters", "gobridge.mqtt.route.retry.max-retries=0",
					"spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID())
			.properties(presetKeys())
			.properties(properties)
			.mqtt("url=" + this.broker.url(), "store.path=" + this.store)
			.start()
			.context();
		awaitActive(this.context);
		this.actuator = new Actuator(
				this.context.getEnvironment().getRequiredProperty("local.server.port", Integer.class), null);
	}

	private void fail(int count, String payload) {
		long expected = stored() + count;
		for (int i = 0; i < count; i++) {
			this.meter.publish("readings/1", 1, payload);
		}
		await().until(() -> stored() == expected);
	}

	private long stored() {
		return this.context.getBean(MqttDeadLetters.class).count();
	}

	private String firstId(String query) throws Exception {
		return this.actuator.get("mqttdeadletters?" + query).at("/deadLetters/0/id").asString();
	}

	private HttpResponse<String> redrive(String id, String body) throws Exception {
		return this.actuator.send("POST", "mqttdeadletters/" + id + "/redrive", body);
	}

	private JsonNode awaitRun() {
		return await().until(() -> this.actuator.get("mqttdeadletters/summary"),
				(summary) -> "COMPLETED".equals(summary.at("/run/state").asString()));
	}

	private String exportHeader() throws Exception {
		return this.actuator.send("GET", "mqttdeadletters?format=lines", null)
			.headers()
			.firstValue("GoBridge-Values")
			.orElseThrow();
	}

	private String exportThenDelete() throws Exception {
		return shell("mktemp", "");
	}

	/**
	 * Runs the page's shell block that contains the marker text, and returns its output.
	 */
	private String shell(String marker, String id) throws IOException {
		ProcessBuilder shell = new ProcessBuilder("bash", "-c",
				Recipe.block(PAGE, "bash", marker).replace("localhost:8080", "127.0.0.1:" + this.actuator.port()));
		shell.environment().put("id", id);
		shell.environment().put("no_proxy", "127.0.0.1");
		Process process = shell.directory(this.exports.toFile()).redirectErrorStream(true).start();
		return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
	}

	private static JsonNode json(String text) {
		return JsonMapper.shared().readTree(text);
	}

	record Reading(String meter, Double kwh) {
	}

	static class Readings {

		private final JdbcTemplate database;

		Readings(DataSource dataSource) {
			this.database = new JdbcTemplate(dataSource);
			this.database.execute("""
					CREATE TABLE METER (ID VARCHAR PRIMARY KEY);
					CREATE TABLE READING (METER VARCHAR REFERENCES METER, KWH DOUBLE PRECISION);
					INSERT INTO METER VALUES ('known')""");
		}

		@MqttRoute(id = "telemetry", value = { "readings/#", "meters/#" })
		void store(Reading reading) {
			this.database.update("INSERT INTO READING VALUES (?, ?)", reading.meter(), reading.kwh().doubleValue());
		}

	}

	static class Sanitizer implements SanitizingFunction {

		private volatile String masked = "";

		private volatile Runnable atLast = () -> {
		};

		/**
		 * Runs the action when the payload "last" is sanitized for the second time. The
		 * export first checks that no value is masked, and then writes the values.
		 */
		void duringExport(Runnable action) {
			this.atLast = () -> this.atLast = () -> {
				this.atLast = () -> {
				};
				action.run();
			};
		}

		@Override
		public SanitizableData apply(SanitizableData data) {
			if ("last".equals(data.getValue())) {
				this.atLast.run();
			}
			return this.masked.equals(data.getValue()) ? data.withSanitizedValue() : data;
		}

	}

}
