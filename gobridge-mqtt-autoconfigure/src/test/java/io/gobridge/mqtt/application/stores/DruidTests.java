package io.gobridge.mqtt.application.stores;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import javax.sql.DataSource;

import com.alibaba.druid.pool.DruidDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the JDBC stores with the Druid connection pool, whose SQL firewall refuses
 * statements that it cannot parse.
 */
@Tag("slow")
class DruidTests {

	@TempDir
	Path directory;

	/**
	 * One refusal is expected on PostgreSQL, where the starter first tries to set the
	 * transaction's idle timeout as part of another statement.
	 */
	@ParameterizedTest
	@EnabledIfMosquitto
	@CsvSource({ "MARIADB, replicated, 1, 0", "MARIADB, resilient, 1, 0", "POSTGRESQL, replicated, 1, 1",
			"POSTGRESQL, replicated, 10, 1" })
	void anApplicationCreatesItsTablesAndUsesEachStore(DatabaseKind kind, String preset, int transactionSize,
			long refusals) throws SQLException {
		DataSource database = kind.createEmpty();
		JdbcTemplate sql = new JdbcTemplate(database);
		sql.execute("CREATE TABLE reading (n VARCHAR(9))");
		try (DruidDataSource pool = filtered(database);
				MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port())) {
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(DataSource.class, () -> pool)
				.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool))
				.withBean(Readings.class, () -> new Readings(new JdbcTemplate(pool)))
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.preset=" + preset,
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + this.directory,
						"gobridge.mqtt.routes.readings.transaction-size=" + transactionSize,
						"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.ledger.store=jdbc",
						"gobridge.mqtt.dead-letter.store=jdbc", "gobridge.mqtt.publish.outbox.store=jdbc")
				.run((context) -> {
					assertThat(context).hasNotFailed();
					SessionAwait.awaitActive(context.getBean(MqttSession.class));
					List.of("1", "1", "no number", "2").forEach((reading) -> device.publish("readings", 1, reading));
					await().untilAsserted(() -> assertThat(sql.queryForList("SELECT n FROM reading", String.class))
						.containsExactlyInAnyOrder("1", "2"));
					await().until(() -> context.getBean(MqttDeadLetters.class).count() == 1);
					device.subscribe("commands", 1);
					context.getBean(MqttTemplate.class).publishDurably("commands", "reboot");
					await().until(() -> device.count() == 1);
					assertThat(pool.getWallStatMap()).containsEntry("violationCount", refusals);
				});
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "SET search_path = %s", "SET ROLE %s" })
	void theTablesAreWhereAndWhoseThePoolMakesThem(String setting) throws SQLException {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		JdbcTemplate sql = new JdbcTemplate(database);
		String other = sql.queryForObject("SELECT current_schema()", String.class) + "_other";
		sql.execute("CREATE ROLE " + other + " SUPERUSER");
		sql.execute("CREATE SCHEMA " + other);
		try (DruidDataSource pool = pool(database)) {
			pool.setConnectionInitSqls(List.of(setting.formatted(other)));
			new MqttSchemaInitializer(pool, DatabaseInitializationMode.ALWAYS).initializeDatabase();
			assertThat(
					new JdbcTemplate(pool).queryForList(
							"SELECT tablename FROM pg_tables "
									+ "WHERE schemaname = current_schema() AND tableowner = current_user",
							String.class))
				.contains("gobridge_ledger");
		}
	}

	@Test
	void aPoolWhoseLoginCannotBeCopiedMigratesItself() {
		String url = "jdbc:h2:mem:" + this.directory.getFileName() + ";DB_CLOSE_DELAY=-1";
		JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url, "app", "hunter2"));
		sql.execute("SELECT 1");
		try (DruidDataSource pool = new DruidDataSource()) {
			pool.setUrl(url);
			pool.addConnectionProperty("user", "app");
			pool.addConnectionProperty("password", "hunter2");
			pool.setValidationQuery("SELECT 1");
			assertThat(new MqttSchemaInitializer(pool, DatabaseInitializationMode.ALWAYS).initializeDatabase())
				.isTrue();
		}
		assertThat(sql.queryForList("SELECT * FROM GOBRIDGE_LEDGER")).isEmpty();
	}

	private static DruidDataSource filtered(DataSource database) throws SQLException {
		DruidDataSource pool = pool(database);
		pool.setFilters("wall");
		return pool;
	}

	private static DruidDataSource pool(DataSource database) throws SQLException {
		DruidDataSource pool = new DruidDataSource();
		try (Connection connection = database.getConnection()) {
			pool.setUrl(connection.getMetaData().getURL());
			// MySQL's driver reports the user name as user@host.
			pool.setUsername(connection.getMetaData().getUserName().split("@")[0]);
		}
		pool.setValidationQuery("SELECT 1");
		return pool;
	}

	record Readings(JdbcTemplate sql) {

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload")
		void store(int reading) {
			this.sql.update("INSERT INTO reading VALUES (?)", String.valueOf(reading));
		}

	}

}
