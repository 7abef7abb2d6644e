package io.gobridge.mqtt.router.inbox;

import java.util.concurrent.CompletableFuture;

/** What came of the request to skip a message. */
public sealed interface SkipResult {

	/**
	 * The message is a dead letter, and has left the backlog; both are durable.
	 *
	 * @param deadLetter its id
	 * @param stored completes once the dead letter has passed from the inbox to its store
	 */
	record Skipped(String deadLetter, CompletableFuture<Void> stored) implements SkipResult {
	}

	/** Why nothing was done. */
	enum Refusal implements SkipResult {

		/** No message has had this id. */
		UNKNOWN_ID,

		/** The backlog of the route lacks the message, or is about to lose it. */
		SETTLED

	}

}
