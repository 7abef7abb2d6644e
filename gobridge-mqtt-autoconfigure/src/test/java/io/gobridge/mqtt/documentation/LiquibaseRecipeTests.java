package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests that the Liquibase changelog on the page "Databases" creates the tables before
 * the starter needs them, and that de-duplication keys and dead letters survive a
 * restart.
 */
@EnabledIfMosquitto
@Tag("slow")
class LiquibaseRecipeTests {

	@TempDir
	Path folder;

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, postgresql", "H2, h2", "MARIADB, mariadb", "MARIADB, mysql" })
	void createsTheTables(DatabaseKind kind, String platform) throws IOException {
		assumeFalse(MariaDb.isMySql() && "mariadb".equals(platform), "MySQL cannot run MariaDB's scripts");
		runTwice(kind.createEmpty(), platform, "none");
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void adoptsTheTablesOfARelease(String preset) throws IOException {
		runTwice(DatabaseKind.POSTGRESQL.createAsOf("0fc4182"), "postgresql", preset);
	}

	/** Follows the page "Upgrading" for a script that is not in the jar. */
	@ParameterizedTest
	@ValueSource(strings = { "{include: {file: schema.sql}}",
			"{changeSet: {id: mqtt, author: app, changes: [{sqlFile: {path: schema.sql}}]}}" })
	void replacesAScriptThatTheChangelogHasRun(String entry) throws IOException {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		runScript(database, entry);
		runTwice(database, "postgresql", "none");
	}

	@Test
	void keepsTheOtherChangesOfAChangesetThatHasRunAScript() throws IOException {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		String own = "{sql: {sql: 'CREATE TABLE OWN (ID INT)'}}";
		runScript(database,
				"{changeSet: {id: all, author: app, changes: [{sqlFile: {path: schema.sql}}, " + own + "]}}");
		runChangelog(database, Recipe.block("databases.md", "yaml", "databaseChangeLog")
				+ "\n  - {changeSet: {id: all, author: app, validCheckSum: any, changes: [" + own + "]}}");
		assertThat(new JdbcTemplate(database).queryForList("SELECT * FROM OWN, GOBRIDGE_SESSION_BROKER")).isEmpty();
	}

	private void runScript(DataSource database, String entry) throws IOException {
		Path script = Files.write(this.folder.resolve("schema.sql"),
				DatabaseKind.POSTGRESQL.released("0fc4182/schema").getContentAsByteArray());
		runChangelog(database, "databaseChangeLog: [" + entry + "]");
		Files.delete(script);
	}

	private void runChangelog(DataSource database, String changelog) throws IOException {
		try (URLClassLoader resources = resources(changelog)) {
			new ApplicationContextRunner().withSystemProperties("liquibase.analytics.enabled=false")
				.withPropertyValues("spring.liquibase.analytics-enabled=false")
				.withConfiguration(AutoConfigurations.of(LiquibaseAutoConfiguration.class))
				.withBean(DataSource.class, () -> database)
				.withClassLoader(resources)
				.run((context) -> assertThat(context).hasNotFailed());
		}
	}

	private URLClassLoader resources(String changelog) throws IOException {
		Files.writeString(
				Files.createDirectories(this.folder.resolve("db/changelog")).resolve("db.changelog-master.yaml"),
				changelog);
		return new URLClassLoader(new URL[] { this.folder.toUri().toURL() });
	}

	private void runTwice(DataSource database, String platform, String preset) throws IOException {
		String changelog = Recipe.block("databases.md", "yaml", "databaseChangeLog").replace("postgresql", platform);
		JdbcTemplate jdbc = new JdbcTemplate(database);
		Readings readings = new Readings();
		try (URLClassLoader resources = resources(changelog);
				MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port())) {
			for (int start = 1; start <= 2; start++) {
				int starts = start;
				application(database).withClassLoader(resources)
					.withBean(Readings.class, () -> readings)
					.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.preset=" + preset)
					.run((context) -> {
						assertThat(context).hasNotFailed();
						awaitActive(context);
						peer.publish("readings", 1, "{\"number\": 1}");
						peer.publish("readings", 1, "no reading");
						await().until(() -> jdbc.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER",
								Integer.class) == starts);
						assertThat(readings.handled).containsExactly(1);
					});
			}
		}
	}

	private ApplicationContextRunner application(DataSource database) {
		// Keeps Liquibase from sending usage analytics.
		return new ApplicationContextRunner().withSystemProperties("liquibase.analytics.enabled=false")
			.withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class, LiquibaseAutoConfiguration.class,
					DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
					GoBridgeMqttAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withPropertyValues(Recipe.properties("databases.md", "ledger.store"))
			.withPropertyValues("spring.liquibase.analytics-enabled=false", "spring.application.name=meters",
					"gobridge.mqtt.jdbc.initialize-schema=never",
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"));
	}

	static class Readings {

		final List<Integer> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload.number")
		void store(Reading reading) {
			this.handled.add(reading.number());
		}

	}

	record Reading(int number) {
	}

}
