package io.gobridge.mqtt.actuate;

import java.io.InputStream;

import io.gobridge.mqtt.store.UnansweredRequestException;

/**
 * The {@link LeaderStatus} of a replicated session. The replica that holds the session's
 * lease in the database is its leader, and the other replicas are standbys. Thread-safe.
 */
public interface ReplicaStatus extends LeaderStatus {

	@Override
	String name();

	/**
	 * Asks the leader to run a request, and blocks for the answer. The request runs at
	 * most once.
	 * @param write whether the request may change something
	 * @return the answer, which the caller has to close
	 * @throws IllegalArgumentException if the request is too large
	 */
	InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException;

}
