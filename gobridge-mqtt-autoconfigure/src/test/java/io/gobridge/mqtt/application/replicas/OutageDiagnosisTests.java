package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests what the leading replica tells an operator while its database or its broker is
 * down.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OutageDiagnosisTests {

	private static final int MESSAGES = 600;

	private static final String INBOX_AGE = "gobridge_mqtt_inbox_oldest_age_seconds";

	private MosquittoBroker broker;

	private FleetReplica leader;

	private MqttSessionParts parts;

	@BeforeEach
	void lead(@TempDir Path directory) {
		this.broker = MosquittoBroker.run();
		// With the default stuck-after, a full window of unacknowledged messages would be
		// reported only after a minute.
		this.leader = new FleetReplica(this.broker.url(), new DatabaseLink(DatabaseKind.H2.create()), directory,
				new CopyOnWriteArrayList<>(), "route.stuck-after=4s")
			.awaitLeading();
		this.parts = this.leader.engine().parts();
	}

	@AfterEach
	void close() {
		this.leader.close();
		this.broker.close();
	}

	@Test
	void aDatabaseOutageIsOneProblemAndAStopInItWarnsOfWhatItLeavesToTheBroker(CapturedOutput log) {
		sendWithoutDatabase();
		// This warning is due five seconds after the last message, so any other problem
		// has been reported by then.
		await().until(() -> !this.parts.session().problems().warnings().isEmpty());
		assertThat(this.leader.health().getDetails().get("reasons")).asInstanceOf(LIST)
			.singleElement(STRING)
			.contains("cannot renew its lease", "1 % used (600 of 60000)", "#lease-lapsed");
		assertThat(this.leader.problems()).containsExactly(Reason.LEASE_LAPSED);
		assertThat(log).doesNotContain("#stuck-handler", "may be full");

		this.leader.close();
		assertThat(log.getAll().lines().filter((line) -> line.contains("stops with"))).singleElement(STRING)
			.contains("WARN", "600 unacknowledged messages", "only as many as its queue holds");
	}

	@Test
	void theLagOfManualAndDashboardCountsUnacknowledgedMessages(@TempDir Path folder) throws Exception {
		assumeTrue(new ProcessBuilder("sh", "-c", "command -v promtool").start().waitFor() == 0,
				"promtool is not installed (Debian: apt install prometheus)");
		MeterRegistry registry = new SimpleMeterRegistry();
		registry.config().commonTags("job", "fleet", "instance", "leader");
		List<Map<String, String>> series;
		try (MqttMeters meters = FixedSessions.meters(List.of(this.parts), SessionClock.SYSTEM)) {
			meters.bindTo(registry);
			sendWithoutDatabase();
			await().until(() -> registry.get("gobridge.mqtt.settlement.oldest.age").gauge().value() > 1);
			assertThat(registry.get("gobridge.mqtt.inbox.oldest.age").gauges()).allMatch((age) -> age.value() == 0);
			series = Search.in(registry)
				.name((name) -> name.endsWith(".oldest.age"))
				.gauges()
				.stream()
				.map(OutageDiagnosisTests::series)
				.toList();
		}

		List<Map<String, Object>> checks = Stream.of(lagOfDashboard(), lagOfManual())
			.map((lag) -> Map.of("expr", "max(" + lag + ") > bool 1", "exp_samples", List.of(Map.of("value", 1))))
			.toList();
		Path test = folder.resolve("lag.yml");
		JsonMapper.shared()
			.writeValue(test, Map.of("tests",
					List.of(Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks))));
		Process promtool = new ProcessBuilder("promtool", "test", "rules", test.toString()).redirectErrorStream(true)
			.start();
		String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(promtool.waitFor()).as(output).isZero();
	}

	private static Map<String, String> series(Gauge age) {
		String labels = age.getId()
			.getTags()
			.stream()
			.map((tag) -> tag.getKey() + "='" + tag.getValue() + "'")
			.collect(Collectors.joining(",", "{", "}"));
		return Map.of("series", age.getId().getName().replace('.', '_') + "_seconds" + labels, "values",
				Double.toString(age.value()));
	}

	private static String lagOfManual() throws IOException {
		return Files.readAllLines(Path.of("../docs/observability.md"))
			.stream()
			.filter((line) -> line.contains(INBOX_AGE))
			.findFirst()
			.orElse(INBOX_AGE);
	}

	/**
	 * Returns all queries of the dashboard's lag panel, joined into one PromQL
	 * expression.
	 */
	private static String lagOfDashboard() {
		return JsonMapper.shared()
			.readTree(Path.of("../docs/operations/dashboard.json"))
			.path("panels")
			.valueStream()
			.filter((panel) -> panel.toString().contains(INBOX_AGE))
			.flatMap((panel) -> panel.findValuesAsString("expr").stream())
			.map((query) -> query.replace("$job", "fleet").replaceAll("\\$(instance|session)", ".*"))
			.collect(Collectors.joining(" or "));
	}

	@Test
	void aBrokerOutageIsNotAlsoAProblemOfTheConnectionForPublishing() {
		this.broker.stop();
		await().until(() -> this.leader.session.state() == SessionState.RECONNECTING
				&& this.leader.problems().equals(List.of(Reason.PUBLISH_CONNECTION)));
		assertThat(this.leader.health().getDetails()).containsKey("lastError").doesNotContainKey("reasons");
	}

	private void sendWithoutDatabase() {
		this.leader.link.cut(true);
		await().until(() -> this.leader.problems().contains(Reason.LEASE_LAPSED));
		try (TestClient device = TestClient.connect(this.broker.port())) {
			for (int i = 0; i < MESSAGES; i++) {
				device.publish("readings/1", 1, Integer.toString(i));
			}
		}
		await().until(() -> this.parts.router().snapshot().unsettled() == MESSAGES);
	}

}
