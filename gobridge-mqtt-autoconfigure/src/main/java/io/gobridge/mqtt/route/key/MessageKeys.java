package io.gobridge.mqtt.route.key;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Port for the keys of the messages that one handler has handled. Thread-safe.
 */
public interface MessageKeys {

	/**
	 * Records keys and runs work in one transaction. Returns only if it has committed.
	 * @param <T> the type of the result
	 * @param keys at least one, in the order of receipt; of equal keys the first counts
	 * @param redriven whether a known key with another payload is new, once
	 * @param work called at most once; any exception rolls back
	 * @return the result of the work
	 * @throws Exception if the work or the database failed
	 */
	<T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception;

	/**
	 * Runs the calls of several messages in one transaction. Returns only if it has
	 * committed. A call may commit what is before it, so no key is written before the
	 * work is done; if another transaction has recorded one by then, this one fails.
	 * @param <T> the type of the result
	 * @param keys at least one, in the order of receipt; of equal keys the first counts
	 * @param work called at most once; any exception rolls back
	 * @return the result of the work
	 * @throws Exception if the work or the database failed
	 */
	default <T> T transactShared(List<Key> keys, Work<T> work) throws Exception {
		return transact(keys, false, work);
	}

	/**
	 * What identifies a message. Nobody changes the arrays.
	 *
	 * @param value the SHA-256 digest of route id, topic and the expression's value
	 * @param payload the SHA-256 digest of the payload
	 * @param series the hash code of route id and topic, by which keys can be sorted
	 * @param text the parts of the expression's value, by which a series can be sorted
	 * @param aliases other digests under which the message may have been recorded
	 */
	record Key(byte[] value, byte[] payload, int series, String text, List<Alias> aliases) {

		public Key(byte[] value, byte[] payload) {
			this(value, payload, 0, "", List.of());
		}

		/**
		 * Digests fields, each after its length so that their borders count. This is a
		 * stored format: a change forgets all keys.
		 * @param fields the fields
		 * @return 32 bytes
		 */
		public static byte[] digest(byte[]... fields) {
			try {
				MessageDigest digest = MessageDigest.getInstance("SHA-256");
				for (byte[] field : fields) {
					digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
					digest.update(field);
				}
				return digest.digest();
			}
			catch (NoSuchAlgorithmException ex) {
				throw new IllegalStateException(ex);
			}
		}

	}

	/**
	 * The digest of a key under an earlier route id, or in an earlier form.
	 *
	 * @param value the digest
	 * @param series the hash code of that route id and the topic
	 * @param ambiguous whether other keys have the same digest, so that it only counts
	 * together with the same payload
	 */
	record Alias(byte[] value, int series, boolean ambiguous) {
	}

	/** What is known of a key. */
	enum Verdict {

		/** This transaction records it. */
		NEW,

		/** It is known with the same payload. */
		DUPLICATE,

		/** It is known with another payload. */
		REUSED

	}

	/**
	 * What commits together with the keys.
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
		 * Tells how far shared work has come, once it has run. The other keys must not be
		 * recorded. Any other work uses all.
		 * @param offered the number of keys
		 * @return how many of them it has used, from the first on
		 */
		default int usedKeys(int offered) {
			return offered;
		}

	}

	/** Finds the store and the transaction of a handler when its route is registered. */
	interface Factory {

		/**
		 * Finds a store.
		 * @param session the name of the route's session
		 * @param method the handler method, or {@code null} for a lambda
		 * @return the store
		 * @throws InvalidHandlerException if keys cannot commit with the handler's work
		 */
		MessageKeys open(String session, @Nullable MethodTarget method);

		/**
		 * Finds the transaction that messages share. Needs no store.
		 * @param session the name of the route's session
		 * @param method the handler method, or {@code null} for a lambda
		 * @return the transaction, of the same kind as those of the handler's store
		 * @throws InvalidHandlerException if the handler would not take part in it
		 */
		RouteTransaction transaction(String session, @Nullable MethodTarget method);

		/**
		 * Returns the clock that ends shared transactions.
		 * @return the clock
		 */
		default SessionClock clock() {
			return SessionClock.SYSTEM;
		}

	}

}
