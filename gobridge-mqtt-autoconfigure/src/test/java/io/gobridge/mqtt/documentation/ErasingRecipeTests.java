package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs the commands of the page "Erasing a device's data" as they stand.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(120)
class ErasingRecipeTests extends PresetFixture {

	private static final String PAGE = "erasing.md";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	private Path store;

	private Actuator actuator;

	@Test
	void theCommandsEraseOneDeviceAndSpareItsNeighbor() throws Exception {
		assumeTrue(new ProcessBuilder("bash", "-c", "command -v jq").start().waitFor() == 0, "needs jq");
		try (ConfigurableApplicationContext context = start(Meters.class);
				TestClient meters = TestClient.connect(this.broker.port())) {
			JdbcTemplate database = context.getBean(JdbcTemplate.class);
			for (String meter : List.of("17", "170")) {
				meters.publish("meters/" + meter + "/reading", 1, "unreadable");
				meters.publish("meters/" + meter + "/invoice", 1, "later");
			}
			await().until(() -> topics(database, "GOBRIDGE_RETRY").size() == 2);
			eventually().until(this::check, List.of("2", "1", "0")::equals);

			shell("# Discard");
			Recipe.block(PAGE, "sql", "DELETE").lines().forEach(database::update);

			eventually().until(this::check, List.of("0", "0", "0")::equals);
			assertThat(this.actuator.get("mqtt/default/routes/archive/backlog").findValuesAsString("topic"))
				.containsExactly("meters/170/reading", "meters/170/invoice");
			assertThat(topics(database, "GOBRIDGE_DEAD_LETTER")).containsExactly("meters/170/reading");
			assertThat(topics(database, "GOBRIDGE_RETRY")).containsExactly("meters/170/invoice");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void noReplayBringsTheDeviceBack(boolean withBacklog) throws Exception {
		RecipeShell.assumeInstalled(this.store, "jq");
		try (ConfigurableApplicationContext context = start(Alarms.class, "gobridge.mqtt.inbox.retention=24h");
				TestClient meters = TestClient.connect(this.broker.port())) {
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			List<String> billed = new CopyOnWriteArrayList<>();
			routes.register(collecting("bills", billed)).join();
			meters.publish("meters/17/reading", 1, "1");
			meters.publish("meters/170/reading", 1, "1");
			await().until(() -> billed.size() == 2 && backlog() == 0);
			if (withBacklog) {
				routes.pause("bills").join();
				meters.publish("meters/17/reading", 1, "2");
				await().until(() -> backlog() == 1);
			}
			assertThat(check().getFirst()).isNotEqualTo("0");

			shell("# Discard");

			eventually().until(this::check, List.of("0", "0", "0")::equals);
			routes.resume("bills").join();
			List<String> audited = new CopyOnWriteArrayList<>();
			routes.register(collecting("audit", audited)).join();
			billed.clear();
			replayAll("bills");
			replayAll("audit");
			meters.publish("meters/18/reading", 1, "1");
			for (List<String> topics : List.of(billed, audited)) {
				await().until(() -> topics.contains("meters/18/reading"));
				assertThat(topics).containsExactly("meters/170/reading", "meters/18/reading");
			}
		}
	}

	private static MqttRouteDefinition collecting(String id, List<String> topics) {
		return MqttRouteDefinition.builder(id).topic("meters/+/reading").handler((MqttDelivery delivery) -> {
			topics.add(delivery.topic());
		}).build();
	}

	private int backlog() throws Exception {
		return this.actuator.get("mqtt/default")
			.at("/inbox/routes")
			.findValues("backlog")
			.stream()
			.mapToInt(JsonNode::asInt)
			.sum();
	}

	private void replayAll(String route) throws Exception {
		String path = "mqtt/default/routes/" + route + "/replay";
		String from = "{\"from\": \"2001-01-01T00:00:00Z\"";
		JsonNode token = JsonMapper.shared()
			.readTree(this.actuator.send("POST", path, from + "}").body())
			.path("confirm");
		assertThat(this.actuator.send("POST", path, from + ", \"confirm\": " + token + "}").statusCode())
			.isEqualTo(202);
	}

	private ConfigurableApplicationContext start(Class<?> routes, String... properties) {
		ConfigurableApplicationContext context = RunningRecipe.application(routes)
			.properties(properties)
			.properties(Recipe.properties("dead-letters.md", "exposure"))
			.properties("spring.application.name=meters", "gobridge.mqtt.dead-letter.store=jdbc",
					"gobridge.mqtt.route.retry.max-retries=0", "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID())
			.properties(presetKeys())
			.mqtt("url=" + this.broker.url(), "store.path=" + this.store)
			.start()
			.context();
		awaitActive(context);
		this.actuator = new Actuator(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class),
				null);
		return context;
	}

	private static List<String> topics(JdbcTemplate database, String table) {
		return database.queryForList("SELECT TOPIC FROM " + table, String.class);
	}

	private List<String> check() throws IOException {
		return shell(".matching").lines().toList();
	}

	/**
	 * Runs the page's shell block that contains the marker text, and returns its output.
	 */
	private String shell(String marker) throws IOException {
		ProcessBuilder shell = new ProcessBuilder("bash", "-c",
				Recipe.block(PAGE, "bash", marker).replace("localhost:8080", "127.0.0.1:" + this.actuator.port()));
		shell.environment().put("no_proxy", "127.0.0.1");
		Process process = shell.redirectErrorStream(true).start();
		return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
	}

	/** The session's first route, which gets none of the device's messages. */
	static class Alarms {

		@MqttRoute(id = "alarms", topic = "alarms/#")
		void alarm(String alarm) {
		}

	}

	static class Meters {

		@MqttRoute(id = "readings", topic = "meters/+/reading")
		void read(double value) {
		}

		@MqttRoute(id = "invoices", topic = "meters/+/invoice", onFailure = OnFailure.RETRY_LATER)
		void invoice(String invoice) {
			throw new IllegalStateException("Not yet");
		}

		@MqttRoute(id = "archive", topic = { "meters/+/reading", "meters/+/invoice" }, autoStartup = "false")
		void archive(byte[] payload) {
		}

	}

}
