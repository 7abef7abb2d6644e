package io.gobridge.mqtt.outbox;

import java.time.Instant;

import io.gobridge.mqtt.runtime.TagValue;
import org.jspecify.annotations.Nullable;

/**
 * The observable state of an outbox. May be read from any thread; nothing blocks.
 */
public interface OutboxStatistics {

	/**
	 * How many messages, of all instances, were in it a moment ago.
	 * @return the number of messages
	 */
	long records();

	/**
	 * When the oldest of them was published.
	 * @return the time, or {@code null} if there is none
	 */
	@Nullable Instant oldest();

	/**
	 * Whether this instance is the one that sends.
	 * @return whether it is
	 */
	boolean isSending();

	/**
	 * How many messages have ended with a given outcome on this instance.
	 * @param outcome how they ended
	 * @return the number since the start
	 */
	long count(Outcome outcome);

	/**
	 * How often the store of the outbox has failed, or had no room.
	 * @return the number since the start
	 */
	long storeFailures();

	/**
	 * How a message in the outbox can end.
	 */
	enum Outcome implements TagValue {

		/** The broker has acknowledged it. */
		CONFIRMED,

		/** It expired before it was sent. */
		EXPIRED,

		/** The broker will never accept it, and it became a dead letter. */
		DEAD_LETTERED,

		/**
		 * The broker will never accept it, and it could not become a dead letter: it
		 * stays in the outbox. Counted each time.
		 */
		HELD;

	}

}
