package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

/**
 * What a session's life cycle needs to know about the session's leader. The defaults are
 * those of a session without an election. Thread-safe. Internal.
 */
public interface SessionLeadership {

	/** For a session without an election. */
	SessionLeadership NONE = new SessionLeadership() {
	};

	/** Returns {@code false} on a replica that knows that it lacks the lease. */
	default boolean isHeld() {
		return true;
	}

	/**
	 * Whether it is certain that no other replica has the lease. If not, the session must
	 * not connect, since a new connection might take the session over from the real
	 * leader.
	 */
	default boolean isConfirmed() {
		return true;
	}

	/** What this instance takes over before the session connects, for messages. */
	default String takeoverSubject() {
		return "the store directory";
	}

	/** Whether the session passes from one instance to the next by {@link #handOver}. */
	default boolean handsOver() {
		return false;
	}

	/**
	 * Closes the inbox and then frees the lease, unless another replica already has the
	 * lease. The caller has to apply a timeout.
	 * @return completes with whether another replica is expected to take over
	 */
	default CompletableFuture<Boolean> handOver(InboundFlow inbound) {
		return CompletableFuture.completedFuture(false);
	}

	/**
	 * How many sessions a successor may have to take over at once. A handover takes
	 * longer the more sessions there are.
	 */
	default int sessions() {
		return 1;
	}

}
