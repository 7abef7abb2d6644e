package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.function.Function;

import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;

/**
 * The view of a replicated session that health, meters and the endpoints use. The replica
 * that holds the session's lease in the database is its leader, and the other replicas
 * are standbys. Thread-safe.
 */
public interface ReplicaStatus {

	/** The host name of the leader, as last seen, or {@code null} if there is none. */
	@Nullable String leader();

	/** Whether this replica has the lease, and has renewed it in time. */
	boolean isConfirmed();

	/** This replica's name, as {@link #leader} returns it while this replica leads. */
	String name();

	/**
	 * Whether this replica believes that it leads: it has completed its takeover, and has
	 * not learnt of a successor. The lease may have lapsed.
	 */
	boolean leads();

	/**
	 * Asks the leader to run a request, and blocks for the answer. The request runs at
	 * most once.
	 * @param write whether the request may change something
	 * @return the answer, which the caller has to close
	 * @throws IllegalArgumentException if the request is too large
	 */
	InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException;

	/**
	 * Sets the function that answers the standbys' requests while this replica leads.
	 * Called before the session starts.
	 */
	void answerWith(Function<byte[], InputStream> operations);

}
