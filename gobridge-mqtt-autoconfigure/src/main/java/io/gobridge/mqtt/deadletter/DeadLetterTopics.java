package io.gobridge.mqtt.deadletter;

import java.util.List;

/**
 * The topics with the most dead letters, among those that a query selects.
 *
 * @param topics the topics with their counts, highest count first
 * @param matching how many dead letters the query selects, on any topic
 */
public record DeadLetterTopics(List<Count> topics, long matching) {

	/**
	 * Takes an unmodifiable copy of the topics.
	 */
	public DeadLetterTopics {
		topics = List.copyOf(topics);
	}

	/**
	 * Counts the selected dead letters whose topics are not listed.
	 * @return their number
	 */
	public long others() {
		return this.matching - this.topics.stream().mapToLong(Count::count).sum();
	}

	/**
	 * The selected dead letters of one topic.
	 *
	 * @param topic the topic name
	 * @param count how many there are
	 */
	public record Count(String topic, long count) {
	}

}
