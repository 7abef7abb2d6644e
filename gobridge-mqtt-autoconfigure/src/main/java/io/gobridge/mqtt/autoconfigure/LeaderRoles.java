package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.engine.SessionEngine;

/**
 * Tells the application when it leads an exclusive session. Only present with Spring
 * Integration.
 */
@FunctionalInterface
interface LeaderRoles {

	/** Called before the session starts. */
	void announce(SessionEngine engine, String role);

}
