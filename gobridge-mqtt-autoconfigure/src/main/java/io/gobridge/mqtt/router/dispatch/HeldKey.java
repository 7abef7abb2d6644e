package io.gobridge.mqtt.router.dispatch;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * An order key whose messages wait on disk while its route handles other keys.
 *
 * @param key the topic, or the values of the variables that order the route
 * @param cause why it waits
 * @param exception the classes of the last failure, without their messages; {@code null}
 * if its oldest message has not been tried
 * @param attempts how often its oldest message has failed
 * @param messages how many of its messages wait, as far as the route has read its backlog
 * @param since when its oldest message was first held
 */
public record HeldKey(String key, Cause cause, @Nullable String exception, int attempts, long messages, Instant since) {

	/** Why a key waits. */
	public enum Cause {

		/** The key's oldest message waits for a retry. */
		RETRY,

		/**
		 * The key's handler calls fail slowly, so the key rests to let other keys use the
		 * handler's thread.
		 */
		THROTTLED,

		/** The key's oldest message has failed with an exception that means an outage. */
		OUTAGE,

		/**
		 * The key's oldest message has failed while most other keys fail too, which
		 * suggests an outage.
		 */
		INFERRED_OUTAGE,

		/** So many keys have failed that this key has to wait for its first attempt. */
		UNTRIED

	}

}
