package io.gobridge.mqtt.documentation;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs the commands of the page "Backups and staging copies". */
@EnabledIfMosquitto
@Tag("slow")
class BackupRecipeTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path folder;

	private final List<PostgreSql> databases = new ArrayList<>();

	@AfterEach
	void dropDatabases() {
		this.databases.forEach(PostgreSql::close);
	}

	@Test
	void aRestoreHandlesTheBacklogAndTheBrokersQueueButNotWhatCameBetween() throws Exception {
		PostgreSql production = database();
		PostgreSql restored;
		try (RunningRecipe service = start(production)) {
			holdInInbox(service, 1);
			restored = copy(production);
			service.bean(MqttRouteRegistry.class).resume("readings");
			publish(2);
			awaitRows(service, 1, 2);
		}
		publish(3);

		try (RunningRecipe service = start(restored)) {
			awaitRows(service, 1, 3);
			assertThat(session(service).get("losses")).isEmpty();
		}
	}

	@Test
	void aMessageHandledBetweenTheBackupsOfTwoDatabasesIsStoredOnce() throws Exception {
		PostgreSql production = database();
		PostgreSql inbox = database();
		PostgreSql restoredInbox;
		PostgreSql restored;
		try (RunningRecipe service = start(production, inboxIn(inbox))) {
			holdInInbox(service, 1);
			restoredInbox = copy(inbox);
			service.bean(MqttRouteRegistry.class).resume("readings");
			awaitRows(service, 1);
			restored = copy(production);
		}
		publish(2);

		try (RunningRecipe service = start(restored, inboxIn(restoredInbox))) {
			awaitRows(service, 1, 2);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aFullCopySendsProductionsOutboxButTheStagingCopyDoesNot(String preset) throws Exception {
		String key = "gobridge.mqtt.preset=" + preset;
		PostgreSql production = database();
		try (RunningRecipe service = start(production, key)) {
			service.awaitState(SessionState.ACTIVE);
			publish(1);
			awaitRows(service, 1);
			this.broker.stop();
			service.bean(MqttTemplate.class).publishDurably("commands", "production").stored().join();
		}
		this.broker.start();
		// Staging does not get the store directory.
		FileSystemUtils.deleteRecursively(this.folder.resolve(".gobridge"));
		PostgreSql staging = database();
		RecipeShell.run(this.folder, command("--exclude-table-data").replace(" telemetry", " " + uri(production))
			.replace(" staging", " " + uri(staging)));

		try (TestClient machine = TestClient.connect(this.broker.port())) {
			machine.subscribe("commands", 1);
			try (RunningRecipe service = start(staging, key, "gobridge.mqtt.client-id=staging",
					"gobridge.mqtt.jdbc.initialize-schema=never")) {
				awaitRows(service, 1);
				service.bean(MqttTemplate.class).publishDurably("commands", "staging");
				await().until(() -> machine.count() > 0);
				assertThat(machine.messages()).extracting(TestClient.Received::payload).containsOnly("staging");
			}
			try (RunningRecipe service = start(copy(production), key, "gobridge.mqtt.client-id=full-copy")) {
				service.awaitState(SessionState.ACTIVE);
				await().untilAsserted(() -> assertThat(machine.messages()).extracting(TestClient.Received::payload)
					.contains("production"));
			}
		}
	}

	@Test
	void theStoreFileBringsLedgerAndDeadLettersToANewDisk() throws Exception {
		PostgreSql database = database();
		try (RunningRecipe service = start(database, "gobridge.mqtt.preset=resilient")) {
			service.awaitState(SessionState.ACTIVE);
			this.device.publish("readings", 1, "unreadable");
			await().until(() -> service.bean(MqttDeadLetters.class).count() == 1);
		}
		RecipeShell.run(this.folder, command("mkdir -p backup"));
		FileSystemUtils.deleteRecursively(this.folder.resolve(".gobridge"));
		RecipeShell.run(this.folder, command("mkdir -p .gobridge"));
		publish(1);

		try (RunningRecipe service = start(database, "gobridge.mqtt.preset=resilient")) {
			awaitRows(service, 1);
			assertThat(service.bean(MqttDeadLetters.class).count()).isOne();
		}
	}

	private PostgreSql database() throws Exception {
		assumeTrue(PostgreSql.isInstalled(), "PostgreSQL is not installed");
		RecipeShell.assumeInstalled(this.folder, "pg_dump", "pg_restore", "psql");
		PostgreSql database = PostgreSql.shared();
		this.databases.add(database);
		return database;
	}

	private PostgreSql copy(PostgreSql source) throws Exception {
		PostgreSql target = database();
		RecipeShell.run(this.folder, command("--format=custom").replace(" telemetry", " " + uri(source))
				+ command("pg_restore").replace("=restored", "=" + uri(target)));
		return target;
	}

	private RunningRecipe start(PostgreSql database, String... keys) {
		return RunningRecipe.start(RunningRecipe.replicated(database, Readings.class)
			.properties("gobridge.mqtt.publish.outbox.store=jdbc")
			.properties(keys), this.broker, this.folder);
	}

	private void holdInInbox(RunningRecipe service, int number) {
		service.awaitState(SessionState.ACTIVE);
		service.bean(MqttRouteRegistry.class).pause("readings").join();
		publish(number);
		await().until(() -> session(service).at("/inbox/routes").findPath("backlog").asInt(0) == 1);
	}

	private void publish(int number) {
		this.device.publish("readings", 1, "{\"number\": " + number + "}");
	}

	private static void awaitRows(RunningRecipe service, Integer... numbers) {
		await().untilAsserted(() -> assertThat(service.bean(JdbcTemplate.class)
			.queryForList("SELECT number FROM reading ORDER BY number", Integer.class)).containsExactly(numbers));
	}

	private static JsonNode session(RunningRecipe service) throws Exception {
		return new Actuator(URI.create("http://" + service.address()).getPort(), null).get("mqtt/default");
	}

	private static String command(String marker) {
		return Recipe.block("backups.md", "shell", marker);
	}

	private static String uri(PostgreSql database) {
		return RunningRecipe.url(database).replace("jdbc:postgresql://", "postgresql://app@");
	}

	private static String[] inboxIn(PostgreSql database) {
		return new String[] { "gobridge.mqtt.jdbc.url=" + RunningRecipe.url(database),
				"gobridge.mqtt.jdbc.username=app" };
	}

	static class Readings {

		private final JdbcTemplate jdbc;

		Readings(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
			jdbc.execute("CREATE TABLE IF NOT EXISTS reading (number int)");
		}

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload.number")
		void store(Reading reading) {
			this.jdbc.update("INSERT INTO reading VALUES (?)", reading.number());
		}

	}

	record Reading(int number) {
	}

}
