package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A part of one route's backlog. A message is selected if it meets all conditions.
 *
 * @param route the id of the route, which need not be registered
 * @param topicFilter must match the message's topic; {@code null} for any topic
 * @param olderThan the message must have arrived before this time; {@code null} for any
 * time
 * @param endSequence the message's sequence number must be below this number
 * @param endQueue the number of the message's queue must be below this number. This limit
 * leaves out messages that the route takes over later. For a replay, it is the number of
 * the route's earlier replays
 * @param from for a replay, the earliest time at which the message may have arrived;
 * otherwise {@code null}
 * @param sparesHandled whether a discard with a topic filter leaves the kept messages
 */
public record BacklogSelection(String route, @Nullable TopicFilter topicFilter, @Nullable Instant olderThan,
		long endSequence, long endQueue, @Nullable Instant from, boolean sparesHandled) {

	/** Creates a selection with no limit on sequence or queue numbers. */
	public static BacklogSelection of(String route, @Nullable TopicFilter topicFilter, @Nullable Instant olderThan) {
		return new BacklogSelection(route, topicFilter, olderThan, Long.MAX_VALUE, Long.MAX_VALUE, null, false);
	}

	public BacklogSelection endingAt(long endSequence, long endQueue) {
		return new BacklogSelection(this.route, this.topicFilter, this.olderThan, endSequence, endQueue, this.from,
				this.sparesHandled);
	}

	/** The selection of a replay that begins at a time. */
	public BacklogSelection since(Instant from) {
		return new BacklogSelection(this.route, this.topicFilter, this.olderThan, this.endSequence, this.endQueue, from,
				this.sparesHandled);
	}

	/** The selection of a discard that takes only the backlog. */
	public BacklogSelection sparingHandled() {
		return new BacklogSelection(this.route, this.topicFilter, this.olderThan, this.endSequence, this.endQueue,
				this.from, true);
	}

	/**
	 * Whether a discard also removes the kept messages that it selects, for all routes.
	 */
	boolean erases() {
		return this.topicFilter != null && !this.sparesHandled;
	}

	/** Whether a discard takes messages from a queue. An erasure reaches all replays. */
	boolean discardsFrom(QueueProgress queue) {
		return includes(queue) || (erases() && queue.key.isReplay());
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
		return sequence < this.endSequence && overlaps(receivedAt, receivedAt);
	}

	/** Whether any arrival time of an inclusive range is selected. */
	boolean overlaps(long earliest, long latest) {
		// Arrival times are truncated to milliseconds, so a message may have arrived up
		// to a millisecond later. Select it only if even that time is not after
		// olderThan.
		return (this.olderThan == null || !Instant.ofEpochMilli(earliest + 1).isAfter(this.olderThan))
				&& (this.from == null || Instant.ofEpochMilli(latest + 1).isAfter(this.from));
	}

	boolean matches(byte[] value) {
		return this.topicFilter == null || this.topicFilter.matches(MessageCodec.topic(value));
	}

	boolean discards(QueueProgress queue, InboxRecord<?> record, byte[] value) {
		return discardsFrom(queue) && mayInclude(record.sequence(), record.receivedAt()) && matches(value);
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
