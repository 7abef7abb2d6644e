package io.gobridge.mqtt.engine;

import java.util.Set;

/**
 * Where a session is in its life. A stop moves it to {@link #STOPPING} from anywhere and
 * at once, so any other move that was under way finds its origin gone, and does not
 * happen.
 */
enum EngineState {

	STOPPED,

	/** Accepts publishes, and waits for its {@link Turn}. */
	STANDING_BY,

	/** Has a {@link Grant}, and imports, opens its stores and activates its routes. */
	OPENING,

	/** Handles messages, and connects. */
	ACTIVE,

	/** Its database has lost commits, so it opens its inbox again, still connected. */
	RECOVERING,

	/** Has lost its grant, and stops in order to stand by again. */
	REVOKED,

	/** Could not take over, and no longer waits for its turn. */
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
