package io.gobridge.mqtt.chaos.replicated;

/**
 * The documented limits under which a chaos round may break a delivery guarantee. Each
 * constant names its page of the manual, and the unit in which it is counted.
 * <p>
 * The leader is the replica that holds a session's lease in the database. When it notices
 * that a database failover has lost its writes, it stores the lost messages again from
 * memory.
 */
enum Excuse {

	/**
	 * A database failover lost commits, and the leader could not store their messages
	 * again: it died or lost its lease first, or had only taken over during those commits
	 * (replicas.md). Counted in messages.
	 */
	LEADER_LOST_IN_FAILOVER,

	/**
	 * A database failover lost a handler's commit but none of the leader's own writes, so
	 * the leader could not notice it (replicas.md). Counted in messages.
	 */
	ONLY_HANDLER_COMMIT_LOST,

	/**
	 * The application's database lost commits in a failover, while the inbox is in a
	 * separate database (replicas.md). Counted in messages.
	 */
	APPLICATION_DATABASE_WENT_BACK,

	/**
	 * A loss went unreported, because the new leader could not detect it. It can only if,
	 * as a standby, it saw lease renewals that the database then lost (replicas.md).
	 * Counted in failovers, for each session.
	 */
	NO_WITNESS,

	/**
	 * A handler that outlives its replica's lease may still run while the new leader
	 * calls handlers (delivery.md). Counted in calls.
	 */
	HANDLER_OUTLIVED_LEASE,

	/**
	 * A database failover has undone an operator's request (replicas.md). Counted in
	 * requests.
	 */
	REQUEST_COMMIT_LOST

}
