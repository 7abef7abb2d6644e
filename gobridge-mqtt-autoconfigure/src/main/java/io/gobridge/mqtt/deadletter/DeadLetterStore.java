package io.gobridge.mqtt.deadletter;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Where dead letters are kept. A message may be acknowledged only after its
 * {@link #write} has completed normally. Thread-safe. A store that fails recovers without
 * a restart once the cause is gone.
 * <p>
 * A message may be stored more than once under different identifiers, if the
 * acknowledgement did not reach the broker and the message was redelivered.
 * <p>
 * A bean of this type replaces the embedded store and the database: for the session named
 * by its qualifier, or without one for every session that has no bean of its own. Its
 * {@link #write} and {@link #probe} are called concurrently on threads that may block,
 * and may throw. The application context closes it after the last write.
 */
public interface DeadLetterStore {

	/**
	 * Writes a record. Does not block, and does not throw. Writing the same record again
	 * replaces it.
	 * @param deadLetter the record
	 * @return completes when the record is durable, on a thread that must not be blocked;
	 * fails, usually with a {@link io.gobridge.mqtt.store.StoreException}, if it may not
	 * be durable, for example because the store is full. The write is retried after any
	 * failure, except for two kinds that are permanent: after
	 * {@link io.gobridge.mqtt.store.StoreException.Kind#TOO_LARGE} less of the record is
	 * written, and {@link io.gobridge.mqtt.store.StoreException.Kind#REFUSED} is final
	 */
	CompletableFuture<Void> write(DeadLetter deadLetter);

	/**
	 * Checks whether the store works, as far as that is possible without writing a
	 * record. Called now and then after a write has failed. Does not block, and does not
	 * throw.
	 * @return completes when it works, on a thread that must not be blocked; fails if it
	 * does not, or if only a write can tell, which is the default
	 */
	default CompletableFuture<Void> probe() {
		return CompletableFuture.failedFuture(new UnsupportedOperationException("Only a write can tell"));
	}

	/**
	 * Lists records without their messages, oldest failure first. May block.
	 * @param after the identifier of the last one on the previous page, or {@code null}
	 * for the first page
	 * @param limit how many at most
	 * @return the page; a page that is not full is the last one
	 */
	List<DeadLetterMetadata> list(@Nullable String after, int limit);

	/**
	 * Lists records like {@link #list(String, int)}, but may leave out those that the
	 * filter does not match. Callers still have to check each one. May block.
	 * @param filter selects the dead letters
	 * @param after the identifier of the last one on the previous page, or {@code null}
	 * for the first page
	 * @param limit how many at most
	 * @return the page; a page that is not full is the last one
	 */
	default List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
		return list(after, limit);
	}

	/**
	 * Reads one record. May block.
	 * @param id its identifier
	 * @return the record, or empty if there is none
	 */
	Optional<DeadLetter> find(String id);

	/**
	 * Reads several records. May block.
	 * @param ids their identifiers, from 1 to 100
	 * @return those that exist, in any order
	 */
	default List<DeadLetter> findAll(Collection<String> ids) {
		return ids.stream().flatMap((id) -> find(id).stream()).toList();
	}

	/**
	 * Deletes one record. May block.
	 * @param id its identifier
	 * @return whether it was there
	 */
	boolean delete(String id);

	/**
	 * Notes a failed redrive on a record, in place of an earlier one. Must not change its
	 * other fields, or create a record that was deleted. By default nothing is noted. May
	 * block.
	 * @param id the identifier of the record
	 * @param redrive when and why it failed
	 */
	default void recordRedrive(String id, FailedRedrive redrive) {
	}

	/**
	 * Reads what {@link #recordRedrive} has noted. May block.
	 * @param ids the identifiers of records, up to 500
	 * @return the last failed redrive of those that have one, by identifier
	 */
	default Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		return Map.of();
	}

	/**
	 * How many records the store can hold. Does not block.
	 * @return the number, or {@code null} if there is no limit, which is the default
	 */
	default @Nullable Integer capacity() {
		return null;
	}

	/**
	 * Deletes several records. May block.
	 * @param ids their identifiers, up to 500
	 * @return how many of them were there
	 */
	default int delete(Collection<String> ids) {
		return (int) ids.stream().filter(this::delete).count();
	}

	/**
	 * Keeps other instances that share the store from starting a run while this one has
	 * one. Called before a run and every few seconds during it, by one thread at a time.
	 * May block.
	 * @return whether this instance may run; always true for a store that is not shared
	 */
	default boolean hold() {
		return true;
	}

	/**
	 * Lets other instances run again, if this instance holds the store. May block.
	 */
	default void release() {
	}

	/**
	 * Counts the records. May block.
	 * @return the number of records
	 */
	long count();

}
