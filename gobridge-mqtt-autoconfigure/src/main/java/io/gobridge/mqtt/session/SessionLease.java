package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

/**
 * Port to the lease of a session that replicas use in turn. Safe for any thread.
 */
public interface SessionLease {

	/** Whether this replica leads, as far as it knows. */
	boolean isHeld();

	/**
	 * Whether no other replica can have the lease. Otherwise a new connection might take
	 * the session from the leader, so nothing is dialled.
	 */
	boolean isConfirmed();

	/**
	 * Frees the lease once the inbox has closed, unless another replica has it. Bounded
	 * by the caller.
	 * @return completes with whether a successor is to be expected
	 */
	CompletableFuture<Boolean> handOver();

	/** How many sessions this replica has, all of which a successor may take at once. */
	int sessions();

}
