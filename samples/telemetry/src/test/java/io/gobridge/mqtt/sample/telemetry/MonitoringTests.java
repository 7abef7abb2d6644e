package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.gobridge.mqtt.Runbook;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The alerts and the dashboard of the documentation, in a Prometheus that scrapes the
 * sample: every meter and label that they name is there. Only a replica has all of them.
 */
@EnabledIfPrometheus
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT,
		properties = { "spring.test.metrics.export=true", "gobridge.mqtt.preset=replicated" })
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class MonitoringTests {

	private static final Path OPERATIONS = Path.of("../../docs/operations");

	private static final Duration PATIENCE = Duration.ofMinutes(1);

	/** A label in the text of an alert, or in the legend of a panel. */
	private static final Pattern SHOWN = Pattern.compile("\\{\\{\\s*(?:\\$labels\\.)?(\\w+)\\s*}}");

	private final Prometheus prometheus;

	MonitoringTests(@LocalServerPort int port) throws IOException {
		this.prometheus = new Prometheus(OPERATIONS.resolve("alerts.yml"), port);
	}

	@BeforeAll
	void theFirstReadingsAreScraped() {
		await().atMost(PATIENCE)
			.ignoreExceptions()
			.untilAsserted(() -> assertThat(this.prometheus.query("gobridge_mqtt_receive_seconds_count > 0"))
				.as(this.prometheus::scrapeError)
				.isNotEmpty());
	}

	@AfterAll
	void stop() {
		this.prometheus.close();
	}

	@Test
	void everyAlertCanFireAndLeadsToItsRunbook() {
		await().atMost(PATIENCE)
			.untilAsserted(() -> assertThat(this.prometheus.rules()).isNotEmpty()
				.allSatisfy((rule) -> assertThat(rule.path("health").asString())
					.as(() -> rule.path("name").asString() + rule.path("lastError").asString(""))
					.isEqualTo("ok")));
		Set<String> runbooks = new TreeSet<>();
		for (JsonNode alert : this.prometheus.rules()) {
			JsonNode annotations = alert.path("annotations");
			assertKnown(alert.path("name").asString(), alert.path("query").asString(),
					annotations.path("summary").asString());
			runbooks.add(annotations.path("runbook_url").asString());
		}
		assertThat(runbooks)
			.containsExactlyInAnyOrderElementsOf(Arrays.stream(Runbook.values()).map(Runbook::toString).toList());
	}

	@Test
	void everyAlertKeepsServicesApart() throws IOException {
		assertThat(Files.readString(OPERATIONS.resolve("alerts.yml"))).doesNotContainPattern("\\b(by|on) \\((?!job\\b)")
			.doesNotContainPattern("\\b(without|ignoring) \\([^)]*\\bjob\\b")
			.doesNotContainPattern("\\b(sum|min|max|avg|count|absent) ?\\(");
	}

	@Test
	void everyPanelOfTheDashboardFindsItsMeters() {
		JsonNode dashboard = JsonMapper.shared().readTree(OPERATIONS.resolve("dashboard.json"));
		for (JsonNode panel : dashboard.path("panels")) {
			for (JsonNode target : panel.path("targets")) {
				String expression = target.path("expr")
					.asString()
					.replace("$__rate_interval", "1m")
					.replace("$job", "sample")
					.replaceAll("\\$(instance|session)", ".*");
				assertThat(expression).doesNotContain("$");
				assertKnown(panel.path("title").asString(), expression, target.path("legendFormat").asString());
			}
		}
		for (JsonNode variable : dashboard.path("templating").path("list")) {
			if (variable.path("type").asString().equals("query")) {
				assertKnown(variable.path("name").asString(),
						variable.path("query")
							.path("query")
							.asString()
							.replace("$job", "sample")
							.replaceFirst("label_values\\((.+), (\\w+)\\)", "count by ($2) ($1)"),
						"");
			}
		}
	}

	@Test
	void aNameThatDoesNotExistIsFound() {
		assertThat(this.prometheus.unknown("rate(gobridge_mqtt_no_meter_total[1m]) > 0"))
			.containsExactly("gobridge_mqtt_no_meter_total");
		assertThat(this.prometheus.unknown("up == 1 and on (job) gobridge_mqtt_session_state{state=\"broken\"}"))
			.containsExactly("gobridge_mqtt_session_state{state=\"broken\"}");
		assertThat(this.prometheus.unknown("sum by (session, topic) (gobridge_mqtt_router_pending_messages)"))
			.containsExactly("topic");
	}

	@Test
	void alertsFireWhenTheyShould() throws IOException, InterruptedException {
		Process promtool = new ProcessBuilder(Program.command("promtool"), "test", "rules",
				OPERATIONS.resolve("alerts.test.yml").toString())
			.redirectErrorStream(true)
			.start();
		String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(promtool.waitFor()).as(output).isZero();
	}

	private void assertKnown(String place, String expression, String text) {
		assertThat(this.prometheus.unknown(expression)).as("%s: %s", place, expression).isEmpty();
		SHOWN.matcher(text)
			.results()
			.map((label) -> label.group(1))
			.forEach((label) -> assertThat(this.prometheus
				.unknown("count by (%s) (%s)".formatted(label, PromQl.parse(expression).selectors().iterator().next())))
				.as("%s: {{%s}}", place, label)
				.isEmpty());
	}

}
