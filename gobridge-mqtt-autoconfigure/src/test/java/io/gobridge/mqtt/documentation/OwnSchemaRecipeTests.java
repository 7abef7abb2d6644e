package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests both ways that the page "Databases" gives to keep the starter's tables in a
 * separate schema.
 */
@EnabledIfMosquitto
@Tag("slow")
class OwnSchemaRecipeTests extends PresetFixture {

	@TempDir
	Path folder;

	private String url;

	private String user;

	private JdbcTemplate jdbc;

	@BeforeEach
	void createDatabase() {
		PGSimpleDataSource database = (PGSimpleDataSource) postgreSql().dataSource();
		this.url = database.getUrl().split("\\?")[0];
		this.user = database.getUser();
		this.jdbc = new JdbcTemplate(database);
		this.jdbc.execute("CREATE SCHEMA gobridge; CREATE TABLE reading (number int)");
	}

	@Test
	void aSecondUrlMovesAllButTheOutboxAndTheKeys() {
		String[] keys = Arrays.stream(Recipe.properties("databases.md", "currentSchema=gobridge"))
			.map((line) -> line.replace("jdbc:postgresql://localhost/meters", this.url)
				.replace("=meters", "=" + this.user))
			.toArray(String[]::new);
		run(this.url, keys);
		assertThat(filledTables("gobridge")).containsAll(storeTables()).doesNotContain("gobridge_message_key");
		assertThat(filledTables("public")).contains("gobridge_outbox_lease", "gobridge_message_key")
			.doesNotContain("gobridge_ledger", "gobridge_dead_letter", "gobridge_inbox", "gobridge_session_lease");
	}

	@Test
	void aSearchPathMovesAllTables() throws IOException {
		Resource[] scripts = new PathMatchingResourcePatternResolver()
			.getResources("classpath*:io/gobridge/mqtt/store/jdbc/*/postgresql/*.sql");
		Arrays.sort(scripts, Comparator.comparing(Resource::getFilename));
		new ResourceDatabasePopulator(scripts)
			.execute(new DriverManagerDataSource(this.url + "?currentSchema=gobridge", this.user, ""));
		run(this.url + "?currentSchema=public,gobridge");
		assertThat(tables("public")).containsExactly("reading");
		assertThat(filledTables("gobridge")).containsAll(storeTables())
			.contains("gobridge_outbox_lease", "gobridge_message_key");
	}

	/**
	 * Fills the tables: the service handles a message and its duplicate, stores a dead
	 * letter, and publishes durably.
	 */
	private void run(String applicationUrl, String... keys) {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication
				.runner(JacksonAutoConfiguration.class, DataSourceAutoConfiguration.class,
						DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class)
				.withBean(Readings.class)
				.withPropertyValues("spring.application.name=meters", "spring.datasource.url=" + applicationUrl,
						"spring.datasource.username=" + this.user, "DATABASE_PASSWORD=unchecked",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + this.folder)
				.withPropertyValues(Recipe.properties("databases.md", "ledger.store"))
				.withPropertyValues("gobridge.mqtt.preset=" + this.preset)
				.withPropertyValues(keys)
				.run((context) -> {
					assertThat(context).hasNotFailed();
					awaitActive(context);
					device.publish("readings", 1, "{\"number\": 1}");
					device.publish("readings", 1, "{\"number\": 1}");
					device.publish("readings", 1, "no reading");
					await().until(() -> isFilled("gobridge.gobridge_dead_letter"));
					assertThat(this.jdbc.queryForList("SELECT number FROM public.reading", Integer.class))
						.containsExactly(1);
					context.getBean(MqttTemplate.class).publishDurably("commands", "reboot").published().join();
				});
		}
	}

	private List<String> storeTables() {
		return isReplicated()
				? List.of("gobridge_ledger", "gobridge_dead_letter", "gobridge_inbox", "gobridge_session_lease")
				: List.of("gobridge_ledger", "gobridge_dead_letter");
	}

	private List<String> tables(String schema) {
		return this.jdbc.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = ?", String.class, schema);
	}

	private List<String> filledTables(String schema) {
		return tables(schema).stream().filter((table) -> isFilled(schema + "." + table)).toList();
	}

	private boolean isFilled(String table) {
		return this.jdbc.queryForObject("SELECT EXISTS (SELECT FROM " + table + ")", Boolean.class);
	}

	static class Readings {

		private final JdbcTemplate jdbc;

		Readings(DataSource dataSource) {
			this.jdbc = new JdbcTemplate(dataSource);
		}

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload.number")
		void store(Reading reading) {
			this.jdbc.update("INSERT INTO reading VALUES (?)", reading.number());
		}

	}

	record Reading(int number) {
	}

}
