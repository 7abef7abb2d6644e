package io.gobridge.mqtt.sample.kafkabridge.worker;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests how a worker treats one batch, without Kafka and on H2, as in the demo. */
class WorkerBatchTests {

	static {
		// H2 reads this property once per JVM, and the demo's test, which needs it, may
		// run later in this JVM.
		System.setProperty("h2.bindAddress", "127.0.0.1");
	}

	private final SingleConnectionDataSource database = new SingleConnectionDataSource("jdbc:h2:mem:;MODE=PostgreSQL",
			true);

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final List<ConsumerRecord<?, ?>> deadLetters = new ArrayList<>();

	private final Worker worker = new Worker(new ReadingTable(this.jdbc, JsonMapper.shared(), "worker-1"),
			new DeadLetterList(), Duration.ZERO);

	@BeforeEach
	void createTable() {
		new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(this.database);
	}

	@AfterEach
	void closeDatabase() {
		this.database.destroy();
	}

	@Test
	void aCopyAddsNoRowAndOnlyBadReadingsBecomeDeadLetters() throws InterruptedException {
		ConsumerRecord<String, byte[]> unreadable = reading(3, "warm");
		ConsumerRecord<String, byte[]> impossible = reading(4, "-300");
		this.worker.store(List.of(reading(5, "21"), unreadable, reading(5, "21"), impossible, reading(2, "21")));
		assertThat(numbers()).containsExactly(5L, 2L);
		assertThat(this.deadLetters).containsExactly(unreadable, impossible);
	}

	@Test
	void aReadingWhoseGeneratedIdIsTakenIsNeitherACopyNorADeadLetter() throws InterruptedException {
		this.worker.store(List.of(reading(1, "21"), reading(2, "21")));
		this.jdbc.execute("alter table reading alter column id restart with 1");
		List<ConsumerRecord<String, byte[]>> batch = List.of(reading(3, "21"));
		assertThatExceptionOfType(BatchListenerFailedException.class).isThrownBy(() -> this.worker.store(batch));
		this.jdbc.execute("alter table reading alter column id restart with 3");
		this.worker.store(batch);
		assertThat(numbers()).containsExactly(1L, 2L, 3L);
		assertThat(this.deadLetters).isEmpty();
	}

	private List<Long> numbers() {
		return this.jdbc.queryForList("select number from reading order by id", Long.class);
	}

	private static ConsumerRecord<String, byte[]> reading(int number, String celsius) {
		String json = "{\"number\": " + number + ", \"celsius\": " + celsius + "}";
		return new ConsumerRecord<>("readings", 0, number, "sensors/barn", json.getBytes(StandardCharsets.UTF_8));
	}

	private final class DeadLetterList extends DeadLetterPublishingRecoverer {

		DeadLetterList() {
			super((record) -> null, false, (record, failure) -> null);
		}

		@Override
		public void accept(ConsumerRecord<?, ?> record, Exception failure) {
			WorkerBatchTests.this.deadLetters.add(record);
		}

	}

}
