package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

import org.jspecify.annotations.Nullable;

/**
 * Messages that a route could not handle and will get again later. Each has a due time.
 * Taking a message moves that time, so that no other instance gets it meanwhile, and so
 * that it becomes due again if the one that took it dies.
 * <p>
 * Does not block and does not throw; futures complete on a thread that must not be
 * blocked. Thread-safe.
 */
public interface RetryStore {

	/** {@link #take} ends with the message that reaches this many bytes in total. */
	int PAGE_BYTES = 4 << 20;

	/**
	 * Adds a message. Adding the same one again is harmless.
	 * @param message the message and how it failed
	 * @param due when to handle it again
	 * @return completes when it is durable; fails like {@link DeadLetterStore#write}, but
	 * never asks for a smaller message
	 */
	CompletableFuture<Void> add(DeadLetter message, Instant due);

	/**
	 * Takes messages that are due, the longest waiting first.
	 * @param now the time
	 * @param until when they are due again, unless they are updated or removed before
	 * @param latest the latest time that a message can have been given: one that is due
	 * after it was stored while the clock was wrong, and is due now
	 * @param limit how many at most
	 * @param room asked with the size of each message before it is taken. The first
	 * refusal ends the taking
	 * @return the messages, none of them taken by another instance
	 */
	CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit, LongPredicate room);

	/** Takes messages of any size. */
	default CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit) {
		return take(now, until, latest, limit, (bytes) -> true);
	}

	/**
	 * Sets when taken messages are due, without counting another retry. Leaves out
	 * messages that another instance has taken since.
	 * @param messages the messages as they were taken
	 * @param due when they are due
	 * @return completes when that is durable
	 */
	CompletableFuture<Void> keep(Collection<StoredRetry> messages, Instant due);

	/**
	 * Records that a message has failed again. Does nothing if another instance has taken
	 * or removed it since.
	 * @param message the message as it was taken
	 * @param failed the same with its latest failure
	 * @param due when to handle it again
	 * @return completes when that is durable
	 */
	CompletableFuture<Void> failed(StoredRetry message, DeadLetter failed, Instant due);

	/**
	 * Removes a message: it was handled, or is kept elsewhere.
	 * @param id its identifier
	 * @return completes when it is gone
	 */
	CompletableFuture<Void> remove(String id);

	/**
	 * Finds when the oldest message was received, whether it is taken or not.
	 * @return that time, or nothing if the store is empty
	 */
	CompletableFuture<Optional<Instant>> oldestArrival();

	/**
	 * Whether other processes use it too, and may leave messages behind to be taken over.
	 * @return whether it is shared
	 */
	boolean isShared();

	/** Its session has left. The messages stay. */
	default void close() {
	}

	/**
	 * The taken messages, and what is in the store.
	 *
	 * @param messages the taken messages
	 * @param records how many messages there are, including the taken ones
	 * @param nextDue when the next message that was not taken is due, or {@code null}
	 */
	record Taken(List<StoredRetry> messages, long records, @Nullable Instant nextDue) {
	}

}
