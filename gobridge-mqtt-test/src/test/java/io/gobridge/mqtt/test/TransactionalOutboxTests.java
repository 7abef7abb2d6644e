package io.gobridge.mqtt.test;

import javax.sql.DataSource;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link MqttRouteTester} with a JDBC outbox, on a database without the outbox
 * table.
 */
@MqttTest
@ContextConfiguration(classes = { TransactionalOutboxTests.Database.class, TransactionalOutboxTests.Orders.class })
@TestPropertySource("classpath:jdbc-outbox.properties")
class TransactionalOutboxTests {

	@Autowired
	private MqttRouteTester tester;

	@Test
	void committedMessageIsInEveryResult() {
		for (int i = 0; i < 20; i++) {
			assertThat(this.tester.send("orders", "order" + i).published()).extracting(CapturedPublish::topic)
				.containsExactly("placed/order" + i);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "failing", "#" })
	void rolledBackMessageIsNotPublished(String order) {
		MqttRouteResult result = this.tester.send("orders", order);
		assertThat(result.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		assertThat(result.published()).isEmpty();
	}

	@Test
	void routeThatDeduplicatesRunsInATransactionWithoutTheTableOfKeys() {
		for (int i = 0; i < 2; i++) {
			MqttRouteResult failed = this.tester.send("unique", "failing");
			assertThat(failed.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
			assertThat(failed.published()).isEmpty();
		}
		assertThat(this.tester.send("unique", "one").published()).hasSize(1);
		MqttRouteResult copy = this.tester.send("unique", "one");
		assertThat(copy.outcome()).isEqualTo(Outcome.DUPLICATE);
		assertThat(copy.published()).isEmpty();
	}

	@EnableTransactionManagement
	static class Database {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

	static class Orders {

		@Autowired
		private MqttOperations mqtt;

		@MqttRoute(id = "unique", topic = "unique", deduplicateBy = "payload")
		void placeOnce(String order) {
			place(order);
		}

		@MqttRoute(topic = "orders")
		@Transactional
		void place(String order) {
			this.mqtt.publishDurably("placed/" + order, order);
			Assert.state(!order.equals("failing"), "The order is invalid");
		}

	}

}
