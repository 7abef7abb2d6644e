package io.gobridge.mqtt.engine.second;

import java.time.Duration;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSnapshot;

/**
 * All that this package needs of the engine. Any thread may call it, and no method waits.
 * The last four methods are only called if there is a second connection.
 */
public interface SessionPort {

	Role role();

	/** Whether a provider has declared the session, so that readiness ignores it. */
	default boolean isProvided() {
		return false;
	}

	/** The state of the durable session. */
	SessionSnapshot session();

	/** The problems of the durable session. */
	Degradations degradations();

	boolean isSecondConnected();

	/** Has the durable session dial now, if it is waiting to reconnect. */
	void reconnectSession();

	/** Has the second connection dial now, unless it is connected. */
	void reconnectSecond();

	/** Says whether the template has to use the connection of the durable session. */
	void divert(boolean toSession);

	/** Runs a task later, unless the second connection is stopped by then. */
	void schedule(Runnable task, Duration delay);

}
