package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A part of one route's backlog.
 *
 * @param route the id of the route, which need not be registered
 * @param topicFilter only the messages whose topic it matches
 * @param olderThan only the messages that were received before this time
 * @param endSequence only the messages with a lower sequence number
 * @param endQueue only the messages in a queue with a lower number, which leaves out
 * messages that the route takes over later
 */
public record BacklogSelection(String route, @Nullable TopicFilter topicFilter, @Nullable Instant olderThan,
		long endSequence, long endQueue) {

	/** Creates a selection with no limit on sequence or queue numbers. */
	public static BacklogSelection of(String route, @Nullable TopicFilter topicFilter, @Nullable Instant olderThan) {
		return new BacklogSelection(route, topicFilter, olderThan, Long.MAX_VALUE, Long.MAX_VALUE);
	}

	public BacklogSelection endingAt(long endSequence, long endQueue) {
		return new BacklogSelection(this.route, this.topicFilter, this.olderThan, endSequence, endQueue);
	}

	boolean includes(QueueProgress queue) {
		return queue.key.kind() == QueueKey.Kind.ROUTE && queue.key.route().equals(this.route)
				&& queue.number < this.endQueue;
	}

	/**
	 * Whether a record's sequence number and arrival time are selected. The topic is not
	 * checked.
	 */
	boolean mayInclude(long sequence, long receivedAt) {
		// Arrival times are truncated to milliseconds, so the whole millisecond must
		// precede the limit.
		return sequence < this.endSequence
				&& (this.olderThan == null || !Instant.ofEpochMilli(receivedAt + 1).isAfter(this.olderThan));
	}

	boolean matches(byte[] value) {
		return this.topicFilter == null || this.topicFilter.matches(MessageCodec.topic(value));
	}

	boolean includes(QueueProgress queue, InboxRecord<?> record, byte[] value) {
		return includes(queue) && mayInclude(record.sequence(), record.receivedAt()) && matches(value);
	}

	/**
	 * Whether an entry is known to be selected. If its message was dropped from memory,
	 * the topic is unknown and matches no topic filter.
	 */
	boolean includes(InboxEntry entry) {
		return includes(entry.sequence, entry.topicIfHeld(), entry.receivedAt);
	}

	/**
	 * Whether a message of the route is known to be selected. An unknown topic matches no
	 * topic filter.
	 */
	public boolean includes(long sequence, @Nullable String topic, long receivedAt) {
		return mayInclude(sequence, receivedAt)
				&& (this.topicFilter == null || (topic != null && this.topicFilter.matches(topic)));
	}

}
