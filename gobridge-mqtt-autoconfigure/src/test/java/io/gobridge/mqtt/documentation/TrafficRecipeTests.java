package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs the manual's commands that inspect a route's recent messages, and its Prometheus
 * alert for a route that receives nothing.
 */
@Tag("slow")
@Timeout(120)
@ValueSource(strings = "none")
class TrafficRecipeTests extends PresetFixture {

	private static final String PAGE = "console.md";

	@TempDir
	private Path folder;

	@Test
	@EnabledIfMosquitto
	void theCommandsShowRecentMessagesTopicsAndMatches() throws IOException {
		assumeTrue(!shell("command -v jq").isBlank(), "Needs jq");
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				ConfigurableApplicationContext context = service(Application.class)
					.properties(Recipe.properties(PAGE, "max-size"))
					.properties("spring.application.name=sites", "management.endpoints.web.exposure.include=mqtt")
					.mqtt("url=" + broker.url(), "store.path=" + this.folder)
					.start()
					.context()) {
			awaitActive(context);
			device.publish("readings/north/roof", 1, "1");
			device.publish("readings/north/cellar", 1, "2");
			String recent = Recipe.block(PAGE, "shell", "/recent")
				.replace("localhost:8080", "127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
			String session = recent.lines().findFirst().orElseThrow() + "\n";

			eventually()
				.untilAsserted(() -> assertThat(shell(recent)).contains("north/roof", "north/cellar", "HANDLED"));
			assertThat(shell(session + Recipe.block(PAGE, "shell", "readings/topics"))).contains("north/roof")
				.doesNotContain("cellar");
			assertThat(shell(session + Recipe.block(PAGE, "shell", "/match")))
				.contains(Recipe.block(PAGE, "text", "Level 1").strip());
		}
	}

	@Test
	void theAlertFiresAfterFifteenMinutesOfSilence() throws IOException {
		assumeTrue(!shell("command -v promtool").isBlank(), "Needs Debian's prometheus");
		Files.writeString(this.folder.resolve("rules.yml"), Recipe.block("observability.md", "yaml", "alert:"));
		Files.writeString(this.folder.resolve("test.yml"), """
				rule_files: [rules.yml]
				tests:
				  - interval: 1m
				    input_series:
				      - series: gobridge_mqtt_route_silence_seconds{route="readings"}
				        values: 0+60x20
				    alert_rule_test:
				      - { alertname: ReadingsSilent, eval_time: 15m, exp_alerts: [] }
				      - alertname: ReadingsSilent
				        eval_time: 16m
				        exp_alerts:
				          - exp_labels: { route: readings }
				            exp_annotations: { summary: Route readings has received nothing for 15 minutes }
				""");

		assertThat(shell("promtool test rules test.yml")).contains("SUCCESS");
	}

	private String shell(String script) throws IOException {
		ProcessBuilder shell = new ProcessBuilder("bash", "-c", script);
		shell.environment().put("no_proxy", "127.0.0.1");
		Process process = shell.directory(this.folder.toFile()).redirectErrorStream(true).start();
		return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
	}

	static class Application {

		@MqttRoute(id = "readings", topic = "readings/#")
		void handle(String payload) {
		}

	}

}
