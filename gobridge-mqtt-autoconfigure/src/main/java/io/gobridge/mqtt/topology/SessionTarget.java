package io.gobridge.mqtt.topology;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.topology.TopologyStatus.Cause;

/**
 * Creates and removes sessions to match an answer of the topology providers, which lists
 * all sessions that they want. Internal. No method waits for a session, and one thread at
 * a time calls {@link #prepare} and then {@link #start}.
 */
public interface SessionTarget {

	/**
	 * Creates the new sessions, and begins to stop those that are changed or removed.
	 * @param entries the keys of each session, by its name
	 * @param invalid the names of entries that the caller has refused
	 * @param progress called on another thread after a session has started or stopped. It
	 * has to apply the latest answer again, which creates the session's successor
	 */
	Outcome prepare(Map<String, Map<String, String>> entries, Set<String> invalid, Runnable progress);

	/** Starts the new sessions, once they have their routes. */
	default void start() {
	}

	/** Completes when the sessions that are now being added or changed have started. */
	default CompletableFuture<Void> started() {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * The result of {@link SessionTarget#prepare}.
	 *
	 * @param refused why entries were refused, by name
	 * @param present the sessions that are to run, with their new or their previous
	 * settings
	 * @param changing the sessions that are stopping, or wait for another one to stop
	 */
	record Outcome(Map<String, Cause> refused, Set<String> present, Set<String> changing) {
	}

}
