package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.function.Function;

import io.gobridge.mqtt.session.SessionSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * What health and the endpoints need to know about a session's leader. The defaults are
 * those of a session without an election. Thread-safe.
 */
public interface LeaderStatus {

	/** Whether this instance is the leader, or {@code null} without an election. */
	default @Nullable Boolean isLeader(SessionSnapshot session) {
		return null;
	}

	/** The {@link #name} of the leader, as last seen, or {@code null} for none. */
	default @Nullable String leader() {
		return null;
	}

	/**
	 * This replica's host name with a random suffix, or {@code null} if the session is
	 * not replicated.
	 */
	default @Nullable String name() {
		return null;
	}

	/**
	 * Returns {@code false} on a replica that has not completed its takeover, or has
	 * learnt of a successor. A lapsed lease alone does not make it {@code false}.
	 */
	default boolean leads() {
		return true;
	}

	/** Whether replicas share the session, and none of them leads it. */
	default boolean isVacant() {
		return false;
	}

	/** Returns {@code false} on a replica, unless it has renewed the lease in time. */
	boolean isConfirmed();

	/**
	 * Whether another replica may have become the leader without learning of an
	 * operator's request. A replica notices a lost lease when it writes to the database,
	 * but some requests write nothing. Without this check, a former leader would report
	 * success for resuming a route that only the new leader has paused.
	 * @param holds whether the request is still in effect on this replica. It may have
	 * been undone if the replica has lost and regained the lease
	 */
	default boolean mayBeDeposed(boolean holds) {
		return false;
	}

	/**
	 * Why the session must not be drained, or {@code null} if it may be.
	 * @param lastReplica whether the operator has stopped all other replicas
	 */
	default @Nullable String drainRefusal(boolean lastReplica) {
		return null;
	}

	/** Why other instances would undo a purge, or {@code null} if they would not. */
	default @Nullable String purgeRefusal() {
		return null;
	}

	/**
	 * Sets the function that answers the standbys' requests while this replica leads.
	 * Called before the session starts.
	 */
	default void answerWith(Function<byte[], InputStream> operations) {
	}

}
