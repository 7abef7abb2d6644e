package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.Nullable;

/** What health, meters and the endpoint show of a replica. Safe for any thread. */
public interface ReplicaStatus {

	/** The host name of the leader, as last seen, or {@code null} if there is none. */
	@Nullable String leader();

	/** Whether this replica has the lease, and has renewed it in time. */
	boolean isConfirmed();

}
