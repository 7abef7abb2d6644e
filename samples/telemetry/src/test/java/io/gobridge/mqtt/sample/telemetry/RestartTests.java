package io.gobridge.mqtt.sample.telemetry;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.sample.telemetry.DatabaseController.Change;
import io.gobridge.mqtt.sample.telemetry.DatabaseController.Status;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a restart of the sample continues with the backlog and the spoiled rows that
 * the previous run has left.
 */
@Tag("slow")
class RestartTests {

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	@Test
	void theNextRunStoresTheBacklogOnce(@TempDir Path store) throws SQLException {
		try (ConfigurableApplicationContext first = start(store)) {
			Simulator simulator = new Simulator(first.getBean(MqttTemplate.class));
			DatabaseController database = first.getBean(DatabaseController.class);
			simulator.publish();
			await().atMost(PATIENCE).until(() -> session(first).at("/routes/0/handled").asInt() == 3);
			await().atMost(PATIENCE).until(() -> backlog(first) == 0);
			assertThat(database.change(new Change(false))).isEqualTo(new Status(false, 3, 3, null, null));
			for (int second = 1; second < 10; second++) {
				simulator.publish();
			}
			await().atMost(PATIENCE).until(() -> simulator.sent() == 30 && simulator.resent() == 3);
			await().atMost(PATIENCE).until(() -> backlog(first) == 30);
		}
		try (ConfigurableApplicationContext second = start(store)) {
			await().atMost(PATIENCE).untilAsserted(() -> {
				assertThat(backlog(second)).isZero();
				assertThat(second.getBean(DatabaseController.class).status())
					.isEqualTo(new Status(true, 30, 27, null, null));
				assertThat(session(second).at("/routes/0/duplicates").asInt()).isEqualTo(3);
			});
		}
	}

	@Test
	void theNextRunRepairsTheSpoiledRows(@TempDir Path store) {
		try (ConfigurableApplicationContext first = start(store)) {
			first.getBean(MqttTemplate.class)
				.publish("sensors/vault/temperature", "{\"id\": \"v1\", \"celsius\": 500}");
			await().atMost(PATIENCE).until(() -> values(first).size() == 1);
			first.getBean(SpoiledRows.class).spoil();
		}
		try (ConfigurableApplicationContext second = start(store)) {
			assertThat(values(second)).containsExactly(0.5);
			RestClient.create()
				.delete()
				.uri(second.getEnvironment().resolvePlaceholders("http://127.0.0.1:${local.server.port}/spoiled-rows"))
				.retrieve()
				.toBodilessEntity();
			await().atMost(PATIENCE).untilAsserted(() -> assertThat(values(second)).containsExactly(500.0));
		}
	}

	private static List<Double> values(ConfigurableApplicationContext context) {
		return context.getBean(JdbcClient.class).sql("select celsius from reading").query(Double.class).list();
	}

	private static ConfigurableApplicationContext start(Path store) {
		ConfigurableApplicationContext context = SpringApplication.run(TelemetryApplication.class, "--server.port=0",
				"--sample.simulator=false", "--gobridge.mqtt.store.path=" + store);
		await().atMost(PATIENCE).until(() -> context.getBean(MqttSession.class).state() == SessionState.ACTIVE);
		return context;
	}

	private static int backlog(ConfigurableApplicationContext context) {
		return session(context).at("/inbox/routes/0/backlog").asInt();
	}

	private static JsonNode session(ConfigurableApplicationContext context) {
		return JsonMapper.shared().valueToTree(context.getBean(MqttEndpoint.class).session("default"));
	}

}
