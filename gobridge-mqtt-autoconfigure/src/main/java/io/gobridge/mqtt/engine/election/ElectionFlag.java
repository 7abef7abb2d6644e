package io.gobridge.mqtt.engine.election;

/** A condition in the {@link ElectionFacts} that events set and clear. */
enum ElectionFlag {

	/** The session has a second connection: {@code publish.own-connection} is on. */
	SECOND_ENABLED,

	/** The startup is waiting for the broker's first answer to the second connection. */
	STARTING,

	/** The broker has accepted some connection of this process, at any time. */
	ACCEPTED,

	/**
	 * The broker has refused the second connection for a reason that waiting is unlikely
	 * to cure, such as a wrong password. Cleared when that connection succeeds (in
	 * {@link DialMode#PROBE_ONLY}, its probe), or when a {@code Verdict} forbids it.
	 */
	REFUSED,

	/** The latest {@link #REFUSED refusal} was a failed TLS handshake. */
	TLS_FAILED,

	/**
	 * The last failed {@link ClientIdProbe} may have been refused only because of its
	 * client identifier. Only a connection with the session's own identifier can then
	 * show whether the credentials work. Cleared when the replica's role changes.
	 */
	PROBE_TURNED_AWAY,

	/**
	 * This process has found, at any time, that the broker allows the second connection
	 * beside the session's connection.
	 */
	COEXISTED,

	/**
	 * The broker has ended one of our connections when it accepted another. This has
	 * happened only once, and may have been a coincidence.
	 */
	EVICTED_ONCE,

	/**
	 * A new probe is due. This matters only if an earlier probe has found that the broker
	 * does not allow the second connection.
	 */
	RECHECK_DUE,

	/**
	 * The session has failed at every broker address, and waits before it tries them
	 * again.
	 */
	SESSION_BACKING_OFF,

	/**
	 * Since this replica took the lease, the session has failed at every broker address,
	 * and has not connected afterwards.
	 */
	SESSION_FAILED,

	/** The replica has read the lease since it was started. */
	LEASE_READ,

	/** The replica has read the lease since its role last changed. */
	WATCHING_LEASE,

	/** The replica's last attempt to read the lease has failed. */
	LEASE_READ_FAILED

}
