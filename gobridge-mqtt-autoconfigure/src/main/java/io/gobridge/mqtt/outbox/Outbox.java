package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.publish.MqttPublishException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the durable messages of one session until they are done. Instances of an
 * application may share it: all of them store, and the one that holds it sends.
 * <p>
 * Thread-safe. Only {@link #store} and {@link #open()} block, and futures complete on
 * threads that must not be blocked. Failures are
 * {@link io.gobridge.mqtt.store.StoreException}s unless stated otherwise, and show
 * neither topic nor payload. The outbox recovers once their cause is gone.
 */
public interface Outbox {

	/** A {@link #read} ends with the message that brings it to this many bytes. */
	int PAGE_BYTES = 4 << 20;

	/**
	 * Whether {@link #store} waits for the store on the calling thread.
	 * @return whether it does
	 */
	boolean storesOnCaller();

	/**
	 * Whether other instances may store and send too, so that this one does not see
	 * everything.
	 * @return whether it may be shared
	 */
	boolean isShared();

	/**
	 * How long a {@link #hold()} lasts, counted from the call.
	 * @return the time, or {@code null} if it lasts until {@link #release()} or a failure
	 */
	@Nullable Duration lease();

	/**
	 * Checks it before the first use, if that is possible during startup.
	 * @throws io.gobridge.mqtt.store.StoreException if it cannot be used
	 */
	void open();

	/** Its session has left. The messages stay. */
	default void close() {
	}

	/**
	 * Stores a message, in the transaction of the calling thread if there is one and the
	 * store takes part in it. Throws nothing. If it fails, such a transaction is not
	 * committed.
	 * @param record the message
	 * @return completes when it is durable; may also fail with
	 * {@link OutboxFullException} or {@link OutboxRolledBackException}
	 */
	CompletableFuture<Void> store(OutboxRecord record);

	/**
	 * Like {@link #store(OutboxRecord)}, for an outbox that {@link #storesOnCaller()}.
	 * @param maxWait how long the caller waits for the outbox to pass from another broker
	 * to its own
	 */
	default CompletableFuture<Void> store(OutboxRecord record, Duration maxWait) {
		return store(record);
	}

	/**
	 * Called when a message was not stored at all: if the calling thread has a
	 * transaction that would have included it, that must not be committed.
	 * @param failure why
	 */
	default void refused(RuntimeException failure) {
	}

	/**
	 * Acquires the outbox, or keeps it for another {@link #lease()}.
	 * @return whether this instance holds it
	 */
	CompletableFuture<Boolean> hold();

	/**
	 * The same for the instance that holds it, which can wait some seconds for the
	 * answer.
	 * @return whether this instance holds it
	 */
	default CompletableFuture<Boolean> renew() {
		return hold();
	}

	/**
	 * Lets other instances hold it at once. Does nothing if it is not held.
	 * @return completes when it is released
	 */
	CompletableFuture<Void> release();

	/**
	 * Reads messages in sending order, up to {@link #PAGE_BYTES}. Only for the holder,
	 * one read at a time.
	 * @param except keys of messages to leave out
	 * @param limit how many at most
	 * @return the messages
	 */
	CompletableFuture<List<Entry>> read(Set<String> except, int limit);

	/**
	 * Reads the given messages in the given order, up to {@link #PAGE_BYTES}. Missing
	 * ones are left out. Only for the holder.
	 * @param keys their keys
	 * @return the messages
	 */
	CompletableFuture<List<Entry>> read(List<String> keys);

	/**
	 * Lists all messages, newest first. In that direction, a scan that sees a message
	 * also sees the older ones that were committed before or with it. Only for the
	 * holder.
	 * @param visitor gets each message, on a thread that must not be blocked
	 * @return completes after the oldest message
	 */
	CompletableFuture<Void> scan(Consumer<Listed> visitor);

	/**
	 * Removes messages. Missing ones are ignored.
	 * @param keys their keys
	 * @return completes when they are gone
	 */
	CompletableFuture<Void> remove(Collection<String> keys);

	/**
	 * Removes messages that the broker has confirmed, so that the instances that
	 * published them learn of that.
	 * @param keys their keys
	 * @return completes when they are gone
	 */
	default CompletableFuture<Void> confirm(Collection<String> keys) {
		return remove(keys);
	}

	/**
	 * Removes a message that failed, so that the instance that published it learns about
	 * the failure.
	 * @param entry the message
	 * @param failure why it was given up
	 * @return completes when it is gone
	 */
	default CompletableFuture<Void> fail(Entry entry, MqttPublishException failure) {
		return remove(List.of(entry.key()));
	}

	/**
	 * Asks what other instances have done with messages of this one.
	 * @param ids the identifiers of stored messages
	 * @return those that are done: with an empty string if the broker has confirmed them,
	 * and otherwise with a {@link StoredFailure}
	 */
	default CompletableFuture<Map<String, String>> outcomes(Collection<String> ids) {
		return CompletableFuture.completedFuture(Map.of());
	}

	/**
	 * Counts the messages.
	 * @return how much there is
	 */
	CompletableFuture<Size> size();

	/**
	 * The same for a caller that asks every second, and takes a count that is as old.
	 * @return how much there was
	 */
	default CompletableFuture<Size> recentSize() {
		return size();
	}

	/**
	 * Whether a {@link #read} may find what other instances have stored.
	 * @return {@code false} if that can wait for the next {@link #recentSize()}
	 */
	default boolean isWorthReading() {
		return isShared();
	}

	/**
	 * A message and its key.
	 *
	 * @param key names it in this store, and never another message
	 * @param record the message
	 * @param bytes its stored size
	 */
	record Entry(String key, OutboxRecord record, int bytes) {

		String topic() {
			return this.record.publish().topic();
		}

	}

	/**
	 * A message without its content.
	 *
	 * @param key the key of its {@link Entry}
	 * @param topic its topic name
	 */
	record Listed(String key, String topic) {
	}

	/**
	 * How much there is.
	 *
	 * @param records the number of messages
	 * @param oldest when the oldest one was stored, or {@code null} if there is none
	 */
	record Size(long records, @Nullable Instant oldest) {

		/** Nothing. */
		static final Size EMPTY = new Size(0, null);

	}

}
