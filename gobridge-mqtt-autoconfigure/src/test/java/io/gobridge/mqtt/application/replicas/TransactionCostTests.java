package io.gobridge.mqtt.application.replicas;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks which round trips to PostgreSQL a handler's transaction makes, as recorded by a
 * {@link PostgreSqlTap}.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class TransactionCostTests {

	private static final String INSERT = "insert into reading values (?)";

	private static final AtomicInteger sent = new AtomicInteger();

	private static PostgreSql database;

	private static PostgreSqlTap tap;

	private static MosquittoBroker broker;

	private static TestClient device;

	private static RunningApplication application;

	private static JdbcTemplate sql;

	@BeforeAll
	static void start(@TempDir Path directory) throws SQLException {
		database = PostgreSql.start();
		sql = new JdbcTemplate(database.dataSource());
		sql.execute("create table reading (id bigint)");
		tap = new PostgreSqlTap(Metering.port(database));
		broker = MosquittoBroker.run();
		device = TestClient.connect(broker.port());
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(tap.url("postgres") + "&user=app");
		application = TestApplication
			.of(FleetReplica.Application.class, JacksonAutoConfiguration.class, Transactions.class)
			.bean(DataSource.class, pool)
			.bean(JdbcTransactionManager.class, new JdbcTransactionManager(pool))
			.bean(Routes.class, new Routes(new JdbcTemplate(pool)))
			.properties("spring.application.name=meters")
			.mqtt("keep-jvm-alive=never", "preset=resilient", "url=" + broker.url(), "client-id=meters",
					"store.path=" + directory, "jdbc.initialize-schema=always")
			.start()
			.awaitActive();
	}

	@AfterAll
	static void stop() throws Exception {
		for (AutoCloseable resource : List.of(application, device, broker, tap, database)) {
			resource.close();
		}
	}

	@ParameterizedTest
	@CsvSource({ "number, 20, key handler COMMIT", "text, 20, key handler COMMIT",
			"keyed-declared, 20, key handler COMMIT", "batch, 20, handler COMMIT",
			"keyed-batch, 20, key handler COMMIT", "shared, 1, handler COMMIT", "keyed-shared, 1, key handler COMMIT" })
	void theCheckBeforeACommitCostsNoRequest(String topic, int messages, String requests) {
		tap.recordWhile(() -> true);

		send(topic, messages);

		assertThat(transactions()).containsOnly(requests);
	}

	/**
	 * Returns the round trips of each recorded transaction, such as "key handler COMMIT".
	 */
	private static String[] transactions() {
		return tap.requests()
			.stream()
			.map((request) -> String.join("", request))
			// Ignores the pool's own requests: it opens connections, and tests idle
			// connections with an empty statement.
			.filter((request) -> !request.isEmpty() && !request.equals(PostgreSqlTap.LOGIN)
					&& !request.startsWith("SET application_name"))
			.map((request) -> request.contains("INSERT INTO GOBRIDGE_MESSAGE_KEY") ? "key" : request)
			.map((request) -> request.contains("insert into reading") ? "handler" : request)
			.collect(Collectors.joining(" "))
			.split("(?<=COMMIT) ");
	}

	private static void send(String topic, int count) {
		IntStream.range(0, count)
			.map((each) -> sent.incrementAndGet())
			.mapToObj((id) -> device.publishAsync(topic, 1,
					"{\"id\":%d,\"name\":\"m-%<d\"}".formatted(id).getBytes(StandardCharsets.UTF_8), (properties) -> {
					}))
			.toList()
			.forEach(CompletableFuture::join);
		await("the rows").until(() -> sql.queryForObject("select count(*) from reading", Integer.class) == sent.get());
	}

	record Reading(long id, String name) {
	}

	@EnableTransactionManagement
	static class Transactions {

	}

	static class Routes {

		private final JdbcTemplate jdbc;

		Routes(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "number", topic = "number", deduplicateBy = "payload.id")
		@MqttRoute(id = "text", topic = "text", deduplicateBy = "payload.name")
		@MqttRoute(id = "shared", topic = "shared", transactionSize = "10")
		@MqttRoute(id = "keyed-shared", topic = "keyed-shared", transactionSize = "10", deduplicateBy = "payload.id")
		void store(Reading reading) {
			this.jdbc.update(INSERT, reading.id());
		}

		@MqttRoute(id = "keyed-declared", topic = "keyed-declared", deduplicateBy = "payload.id")
		@Transactional
		void storeInTransaction(Reading reading) {
			store(reading);
		}

		@MqttRoute(id = "batch", topic = "batch", batchSize = "10")
		@MqttRoute(id = "keyed-batch", topic = "keyed-batch", batchSize = "10", deduplicateBy = "payload.id")
		@Transactional
		void storeAll(List<Reading> readings) {
			this.jdbc.batchUpdate(INSERT, readings.stream().map((reading) -> new Object[] { reading.id() }).toList());
		}

	}

}
