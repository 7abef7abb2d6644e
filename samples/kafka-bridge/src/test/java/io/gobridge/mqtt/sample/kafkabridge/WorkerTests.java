package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.sample.kafkabridge.demo.EmbeddedKafka;
import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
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
 * What a worker makes of good and bad payloads, on PostgreSQL. A bridge in the same
 * context creates the topics and fills them.
 */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "gobridge.mqtt.enabled=true", "spring.autoconfigure.exclude=", "spring.sql.init.mode=always" })
@ActiveProfiles({ "bridge", "worker" })
@EmbeddedMqttBroker
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@EnabledIf(value = "hasPostgreSql", disabledReason = "Debian's postgresql is not installed")
@Tag("slow")
class WorkerTests {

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
		// Spring Kafka's default gives up after ten attempts.
		await().atMost(Child.PATIENCE).until(() -> StringUtils.countOccurrencesOf(output.getAll(), " waits: ") > 11);
		this.jdbc.execute("alter table away rename to reading");
		assertThat(awaitRow("sensors/waiting", 2)).containsExactly(1L, 2L);
		assertThat(deadLetters("sensors/waiting")).isEmpty();
	}

	private static String reading(int number) {
		return "{\"number\": " + number + ", \"celsius\": 21.5}";
	}

	/**
	 * Returns the device's numbers in the order of their rows, once they have this one.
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

	}

}
