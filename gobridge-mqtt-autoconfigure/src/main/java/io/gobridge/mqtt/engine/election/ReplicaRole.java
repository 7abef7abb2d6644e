package io.gobridge.mqtt.engine.election;

/**
 * The role of an instance among the replicas of a session. The replica that holds the
 * lease in the database leads.
 */
public enum ReplicaRole {

	/** A replica that has no lease, or is still taking over. */
	STANDBY,

	/** A leader that cannot renew its lease. Another replica may have taken it. */
	LAPSED,

	/** A leader with a confirmed lease, or any instance that is not a replica. */
	LEADER

}
