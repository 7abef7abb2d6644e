package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.Tenure;
import org.jspecify.annotations.Nullable;

/**
 * Port that decides which instance of an application uses an exclusive session.
 */
public interface Election {

	/**
	 * Stands for election, again and again, until {@link #end()}. Returns at once.
	 * @param candidate told the result
	 */
	void begin(Candidate candidate);

	/**
	 * Stands down, and gives up what was won. Called once the session no longer has a
	 * connection.
	 * @return completes when another instance can win, on any thread
	 */
	CompletableFuture<Void> end();

	/**
	 * The session. Its methods return at once and may be called by any thread.
	 */
	interface Candidate {

		/**
		 * This instance may use the session.
		 * @param tenure for as long as this lasts; the caller extends it
		 */
		void elected(Tenure tenure);

		/**
		 * This instance is about to give the session up, and still has it.
		 * @return completes when the handlers have ended and the connection is closed, on
		 * any thread
		 */
		CompletableFuture<Void> leave();

		/**
		 * Another instance has the session, or may have it soon.
		 */
		void lost();

		/**
		 * Whether an election is possible. Reported after each attempt.
		 * @param failure what prevents it, {@code null} for nothing
		 */
		void reachable(@Nullable Throwable failure);

	}

}
