package io.gobridge.mqtt.deadletter;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Gives a dead letter to the handler of its route again, or publishes it again.
 */
@FunctionalInterface
public interface Redrive {

	/** How many dead letters a bulk run gives at a time to a route without batches. */
	int LEAST_WINDOW = 16;

	/**
	 * Calls the current handler of the route, once, on its lane. Does not block, and does
	 * not touch a store.
	 * @param deadLetter the dead letter
	 * @return completes when it was handled; fails with what the handler threw, or with a
	 * {@link RedriveException} if no handler was called or it declined the message
	 */
	CompletableFuture<Void> redrive(DeadLetter deadLetter);

	/**
	 * Like {@link #redrive}, with another payload.
	 * @param corrected the dead letter with that payload
	 * @param stored the dead letter as its store has it
	 * @return as for {@link #redrive}
	 */
	default CompletableFuture<Void> redrive(DeadLetter corrected, DeadLetter stored) {
		return redrive(corrected);
	}

	/**
	 * Gives up a redrive that has not ended, so that it fails and its route continues.
	 * Does not block. By default it does nothing.
	 * @param deadLetter the identifier of the dead letter
	 */
	default void abandon(String deadLetter) {
	}

	/**
	 * Tells whether a redrive would be refused now because a route is paused. Does not
	 * block.
	 * @param topic the topic of an inbound dead letter
	 * @param route the route that should get it, or {@code null} for all that match
	 * @return the refusal; empty by default
	 */
	default Optional<RedriveException> pausedRefusal(String topic, @Nullable String route) {
		return Optional.empty();
	}

	/**
	 * Returns how many dead letters a bulk run may give to a route at a time.
	 * @param topic the topic of an inbound dead letter
	 * @param route the route that should get it, or {@code null} for all that match
	 * @return enough to fill the route's batches
	 */
	default int window(String topic, @Nullable String route) {
		return LEAST_WINDOW;
	}

	/**
	 * Returns the size that a corrected payload may have.
	 * @return the limit in bytes; none by default
	 */
	default int maxPayloadSize() {
		return Integer.MAX_VALUE;
	}

	/**
	 * Returns what this instance is to the session now.
	 * @return {@code ACTIVE} by default
	 */
	default Role role() {
		return Role.ACTIVE;
	}

	/**
	 * Returns whether this instance can publish for the session even as a standby.
	 * @return {@code false} by default
	 */
	default boolean hasOwnConnection() {
		return false;
	}

	/** What an instance is to a session. */
	enum Role {

		/** It does not stand by, and no replicas share the session. */
		ACTIVE,

		/** It waits for a store directory. */
		STANDBY,

		/** It is the replica that leads. */
		LEADER,

		/** It is any other replica. */
		FOLLOWER

	}

}
