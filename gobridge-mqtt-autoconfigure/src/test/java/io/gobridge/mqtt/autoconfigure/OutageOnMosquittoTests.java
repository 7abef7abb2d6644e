package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Routes that wait for a real database, and for a real broker.
 */
@EnabledIfMosquitto
class OutageOnMosquittoTests {

	private static final List<String> NUMBERS = IntStream.range(0, 60).mapToObj(Integer::toString).toList();

	@TempDir
	Path store;

	/** Without retries, any failure that is not waited out becomes a dead letter. */
	private ApplicationContextRunner application(String url) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
			.withPropertyValues("gobridge.mqtt.url=" + url, "gobridge.mqtt.client-id=outages",
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.route.retry.max-retries=0");
	}

	@ParameterizedTest
	@ValueSource(strings = { "route.on-outage=wait" })
	@EnabledIfPostgreSql
	void everyKindOfRouteStoresAllRowsInOrderAfterTheDatabaseWasDown(String setting) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port());
				PostgreSql database = PostgreSql.start();
				HikariDataSource pool = new HikariDataSource()) {
			pool.setDataSource(database.dataSource());
			// Instead of 30 s.
			pool.setConnectionTimeout(250);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			jdbc.execute("create table reading (position serial, route text, value text)");
			application(broker.url()).withPropertyValues("gobridge.mqtt." + setting)
				.withBean(Readings.class,
						() -> new Readings(jdbc, new TransactionTemplate(new JdbcTransactionManager(pool))))
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					AnnotatedRoutesTests.awaitActive(session);
					database.stop();
					NUMBERS.forEach((number) -> peer.publish("readings", 1, number));
					await().untilAsserted(() -> assertThat(waitingRoutes(session))
						.containsExactlyInAnyOrderElementsOf(Readings.ROUTES));
					await().until(() -> session.state() == SessionState.DEGRADED);
					database.startAgain();
					await().until(() -> context.getBean(MqttRouteRegistry.class)
						.routes()
						.stream()
						.allMatch((route) -> route.handled() == NUMBERS.size()));
					assertThat(Readings.ROUTES).allSatisfy((route) -> assertThat(jdbc.queryForList(
							"select value from reading where route = ? order by position", String.class, route))
						.isEqualTo(NUMBERS));
					assertThat(context.getBean(MqttRouteRegistry.class).routes())
						.allMatch((route) -> route.failed() == 0);
					AnnotatedRoutesTests.awaitActive(session);
				});
		}
	}

	private static List<String> waitingRoutes(MqttSession session) {
		return session.snapshot()
			.degradations()
			.stream()
			.filter((problem) -> problem.reason() == Degradation.Reason.OUTAGE)
			.map(Degradation::subject)
			.toList();
	}

	static class Readings {

		static final List<String> ROUTES = List.of("single", "batch", "named", "future");

		private final JdbcTemplate jdbc;

		private final TransactionTemplate transaction;

		Readings(JdbcTemplate jdbc, TransactionTemplate transaction) {
			this.jdbc = jdbc;
			this.transaction = transaction;
		}

		@MqttRoute(id = "single", topic = "readings")
		void single(String value) {
			insert("single", List.of(value));
		}

		@MqttRoute(id = "batch", topic = "readings", batchSize = "20")
		void batch(List<String> values) {
			insert("batch", values);
		}

		@MqttRoute(id = "named", topic = "readings", batchSize = "20")
		void named(List<String> values) {
			for (int i = 0; i < values.size(); i++) {
				try {
					insert("named", List.of(values.get(i)));
				}
				catch (RuntimeException ex) {
					throw new MqttBatchException(i, ex);
				}
			}
		}

		@MqttRoute(id = "future", topic = "readings")
		CompletableFuture<Void> future(String value) {
			return CompletableFuture.runAsync(() -> insert("future", List.of(value)), Runnable::run);
		}

		private void insert(String route, List<String> values) {
			this.transaction.executeWithoutResult((status) -> values.forEach(
					(value) -> this.jdbc.update("insert into reading (route, value) values (?, ?)", route, value)));
		}

	}

}
