package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.deadletter.DeadLetterTopics.Count;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.task.SimpleAsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests, on every store, counting dead letters by topic, and redriving or deleting the
 * dead letters of one topic.
 */
@Tag("slow")
@Timeout(300)
class DeadLetterTopicsTests {

	/**
	 * Topics that a database might confuse, through its collation, the wildcards of LIKE,
	 * or sorting by a prefix only.
	 */
	private static final List<String> TOPICS = List.of("m/a", "m/A", "m/a ", "m/ä", "m/%", "m/_", "m/!", "m/\\", "m/'",
			"m/a/", "/m/a", "$SYS/a", "m/\uD83D\uDE00", "m/\uD83D\uDE01", "m/<b>&,?", "m/" + "x".repeat(3000) + "1",
			"m/" + "x".repeat(3000) + "2");

	private static final String NPE = NullPointerException.class.getName();

	private final List<String> redriven = new CopyOnWriteArrayList<>();

	@Test
	void theEmbeddedStoreKeepsSimilarTopicsApart(@TempDir Path directory) {
		try (EmbeddedStore embedded = new EmbeddedStore(directory)) {
			check(new EmbeddedDeadLetterStore(embedded, 1000, "gobridge.mqtt."));
		}
	}

	@ParameterizedTest
	@EnumSource
	void aDatabaseKeepsSimilarTopicsApart(DatabaseKind kind) {
		JdbcStore database = new JdbcStore(kind.create(), Runnable::run);
		DeadLetterStore other = new JdbcDeadLetterStore(database, System::nanoTime, "other", true);
		write(other, "m/a", "r", new NullPointerException());
		check(new JdbcDeadLetterStore(database, System::nanoTime, "ours", true));
		assertThat(other.count()).isOne();
	}

	private void check(DeadLetterStore store) {
		MqttDeadLetters letters = FixedSessions.deadLetters(List.of(store), Map.of("default", this::redrive),
				(filter) -> TopicFilter.of(filter)::matches, new SimpleAsyncTaskExecutor(), InstantSource.system(),
				System::nanoTime);
		DeadLetterFilter route = DeadLetterFilter.ALL.withRoute("r");
		DeadLetterQuery cause = route.withExceptionClass(NPE);
		assertThat(letters.topics(cause, 100)).isEqualTo(new DeadLetterTopics(List.of(), 0));
		List<Count> expected = new ArrayList<>();
		for (String topic : TOPICS) {
			write(store, topic, "r", new NullPointerException());
			write(store, topic, "r", new IllegalStateException());
			write(store, topic, "s", new NullPointerException());
			expected.add(new Count(topic, 1));
		}
		assertThat(letters.topics(cause, 100).topics()).containsExactlyInAnyOrderElementsOf(expected);
		assertThat(letters.topics(route.withTopicFilter("+/a/#").withExceptionClass(NPE), 100).topics())
			.containsExactly(new Count("m/a", 1), new Count("m/a/", 1));

		long stored = letters.count();
		for (String topic : TOPICS) {
			DeadLetterFilter device = route.withTopicFilter(topic);
			this.redriven.clear();
			letters.redriveMatching(device.withExceptionClass(NPE), 10_000, null).join();
			assertThat(this.redriven).containsExactly(topic);
			letters.deleteMatching(device.withExceptionClass(IllegalStateException.class.getName()), 10_000).join();
			stored -= 2;
			assertThat(letters.count()).isEqualTo(stored);
			assertThat(letters.count(DeadLetterQuery.of(device))).isZero();
		}

		write(store, "m/a ", "s", new NullPointerException());
		DeadLetterTopics largest = letters.topics(DeadLetterQuery.ALL, 1);
		assertThat(largest.topics()).containsExactly(new Count("m/a ", 2));
		assertThat(largest.others()).isEqualTo(TOPICS.size() - 1);
	}

	private CompletableFuture<Void> redrive(DeadLetter letter) {
		this.redriven.add(letter.metadata().topic());
		return CompletableFuture.completedFuture(null);
	}

	private static void write(DeadLetterStore store, String topic, String route, Exception failure) {
		store
			.write(DeadLetter.of(DeadLetterFixture.plain(topic, new byte[0]), DeadLetterCode.HANDLER_FAILED,
					DeadLetterFixture.RECEIVED)
				.route(route)
				.exception(failure)
				.build())
			.join();
	}

}
