package io.gobridge.mqtt.engine;

import java.util.Set;

/**
 * The lifecycle state of a session's engine. A stop moves the engine to {@link #STOPPING}
 * at once from any state. A concurrent transition then no longer finds the state that it
 * expects, and does not happen.
 */
enum EngineState {

	STOPPED,

	/**
	 * The session accepts publishes, and waits for the directory lock or the lease that
	 * allows it to run (see {@link GrantSource}).
	 */
	STANDING_BY,

	/**
	 * The session has the right to run (a {@link Grant}). It imports old records, opens
	 * its stores and activates its routes.
	 */
	OPENING,

	/** The session connects to its broker, and handles messages. */
	ACTIVE,

	/**
	 * The database has lost commits, as in a failover, so the session reopens its inbox
	 * while it stays connected.
	 */
	RECOVERING,

	/** The session has lost its lease, and is stopping in order to stand by again. */
	REVOKED,

	/** The takeover has failed, and the session no longer waits for the right to run. */
	FAILED,

	STOPPING;

	boolean leadsTo(EngineState next) {
		return next == STOPPING || (switch (this) {
			case STOPPED -> Set.of(STANDING_BY, OPENING);
			case STANDING_BY -> Set.of(OPENING, FAILED);
			case OPENING -> Set.of(ACTIVE, STANDING_BY, STOPPED);
			case ACTIVE -> Set.of(RECOVERING, REVOKED);
			case RECOVERING -> Set.of(ACTIVE);
			case REVOKED -> Set.of(STANDING_BY);
			case FAILED -> Set.of();
			case STOPPING -> Set.of(STOPPED);
		}).contains(next);
	}

}
