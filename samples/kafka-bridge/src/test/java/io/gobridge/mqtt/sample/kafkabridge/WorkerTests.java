package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.sample.kafkabridge.demo.EmbeddedKafka;
import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.kafka.autoconfigure.DefaultKafkaConsumerFactoryCustomizer;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests how a worker treats good and bad payloads, on PostgreSQL. A bridge in the same
 * context creates the topics and fills them. The connection pool has a short timeout, so
 * that a refused login shows within seconds.
 */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "gobridge.mqtt.enabled=true", "spring.autoconfigure.exclude=", "spring.sql.init.mode=always",
				"spring.datasource.hikari.connection-timeout=5000" })
@ActiveProfiles({ "bridge", "worker" })
@EmbeddedMqttBroker
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@EnabledIf(value = "hasPostgreSql", disabledReason = "Debian's postgresql is not installed")
@Tag("slow")
class WorkerTests {

	/** Makes the next poll fail as it does when Kafka refuses the worker's login. */
	private static final AtomicBoolean refuseLogin = new AtomicBoolean();

	private static PostgreSqlServer postgres;

	private final MqttTestBroker broker;

	private final JdbcTemplate jdbc;

	private final String servers;

	WorkerTests(@Autowired MqttTestBroker broker, @Autowired JdbcTemplate jdbc, @Autowired EmbeddedKafka kafka) {
		this.broker = broker;
		this.jdbc = jdbc;
		this.servers = kafka.getBootstrapServers().get(0);
		broker.awaitSubscriber("sensors/any");
	}

	static boolean hasPostgreSql() {
		return PostgreSqlServer.programs().isPresent();
	}

	@DynamicPropertySource
	static void database(DynamicPropertyRegistry properties) throws IOException {
		postgres = new PostgreSqlServer();
		String url = postgres.createDatabase("workers");
		properties.add("spring.datasource.url", () -> url);
	}

	@AfterAll
	static void stopDatabase() throws IOException {
		postgres.close();
	}

	@Test
	void aCopyIsDroppedButALowerNumberIsNot() {
		Stream.of(5, 6, 5, 6, 2, 7).forEach((number) -> this.broker.publish("sensors/repeated", reading(number)));
		assertThat(awaitRow("sensors/repeated", 7)).containsExactly(5L, 6L, 2L, 7L);
	}

	@Test
	void whatCannotBeStoredGoesToTheDeadLetterTopicAndTheRestContinues(CapturedOutput output) {
		List<String> bad = List.of("secret", "", "null", "[]", "{\"number\": 5, \"celsius\": \"NaN\"}",
				"{\"celsius\": 1}", "{\"number\": 2}", "{\"number\": null, \"celsius\": 1}",
				"{\"number\": 1.5, \"celsius\": 1}", "{\"number\": 99999999999999999999, \"celsius\": 1}",
				"{\"number\": 3, \"celsius\": -300.125}", "x".repeat(256 * 1024));
		this.broker.publish("sensors/broken", reading(1));
		bad.forEach((payload) -> this.broker.publish("sensors/broken", payload));
		this.broker.publish("sensors/broken", reading(4));
		assertThat(awaitRow("sensors/broken", 4)).containsExactly(1L, 4L);
		List<ConsumerRecord<String, byte[]>> letters = deadLetters("sensors/broken");
		assertThat(letters).extracting((letter) -> new String(letter.value(), StandardCharsets.UTF_8)).isEqualTo(bad);
		assertThat(letters).allSatisfy(
				(letter) -> assertThat(letter.headers().lastHeader(KafkaHeaders.DLT_EXCEPTION_MESSAGE)).isNotNull());
		assertThat(output.getAll()).contains("is a dead letter").doesNotContain("secret", "-300.125");
	}

