package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.function.Function;

import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;

/** What health, meters and the endpoints need of a replica. Safe for any thread. */
public interface ReplicaStatus {

	/** The host name of the leader, as last seen, or {@code null} if there is none. */
	@Nullable String leader();

	/** Whether this replica has the lease, and has renewed it in time. */
	boolean isConfirmed();

	/** The name that this replica has as the {@link #leader}. */
	String name();

	/** Whether this replica has taken over, and has not learnt of a successor. */
	boolean leads();

	/**
	 * Lets the leader run a request, at most once. Blocks.
	 * @param write whether it may change something
	 * @return the answer, which has to be closed
	 * @throws IllegalArgumentException if the request is too large
	 */
	InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException;

	/** Sets what runs the requests of standbys. Called before the start. */
	void answerWith(Function<byte[], InputStream> operations);

}
