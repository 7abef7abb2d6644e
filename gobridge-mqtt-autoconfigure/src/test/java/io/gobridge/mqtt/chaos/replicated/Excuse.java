package io.gobridge.mqtt.chaos.replicated;

/** The limits that the manual states. Nothing else excuses a broken promise. */
enum Excuse {

	/**
	 * replicas.md: the leader died or lost its lease before it had recovered, or had
	 * taken over within the lost seconds. Counts messages.
	 */
	LEADER_LOST_IN_FAILOVER,

	/** replicas.md: only a handler's commit was lost. Counts messages. */
	ONLY_HANDLER_COMMIT_LOST,

	/**
	 * replicas.md: the application's database failed over while the inbox has its own.
	 * Counts messages.
	 */
	APPLICATION_DATABASE_WENT_BACK,

	/** replicas.md: no replica that saw the lost renewals took over. Counts failovers. */
	NO_WITNESS,

	/**
	 * delivery.md: a handler that outlives its replica's lease may finish beside its
	 * successor. Counts calls.
	 */
	HANDLER_OUTLIVED_LEASE,

	/** replicas.md: a failover has undone an operator's request. Counts requests. */
	REQUEST_COMMIT_LOST,

	/**
	 * provided-sessions.md: the ledger lacks the guest's first connection, so it needs a
	 * baseline. That excuses no missing message. Counts baselines.
	 */
	FIRST_CONNECTION_UNRECORDED

}
