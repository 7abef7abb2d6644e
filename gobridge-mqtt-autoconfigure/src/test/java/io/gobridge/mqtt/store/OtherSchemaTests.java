package io.gobridge.mqtt.store;

import java.util.UUID;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests the errors after Flyway has migrated a schema that the connection does not use.
 */
@Tag("slow")
class OtherSchemaTests {

	private final ApplicationContextRunner runner = TestApplication.runner(MqttJdbcAutoConfiguration.class)
		.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(),
				"gobridge.mqtt.jdbc.initialize-schema=never");

	@ParameterizedTest
	@EnumSource
	void theFailedStartOfARouteThatDeduplicatesNamesTheSchemaInWhichItLooked(DatabaseKind kind) {
		DataSource database = migratedElsewhere(kind);
		this.runner.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
			.withBean(Readings.class)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(advice(kind, database)));
	}

	@ParameterizedTest
	@EnumSource
	void theFailureOfAStoreNamesTheSchemaInWhichItLooked(DatabaseKind kind) {
		DataSource database = migratedElsewhere(kind);
		assertThatExceptionOfType(StoreException.class)
			.isThrownBy(
					new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, "", true)::count)
			.withMessageContaining(advice(kind, database));
	}

	@ParameterizedTest
	@EnumSource
	@ExtendWith(OutputCaptureExtension.class)
	void aReplicaWithoutItsTablesNamesTheSchemaInWhichItLooked(DatabaseKind kind, CapturedOutput output) {
		DataSource database = migratedElsewhere(kind);
		String advice = advice(kind, database);
		this.runner.withBean(DataSource.class, () -> database)
			.withPropertyValues("gobridge.mqtt.preset=replicated")
			.run((context) -> await().until(() -> output.getAll()
				.lines()
				.anyMatch((line) -> line.contains("cannot take over") && line.contains(advice))));
	}

	private static DataSource migratedElsewhere(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		String scripts = "classpath:io/gobridge/mqtt/store/jdbc/";
		Flyway.configure()
			.dataSource(database)
			.defaultSchema("other" + UUID.randomUUID().toString().substring(0, 8))
			.locations(scripts + "migration/" + kind.platform(), scripts + "deduplication/" + kind.platform())
			.load()
			.migrate();
		return database;
	}

	private static String advice(DatabaseKind kind, DataSource database) {
		String query = (kind == DatabaseKind.MARIADB) ? "SELECT SCHEMA()" : "SELECT CURRENT_SCHEMA";
		return "looks for tables in the schema '" + new JdbcTemplate(database).queryForObject(query, String.class)
				+ "'";
	}

	static class Readings {

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload")
		void store(String reading) {
		}

	}

}
