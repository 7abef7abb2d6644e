package io.gobridge.mqtt.engine.election;

import java.time.Duration;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Gives the election access to a durable session and to its second connection, which is
 * only for publishing. Any thread may call the methods, and none blocks unless it says
 * so. The last four methods are called only if there is a second connection.
 */
public interface SessionPort {

	ReplicaRole role();

	/**
	 * Whether the session comes from a provider at run time, and not from properties. The
	 * application's readiness ignores such sessions.
	 */
	default boolean isProvided() {
		return false;
	}

	/** The state of the durable session. */
	SessionSnapshot session();

	/** The problems of the durable session. */
	Degradations degradations();

	/**
	 * Sets the last error that the session shows while it stands by. See
	 * {@code ManagedSession.explainStandby}.
	 */
	default void explainStandby(@Nullable String cause, boolean superseded) {
	}

	/**
	 * Asks the leading replica for its last error. Blocks, and throws if the leader does
	 * not answer. Returns {@code null} if the leader has no error.
	 */
	default @Nullable String askLeaderForError() {
		return null;
	}

	boolean isSecondConnected();

	/** Makes the durable session connect now, if it is waiting to reconnect. */
	void reconnectSession();

	/** Makes the second connection connect now, unless it is connected. */
	void reconnectSecond();

	/**
	 * Sets whether the template publishes over the connection of the durable session,
	 * instead of the second connection.
	 */
	void divertPublishes(boolean toSession);

	/** Runs a task later, unless the second connection is stopped by then. */
	void schedule(Runnable task, Duration delay);

}
