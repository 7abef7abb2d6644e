package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

/**
 * The lease that decides which replica of the application is the leader, and so may use a
 * session. Thread-safe. Internal.
 */
public interface SessionLease {

	/** Whether this replica leads, as far as it knows. */
	boolean isHeld();

	/**
	 * Whether it is certain that no other replica has the lease. If not, the session must
	 * not connect, since a new connection might take the session over from the real
	 * leader.
	 */
	boolean isConfirmed();

	/**
	 * Closes the inbox and then frees the lease, unless another replica already has the
	 * lease. The caller has to apply a timeout.
	 * @return completes with whether another replica is expected to take over
	 */
	CompletableFuture<Boolean> handOver();

	/**
	 * How many sessions this replica has. A successor may have to take all of them over
	 * at once, so a handover takes longer the more sessions there are.
	 */
	int sessions();

}
