package io.gobridge.mqtt.chaos.replicated;

/**
 * The documented limits under which a chaos round may break a delivery guarantee. Each
 * constant names its page of the manual, and the unit in which it is counted.
 */
enum Excuse {

	/**
	 * A database failover lost commits, and the leader died or lost its lease before it
	 * had stored the messages again, or had itself taken over during the lost commits
	 * (replicas.md). Counted in messages.
	 */
	LEADER_LOST_IN_FAILOVER,

	/**
	 * A database failover lost only a handler's commit, and no write that the leader
	 * could have noticed (replicas.md). Counted in messages.
	 */
	ONLY_HANDLER_COMMIT_LOST,

	/**
	 * The application's database lost commits in a failover, while the inbox is in a
	 * separate database (replicas.md). Counted in messages.
	 */
	APPLICATION_DATABASE_WENT_BACK,

	/**
	 * A loss went unreported, because the new leader had not seen the lease renewals that
	 * the database lost (replicas.md). Counted in failovers, for each session.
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
	REQUEST_COMMIT_LOST,

	/**
	 * The stored list of subscriptions lacks the first connection of the {@link Guest}
	 * session, so an operator must supply its topic filters as a baseline
	 * (provided-sessions.md). This excuses no missing message. Counted in baselines.
	 */
	FIRST_CONNECTION_UNRECORDED

}
