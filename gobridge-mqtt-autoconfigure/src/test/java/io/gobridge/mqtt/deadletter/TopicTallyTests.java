package io.gobridge.mqtt.deadletter;

import java.util.stream.IntStream;

import io.gobridge.mqtt.deadletter.DeadLetterTopics.Count;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Counting more topics than fit into memory. */
class TopicTallyTests {

	@Test
	void findsTheLargestOfAMillionTopicsWithTheirExactCounts() {
		DeadLetterTopics topics = TopicTally.count((visitor) -> {
			for (int number = 0; number < 1_000_000; number++) {
				visitor.accept("meters/" + number);
				if (number % 100_000 == 0) {
					visitor.accept("z/spread");
				}
			}
			IntStream.range(0, 5).forEach((repeat) -> visitor.accept("z/late"));
		}, 100);
		assertThat(topics.topics()).hasSize(100).startsWith(new Count("z/spread", 10), new Count("z/late", 5));
		assertThat(topics.matching()).isEqualTo(1_000_015);
		assertThat(topics.others()).isEqualTo(1_000_000 - 98);
	}

	@Test
	void longTopicsShortenTheList() {
		String prefix = "x".repeat(60_000);
		DeadLetterTopics topics = TopicTally.count(
				(visitor) -> IntStream.range(0, 400).forEach((number) -> visitor.accept(prefix + number % 200)), 1000);
		assertThat(topics.topics()).hasSizeBetween(1, 20).allMatch((topic) -> topic.count() == 2);
		assertThat(topics.matching()).isEqualTo(400);
	}

}