	@Test
	void aRecordWaitsWhileTheTableIsMissing(CapturedOutput output) {
		this.jdbc.execute("alter table reading rename to away");
		Stream.of(1, 2).forEach((number) -> this.broker.publish("sensors/waiting", reading(number)));
		// Waits for more than the ten attempts after which Spring Kafka's default would
		// skip the record.
		await().atMost(Child.PATIENCE).until(() -> StringUtils.countOccurrencesOf(output.getAll(), " waits: ") > 11);
		this.jdbc.execute("alter table away rename to reading");
		assertThat(awaitRow("sensors/waiting", 2)).containsExactly(1L, 2L);
		assertThat(deadLetters("sensors/waiting")).isEmpty();
	}

	@Test
	void aRecordWaitsWhileItsGeneratedIdIsTaken(CapturedOutput output) {
		// Occupies the next generated ids, as happens after logical replication, which
		// copies rows but not sequences.
		this.jdbc
			.execute("insert into reading overriding system value select last_value + n, 'sensors/copied', n, 0, '' "
					+ "from reading_id_seq, generate_series(0, 10000) as n on conflict (id) do nothing");
		try {
			Stream.of(1, 2).forEach((number) -> this.broker.publish("sensors/moved", reading(number)));
			await().atMost(Child.PATIENCE).until(() -> output.getAll().contains("reading_pkey"));
		}
		finally {
			this.jdbc.execute("select setval('reading_id_seq', max(id)) from reading");
		}
		assertThat(awaitRow("sensors/moved", 2)).containsExactly(1L, 2L);
		assertThat(deadLetters("sensors/moved")).isEmpty();
	}

	@Test
	void aWorkerContinuesAfterTheDatabaseHasRefusedItsLogin(@Autowired HikariDataSource pool, CapturedOutput output)
			throws SQLException {
		try (Connection connection = DriverManager.getConnection(pool.getJdbcUrl());
				Statement admin = connection.createStatement()) {
			admin.execute("alter role admin nologin");
			pool.getHikariPoolMXBean().softEvictConnections();
			this.broker.publish("sensors/database-login", reading(1));
			await().atMost(Child.PATIENCE)
				.untilAsserted(() -> assertThat(output).containsPattern("waits: .*not permitted to log in"));
			admin.execute("alter role admin login");
		}
		await().atMost(Child.PATIENCE).ignoreExceptions().untilAsserted(() -> this.jdbc.execute("select 1"));
		assertThat(awaitRow("sensors/database-login", 1)).containsExactly(1L);
	}

	@Test
	void aWorkerContinuesAfterKafkaHasRefusedItsLogin() {
		refuseLogin.set(true);
		await().atMost(Child.PATIENCE).untilFalse(refuseLogin);
		this.broker.publish("sensors/kafka-login", reading(1));
		assertThat(awaitRow("sensors/kafka-login", 1)).containsExactly(1L);
	}

	private static String reading(int number) {
		return "{\"number\": " + number + ", \"celsius\": 21.5}";
	}

	/**
	 * Waits until the device's reading with this number is stored, and returns all its
	 * numbers in the order of their rows.
	 */
	private List<Long> awaitRow(String device, long number) {
		return await().atMost(Child.PATIENCE)
			.until(() -> this.jdbc.queryForList("select number from reading where device = ? order by id", Long.class,
					device), (numbers) -> numbers.contains(number));
	}

	private List<ConsumerRecord<String, byte[]>> deadLetters(String device) {
		try (KafkaRecords records = new KafkaRecords(this.servers, "readings-dlt")) {
			return records.of(device);
		}
	}

	@TestConfiguration(proxyBeanMethods = false)
	static class Kafka {

		@Bean
		EmbeddedKafka kafka() throws IOException {
			return new EmbeddedKafka();
		}

		@Bean
		DefaultKafkaConsumerFactoryCustomizer refusableLogins() {
			return (factory) -> factory.addPostProcessor(Kafka::refusable);
		}

		@SuppressWarnings("unchecked")
		private static <T> T refusable(T consumer) {
			ProxyFactory proxy = new ProxyFactory(consumer);
			proxy.addAdvice((MethodInterceptor) (call) -> {
				if (call.getMethod().getName().equals("poll") && refuseLogin.getAndSet(false)) {
					throw new SaslAuthenticationException("Authentication failed");
				}
				return call.proceed();
			});
			return (T) proxy.getProxy();
		}

	}

}
