package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A part of one route's backlog.
 *
 * @param route the id of the route, which may be missing
 * @param topicFilter only the messages whose topic it matches
 * @param olderThan only those that were received before then
 * @param endSequence only those with a lower sequence number
 * @param endQueue only those in a queue with a lower number, which leaves out what the
 * route takes over later
 */
public record BacklogSelection(String route, @Nullable TopicFilter topicFilter, @Nullable Instant olderThan,
		long endSequence, long endQueue) {

	/** Without an end. */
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
	 * Whether it includes a record of its queues, as far as the list of a frame tells.
	 */
	boolean mayInclude(long sequence, long receivedAt) {
		// A record knows only its millisecond, so all of that must be over.
		return sequence < this.endSequence
				&& (this.olderThan == null || !Instant.ofEpochMilli(receivedAt + 1).isAfter(this.olderThan));
	}

	boolean matches(byte[] value) {
		return this.topicFilter == null || this.topicFilter.matches(MessageCodec.topic(value));
	}

	boolean includes(QueueProgress queue, InboxRecord<?> record, byte[] value) {
		return includes(queue) && mayInclude(record.sequence(), record.receivedAt()) && matches(value);
	}

	/** Whether it is known to include an entry; one that was let go has no topic. */
	boolean includes(InboxEntry entry) {
		return includes(entry.sequence, entry.topicIfHeld(), entry.receivedAt);
	}

	/** Whether it is known to include a message of its route. */
	public boolean includes(long sequence, @Nullable String topic, long receivedAt) {
		return mayInclude(sequence, receivedAt)
				&& (this.topicFilter == null || (topic != null && this.topicFilter.matches(topic)));
	}

}
