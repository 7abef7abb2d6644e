package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Summarizes more dead letters than a page holds, and prints how long that takes.
 */
@Tag("slow")
class ManyDeadLettersTests {

	private static final int EMBEDDED = Integer.getInteger("letters.embedded", 1200);

	private static final int ROWS = Integer.getInteger("letters.rows", 1200);

	@Test
	void theEmbeddedStoreSummarizesMoreThanAPage(@TempDir Path directory) {
		try (EmbeddedStore embedded = new EmbeddedStore(directory)) {
			DeadLetterStore store = new EmbeddedDeadLetterStore(embedded, EMBEDDED, "gobridge.mqtt.");
			CompletableFuture
				.allOf(IntStream.range(0, EMBEDDED)
					.mapToObj((number) -> store
						.write(TestDeadLetters.of("default", "r" + number % 4, "t/" + number, 100)))
					.toArray(CompletableFuture[]::new))
				.join();
			check("embedded", store, EMBEDDED);
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aDatabaseSummarizesMoreThanAPage(DatabaseKind kind) {
		DataSource database = kind.create();
		String numbers = (kind == DatabaseKind.POSTGRESQL) ? "generate_series(1, " + ROWS + ") AS seq"
				: "JSON_TABLE(CONCAT('[', REPEAT('0,', " + (ROWS - 1)
						+ "), '0]'), '$[*]' COLUMNS (seq FOR ORDINALITY)) AS numbers";
		new JdbcTemplate(database).update("""
				INSERT INTO GOBRIDGE_DEAD_LETTER (ID, SESSION_NAME, ROUTE, TOPIC, QOS, RETAINED, ERROR_CODE,
					EXCEPTION_CLASS, ATTEMPTS, RECEIVED_AT, FAILED_AT, PAYLOAD_SIZE, PAYLOAD, PROPERTIES)
				SELECT LPAD(CONCAT(seq), 28, '0'), 'default', CONCAT('r', MOD(seq, 4)), CONCAT('t/', seq), 1, FALSE,
					'HANDLER_FAILED', 'java.lang.NullPointerException', 1, seq, seq, 100, '%s', '' FROM %s"""
			.formatted("x".repeat(100), numbers));
		if (kind == DatabaseKind.POSTGRESQL) {
			// Update the planner's statistics, as autovacuum would within a minute.
			new JdbcTemplate(database).execute("ANALYZE GOBRIDGE_DEAD_LETTER");
		}
		check(kind.platform(),
				new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, "", true), ROWS);
	}

	private static void check(String name, DeadLetterStore store, int size) {
		MqttDeadLetters letters = FixedSessions.deadLetters(List.of(store), Map.of(),
				(filter) -> TopicFilter.of(filter)::matches, Runnable::run, InstantSource.system(), System::nanoTime);
		store.recordRedrive(store.list(null, 1).get(0).id(), new FailedRedrive(Instant.EPOCH, "m", null, null, false));
		List<DeadLetterGroup> groups = timed(name + " summary", () -> letters.summary(DeadLetterQuery.ALL));
		assertThat(groups).hasSize(4).allMatch((group) -> group.count() == size / 4);
		assertThat(groups).filteredOn((group) -> group.lastRedrive() != null).hasSize(1);
		assertThat(timed(name + " count", () -> letters.count(DeadLetterQuery.ALL.withGroup(groups.get(0)))))
			.isEqualTo(size / 4);
		DeadLetterTopics devices = timed(name + " topics", () -> letters.topics(DeadLetterQuery.ALL, 100));
		assertThat(devices.topics()).hasSize(100).allMatch((topic) -> topic.count() == 1);
		assertThat(devices.others()).isEqualTo(size - 100);
		for (String topics : List.of("t/+", "+/#", "t/+/#")) {
			DeadLetterQuery query = DeadLetterQuery.of(DeadLetterFilter.ALL.withTopicFilter(topics));
			assertThat(timed(name + " summary of " + topics, () -> letters.summary(query))).isEqualTo(groups);
			assertThat(timed(name + " count of " + topics, () -> letters.count(query))).isEqualTo(size);
		}
	}

	private static <T> T timed(String what, Supplier<T> operation) {
		long start = System.nanoTime();
		T result = operation.get();
		System.out.printf("%s: %d ms%n", what, (System.nanoTime() - start) / 1_000_000);
		return result;
	}

}
