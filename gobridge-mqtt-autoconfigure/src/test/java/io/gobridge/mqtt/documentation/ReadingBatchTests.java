package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The samples of the documentation about batches and about acknowledging by hand.
 */
@Tag("slow")
class ReadingBatchTests {

	private static final Logger logger = LoggerFactory.getLogger(ReadingBatchTests.class);

	/** More of them, {@code -Dbatch.readings=100000}, show how fast it is. */
	private static final int READINGS = Integer.getInteger("batch.readings", 1000);

	@ParameterizedTest
	@CsvSource({ "ReadingBatch, shared-transactions", "ReadingForwarder, async-handlers" })
	void theDocumentationHasThem(String sample, String page) throws IOException {
		String source = Files.readString(Path.of("src/test/java/io/gobridge/mqtt/documentation/" + sample + ".java"));
		assertThat(Files.readString(Path.of("../docs/" + page + ".md")))
			.contains(source.substring(source.indexOf("@Component")).replace("\t", "    "));
	}

	@Test
	@Timeout(600)
	@EnabledIfMosquitto
	@EnabledIfPostgreSql
	void storesAllButTheOneReadingThatTheTableRefuses() throws SQLException {
		try (PostgreSql database = PostgreSql.shared();
				MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start()) {
			for (Class<?> handler : List.of(ReadingBatch.class, SingleReading.class)) {
				// As from a pool: not opened anew for each call.
				SingleConnectionDataSource connection = new SingleConnectionDataSource(
						database.dataSource().getConnection(), true);
				JdbcTemplate jdbc = new JdbcTemplate(connection);
				jdbc.execute("drop table if exists reading");
				jdbc.execute("create table reading (site text, number bigint, celsius double precision "
						+ "check (celsius > -273.15), primary key (site, number))");
				store(broker, connection, handler);
				connection.destroy();
			}
		}
	}

	private void store(MosquittoBroker broker, DataSource dataSource, Class<?> handler) {
		JdbcTemplate jdbc = new JdbcTemplate(dataSource);
		TestApplication.runner(JacksonAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.dead-letter.store=none",
					"gobridge.mqtt.client-id=" + handler.getSimpleName(), "gobridge.mqtt.route.retry.max-retries=0")
			.withBean(DataSource.class, () -> dataSource)
			.withBean(JdbcTemplate.class, () -> jdbc)
			.withBean(handler)
			.withUserConfiguration(Transactions.class)
			.run((context) -> {
				MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
				awaitActive(context);
				routes.pause("readings");
				publish(broker);
				long begun = System.nanoTime();
				routes.resume("readings");
				await().atMost(Duration.ofMinutes(5)).until(() -> {
					MqttRouteSnapshot route = routes.routes().get(0);
					return route.handled() + route.failed() == READINGS;
				});
				logger.info("{}: {} rows a second", handler.getSimpleName(),
						READINGS * 1_000_000_000L / (System.nanoTime() - begun));
				assertThat(routes.routes().get(0).failed()).isOne();
				assertThat(jdbc.queryForObject("select count(*) from reading", Integer.class)).isEqualTo(READINGS - 1);
			});
	}

	private static void publish(MosquittoBroker broker) {
		try (TestClient peer = TestClient.connect(broker.port())) {
			CompletableFuture<?>[] published = new CompletableFuture<?>[READINGS];
			for (int i = 0; i < READINGS; i++) {
				String reading = "{\"number\": " + i + ", \"celsius\": " + ((i == READINGS / 2) ? -300 : 20) + "}";
				published[i] = peer.publishAsync("sensors/s" + (i % 10) + "/temperature", 1,
						reading.getBytes(StandardCharsets.UTF_8), (publish) -> {
						});
			}
			CompletableFuture.allOf(published).join();
		}
	}

	@EnableTransactionManagement(proxyTargetClass = true)
	static class Transactions {

		@Bean
		DataSourceTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

	}

	static class SingleReading {

		private final JdbcTemplate jdbc;

		SingleReading(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "readings", topic = "sensors/{site}/temperature")
		void store(@TopicVariable String site, ReadingBatch.Reading reading) {
			this.jdbc.update("insert into reading (site, number, celsius) values (?, ?, ?) on conflict do nothing",
					site, reading.number(), reading.celsius());
		}

	}

}
