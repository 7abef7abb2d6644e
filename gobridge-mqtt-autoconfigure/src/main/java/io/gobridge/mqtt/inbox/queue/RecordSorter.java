package io.gobridge.mqtt.inbox.queue;

import java.util.Collection;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of inbox records whose queue has no reader, after the routes or
 * the session's topic filters have changed. A {@link QueueSweep} applies the sorter to
 * the stored records. Called on the thread of the inbox, possibly more than once for a
 * record.
 */
public interface RecordSorter {

	/**
	 * Whether this sorter may reassign records of a key. Only then does a sweep have to
	 * read them.
	 */
	boolean concerns(QueueKey key);

	/**
	 * Decides to which keys a record belongs. The record may be stored under several keys
	 * that all have no reader.
	 * @param waiting all keys for which the record is being sorted
	 * @return the record's new keys, an empty list to drop it, or {@code null} to leave
	 * it unchanged
	 */
	@Nullable List<QueueKey> sort(QueueKey key, MqttDelivery message, List<QueueKey> waiting);

	/** Called when a record is dropped. */
	void dropped(MqttDelivery message);

	/** Whether the route with this key existed when this sorter was created. */
	boolean knows(QueueKey route);

	/** The result of an operator's move, once a sweep with this sorter has finished. */
	default MoveResult resultOf(BacklogOrder move) {
		return MoveResult.UNDECIDED;
	}

	/**
	 * Whether this sorter leaves the decision about a key's records to the next sorter.
	 */
	default boolean defers(QueueKey key) {
		return false;
	}

	/**
	 * Whether the decision about a key's records is postponed, because a missing route
	 * may still be registered.
	 */
	default boolean awaitsRoute(QueueKey key) {
		return false;
	}

	/** The routes to which records of these keys may go, now or later. */
	Set<QueueKey> takers(Collection<QueueKey> keys);

	/** The result of an operator's request to move a backlog. */
	enum MoveResult {

		/**
		 * The sorter predates the move request, or the target route may still be
		 * registered.
		 */
		UNDECIDED,

		MOVED, TARGET_MISSING

	}

}
