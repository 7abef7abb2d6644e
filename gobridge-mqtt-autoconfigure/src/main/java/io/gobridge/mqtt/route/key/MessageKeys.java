package io.gobridge.mqtt.route.key;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.util.function.ThrowingSupplier;

import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.transaction.RouteTransaction;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Stores the de-duplication keys of the messages that one handler has handled.
 * Thread-safe.
 */
public interface MessageKeys {

	/**
	 * Records keys and runs work in one transaction. Returns only if it has committed.
	 * @param <T> the type of the result
	 * @param keys at least one key, in the order of receipt. If keys are equal, only the
	 * first can be new
	 * @param redriven whether the messages are redriven dead letters. A message whose key
	 * is already stored then counts as new, unless the key was stored with the same
	 * payload
	 * @param work called at most once; any exception rolls back
	 * @return the result of the work
	 * @throws Exception if the work or the database failed
	 */
	<T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception;

	/**
	 * Runs the handler calls of several messages in one transaction, and returns only if
	 * it has committed. The keys are written after the work, so that a handler that
	 * commits prematurely does not commit the keys of unhandled messages. The transaction
	 * fails if another transaction has recorded one of the keys by then.
	 * @param <T> the type of the result
	 * @param keys at least one key, in the order of receipt. If keys are equal, only the
	 * first can be new
	 * @param work called at most once; any exception rolls back
	 * @return the result of the work
	 * @throws Exception if the work or the database failed
	 */
	default <T> T transactShared(List<Key> keys, Work<T> work) throws Exception {
		return transact(keys, false, work);
	}

	/**
	 * The de-duplication key of a message. The arrays must not be modified.
	 *
	 * @param value the SHA-256 digest of route id, topic and the expression's value
	 * @param payload the SHA-256 digest of the payload
	 * @param series the hash code of route id and topic, by which keys can be sorted
	 * @param text the expression's value as text, by which the keys of one route and
	 * topic can be sorted
	 * @param aliases other digests under which the message may have been recorded
	 * @param arrival when the message was received, in epoch milliseconds
	 * @param plain for the key of a replay, the key that the message has otherwise. It is
	 * recorded too, but never judged, so that a device's later copy is a duplicate even
	 * if the route has not handled the original
	 * @param beside whether the key is a replay's, although no replay has delivered the
	 * message. Then the plain key is judged if another message has stored it
	 */
	record Key(byte[] value, byte[] payload, int series, String text, List<Alias> aliases, long arrival,
			@Nullable Key plain, boolean beside) {

		/** The number of the stored format of a replay's keys. */
		private static final byte REPLAY_FORM = 4;

		/** One for each thread, since creating it takes as long as digesting a key. */
		private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal
			.withInitial(ThrowingSupplier.of(() -> MessageDigest.getInstance("SHA-256")));

		/** Creates the key of a message that is not being replayed. */
		public Key(byte[] value, byte[] payload, int series, String text, List<Alias> aliases, long arrival) {
			this(value, payload, series, text, aliases, arrival, null, false);
		}

		/**
		 * Returns the key that this message has in one replay. It has the same series and
		 * text, so that it is sorted next to this key.
		 * @param replay the number of the replay
		 * @param beside whether no replay has delivered the message
		 * @return a key that is unique to the replay, or this key for no replay
		 */
		public Key inReplay(long replay, boolean beside) {
			if (replay == Replayable.NO_REPLAY) {
				return this;
			}
			byte[] mark = ByteBuffer.allocate(1 + Long.BYTES).put(REPLAY_FORM).putLong(replay).array();
			List<Alias> marked = this.aliases.stream()
				.map((alias) -> new Alias(digest(mark, alias.value), alias.series, alias.text, alias.ambiguous))
				.toList();
			return new Key(digest(mark, this.value), this.payload, this.series, this.text, marked, this.arrival, this,
					beside);
		}

		/**
		 * Computes the SHA-256 digest of fields. Each field is prefixed with its length,
		 * so that "ab", "c" differs from "a", "bc". This is a stored format: after a
		 * change, no existing key would be found.
		 * @param fields the fields
		 * @return 32 bytes
		 */
		public static byte[] digest(byte[]... fields) {
			MessageDigest digest = SHA_256.get();
			// An error may have ended the last call midway.
			digest.reset();
			for (byte[] field : fields) {
				digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
				digest.update(field);
			}
			return digest.digest();
		}

	}

	/**
	 * The digest of a key under an earlier route id, or with an earlier encoding of its
	 * value.
	 *
	 * @param value the digest
	 * @param series the hash code of that route id and the topic
	 * @param text the value as text, by which it was sorted
	 * @param ambiguous whether different keys can have this digest, so that a stored row
	 * identifies the message only if the payload matches too
	 */
	record Alias(byte[] value, int series, String text, boolean ambiguous) {
	}

	/** The result of looking up a message's key. */
	enum Verdict {

		/** The key is not stored yet, and this transaction records it. */
		NEW,

		/**
		 * The key is already stored with the same payload, possibly by an earlier attempt
		 * to handle this very message.
		 */
		DUPLICATE,

		/** Another message has stored the key, with the same payload. */
		COPY,

		/** The key is already stored, but with another payload. */
		REUSED

	}

	/**
	 * The handler's work, which commits together with the keys.
	 *
	 * @param <T> the type of the result
	 */
	@FunctionalInterface
	interface Work<T> {

		/**
		 * Does the work.
		 * @param verdicts one for each key
		 * @return the result
		 * @throws Exception to roll back
		 */
		T run(List<Verdict> verdicts) throws Exception;

		/**
		 * Returns how many of the messages have joined the shared transaction.
		 * {@link MessageKeys#transactShared} calls this after the work has run. The keys
		 * of the remaining messages must not be recorded.
		 * @param offered the number of keys
		 * @return the number of keys to record, counted from the first; by default all
		 */
		default int usedKeys(int offered) {
			return offered;
		}

	}

	/**
	 * Finds a handler's store of keys and its transaction when its route is registered.
	 */
	interface Factory {

		/**
		 * Finds the store for the keys of a handler.
		 * @param session the name of the route's session
		 * @param method the handler method, or {@code null} for a lambda
		 * @return the store
		 * @throws InvalidHandlerException if keys cannot commit with the handler's work
		 */
		MessageKeys open(String session, @Nullable MethodTarget method);

		/**
		 * Finds the transaction in which several messages of a handler are handled
		 * together. Needs no store of keys.
		 * @param session the name of the route's session
		 * @param method the handler method, or {@code null} for a lambda
		 * @return the transaction, with the same settings as the transactions that record
		 * the handler's keys
		 * @throws InvalidHandlerException if the handler would not take part in it
		 */
		RouteTransaction transaction(String session, @Nullable MethodTarget method);

		/**
		 * Returns the clock that limits how long a shared transaction stays open.
		 * @return the clock
		 */
		default SessionClock clock() {
			return SessionClock.SYSTEM;
		}

	}

}
