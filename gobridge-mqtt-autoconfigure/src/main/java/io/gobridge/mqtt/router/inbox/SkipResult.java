package io.gobridge.mqtt.router.inbox;

import java.util.concurrent.CompletableFuture;

/** The result of an operator's request to skip a message. */
public sealed interface SkipResult {

	/**
	 * The message is a dead letter, and has left the backlog; both are durable.
	 *
	 * @param deadLetter its id
	 * @param stored completes once the dead letter, which is first buffered in the inbox,
	 * has reached the dead-letter store
	 */
	record Skipped(String deadLetter, CompletableFuture<Void> stored) implements SkipResult {
	}

	/** Why nothing was done. */
	enum Refusal implements SkipResult {

		/** No message has had this id. */
		UNKNOWN_ID,

		/**
		 * The message is not in the route's backlog, or the route is already
		 * acknowledging it or giving it up.
		 */
		SETTLED

	}

}
