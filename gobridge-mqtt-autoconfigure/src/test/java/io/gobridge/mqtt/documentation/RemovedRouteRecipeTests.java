package io.gobridge.mqtt.documentation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Checks the log lines, endpoint output and counters that the page "Changing routes and
 * sessions" and the README show for a removed route.
 */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class RemovedRouteRecipeTests extends DeviceFixture {

	private static final String README = "../README.md";

	@BeforeEach
	void assumePrograms() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "curl", "jq");
	}

	@Test
	void logAndEndpointShowARemovalAsThePagePrintsIt(CapturedOutput output) throws Exception {
		try (RunningRecipe old = start(service(Sensors.class, Alarms.class))) {
			old.awaitState(SessionState.ACTIVE);
		}
		List.of("fire", "flood", "frost").forEach((alarm) -> this.device.publish("alarms/" + alarm, 1, "on"));
		List<String> states = printed("\"removing\"").lines().toList();

		// Removing a subscription takes at least router.unmatched-grace. One hour keeps
		// the removal in progress while the test inspects it.
		try (RunningRecipe service = start(
				service(Sensors.class).properties("gobridge.mqtt.router.unmatched-grace=1h"))) {
			eventually().untilAsserted(
					() -> assertThat(ask(service, "changes.md", ".reconcile.removing")).isEqualTo(states.get(0)));
			await().untilAsserted(() -> assertThat(output).contains("reconnects, so that"));
			assertThat(ask(service, "changes.md", ".router")).isEqualTo(printed("\"pending\""));
		}
		try (RunningRecipe service = start(
				service(Sensors.class).properties("gobridge.mqtt.router.unmatched-grace=1s"))) {
			eventually().untilAsserted(
					() -> assertThat(ask(service, "changes.md", ".reconcile.removing")).isEqualTo(states.get(1)));
			this.device.publish("alarms/fire", 1, "off");
			this.device.publish("sensors/roof", 1, "behind the alarm");
			await().until(() -> service.bean(Sensors.class).called);

			await().untilAsserted(() -> assertThat(output)
				.containsSubsequence(printed("no route has").replace("30 s", "3600 s").split("\n")));
			assertThat(ask(service, "changes.md", ".router")).isEqualTo(printed("\"pending\""));
			assertThat(service.bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 10)).hasSize(3)
				.allMatch((letter) -> letter.code() == DeadLetterCode.SUBSCRIPTION_REMOVED);
		}
	}

	@Test
	void theReadmeShowsACoveredMessageAnUnmatchedOneAndARemoval() throws Exception {
		try (RunningRecipe old = start(service(Legacy.class))) {
			old.awaitState(SessionState.ACTIVE);
		}
		try (TestClient tool = TestClient.connect(this.broker.port(), "telemetry",
				(options) -> options.cleanStart(false).sessionExpiryInterval(3600))) {
			tool.subscribe("debug/#", 1);
		}
		Path yaml = Files.writeString(this.folder.resolve("readme.yml"), Recipe.block(README, "yaml", "subscriptions"));
		TestApplication application = service().properties("spring.config.additional-location=" + yaml.toUri());
		List<String> outputs = Recipe.block(README, "text", "removing").lines().toList();

		// A long grace keeps the first state for the test, and a short one leads to the
		// second.
		try (RunningRecipe service = start(application.mqtt("router.unmatched-grace=1h"))) {
			Gauge granted = service.bean(MeterRegistry.class).get("gobridge.mqtt.subscriptions.active").gauge();
			eventually().until(() -> granted.value() == 1);
			this.device.publish("alarms/fire", 1, "on");
			this.device.publish("debug/roof", 1, "on");
			eventually().untilAsserted(() -> assertThat(ask(service, README, "removing")).isEqualTo(outputs.get(0)));
			assertThat(service.bean(MeterRegistry.class)
				.get("gobridge.mqtt.session.degradations")
				.tag("reason", "subscriptions")
				.gauge()
				.value()).isOne();
		}
		try (RunningRecipe service = start(application.mqtt("router.unmatched-grace=1s"))) {
			eventually().untilAsserted(() -> assertThat(ask(service, README, "removing")).isEqualTo(outputs.get(1)));
			MeterRegistry meters = service.bean(MeterRegistry.class);
			assertThat(meters.get("gobridge.mqtt.router.covered.retained").functionCounter().count()).isOne();
			assertThat(meters.get("gobridge.mqtt.router.unmatched.dropped").functionCounter().count()).isOne();
		}
	}

	private RunningRecipe start(TestApplication application) {
		return RunningRecipe.start(application, this.broker, this.folder);
	}

	private String ask(RunningRecipe service, String page, String marker) throws Exception {
		return RecipeShell.run(this.folder,
				Recipe.block(page, "shell", marker).replace("localhost:8080", service.address()));
	}

	private static String printed(String marker) {
		return Recipe.block("changes.md", "text", marker).strip();
	}

	static class Sensors {

		volatile boolean called;

		@MqttRoute(id = "sensors", topic = "sensors/#")
		void handle(String payload) {
			this.called = true;
		}

	}

	static class Legacy {

		@MqttRoute(id = "legacy", topic = "legacy/#")
		void handle(String payload) {
		}

	}

	static class Alarms {

		@MqttRoute(id = "alarms", topic = "alarms/#")
		void handle(String payload) {
		}

	}

}
