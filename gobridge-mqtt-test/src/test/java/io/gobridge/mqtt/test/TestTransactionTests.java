package io.gobridge.mqtt.test;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests handlers that need rows of the test, with and without a transaction of the test.
 */
@SpringBootTest(classes = TestTransactionTests.Application.class, properties = "gobridge.mqtt.url=mqtt://127.0.0.1")
@AutoConfigureMqttRouteTester
@ExtendWith(OutputCaptureExtension.class)
class TestTransactionTests {

	private static final String WARNING = "Handlers run on other threads, outside this test's transaction";

	@Autowired
	MqttRouteTester mqtt;

	@Test
	@Transactional
	@Sql(statements = "insert into device (id) values ('a')")
	void aTransactionalTestGetsOneWarning(CapturedOutput log) {
		assertThat(this.mqtt.send("devices/a", "21").outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		this.mqtt.send("devices/a", "22");

		assertThat(log.getAll()).containsOnlyOnce(WARNING);
	}

	/** As in the manual. */
	@Test
	@Sql(statements = "insert into device (id) values ('a')")
	@Sql(statements = { "delete from reading", "delete from device" },
			executionPhase = Sql.ExecutionPhase.AFTER_TEST_METHOD)
	void theHandlerSeesCommittedRows(CapturedOutput log) {
		assertThat(this.mqtt.send("devices/a", "21").outcome()).isEqualTo(Outcome.HANDLED);

		assertThat(log).doesNotContain(WARNING);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
			.generateUniqueName(true)
			.build();

		private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

		@Bean
		EmbeddedDatabase dataSource() {
			this.jdbc.execute("create table device (id text); create table reading (device text, celsius int)");
			return this.database;
		}

		@Bean
		JdbcTransactionManager transactionManager() {
			return new JdbcTransactionManager(this.database);
		}

		@MqttRoute(id = "devices", topic = "devices/{id}")
		void store(@TopicVariable String id, int celsius) {
			String device = this.jdbc.queryForObject("select id from device where id = ?", String.class, id);
			this.jdbc.update("insert into reading values (?, ?)", device, celsius);
		}

	}

}
