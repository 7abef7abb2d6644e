package io.gobridge.mqtt.application.stores;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests that an application without {@code preset=replicated} runs on schema version 5,
 * which lacks the tables for replicas.
 */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class SchemaFiveTests {

	@ParameterizedTest
	@EnumSource
	void theResilientPresetWorksWithoutTheTablesOfReplicas(DatabaseKind kind, @TempDir Path store,
			CapturedOutput output) {
		DataSource database = kind.createAsOf("c798cb40");
		JdbcTemplate sql = new JdbcTemplate(database);
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(DataSource.class, () -> database)
				.withBean(Routes.class)
				.withPropertyValues("spring.application.name=billing", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + store,
						"gobridge.mqtt.ledger.store=jdbc", "gobridge.mqtt.dead-letter.store=jdbc",
						"gobridge.mqtt.jdbc.initialize-schema=never")
				.run((context) -> {
					awaitActive(context);
					device.publish("numbers", 1, "no number");
					device.publish("numbers", 1, "1");
					await().until(() -> context.getBean(Routes.class).handled.contains(1));
					await()
						.until(() -> sql.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER", Long.class) == 1);
				});
		}
		assertThat(output.getAll()).doesNotContainIgnoringCase("GOBRIDGE_SESSION_LEASE")
			.doesNotContainIgnoringCase("GOBRIDGE_INBOX");
		assertThat(sql.queryForObject("SELECT MAX(VERSION) FROM GOBRIDGE_SCHEMA_VERSION", Integer.class)).isEqualTo(5);
		assertThatExceptionOfType(BadSqlGrammarException.class)
			.isThrownBy(() -> sql.execute("SELECT * FROM GOBRIDGE_SESSION_LEASE"));
	}

	static class Routes {

		final List<Integer> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "numbers", topic = "numbers")
		void handle(Integer number) {
			this.handled.add(number);
		}

	}

}
