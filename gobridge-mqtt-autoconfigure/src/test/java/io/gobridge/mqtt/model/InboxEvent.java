package io.gobridge.mqtt.model;

/**
 * The events that {@link RandomInboxTests} counts, to prove that its random runs reach
 * these cases. Faults and deployments count only while the inbox has unhandled messages.
 */
enum InboxEvent {

	KILL_BETWEEN_STEPS, KILL_IN_HANDLER, KILL_AT_DISK_OPERATION, KILL_DURING_START_OR_STOP, ORDERLY_STOP,

	STOP_ON_FAILED_VOLUME, REFUSED_START,

	INBOX_FULL, VOLUME_FULL, WRITE_WITHOUT_ROOM, BAD_RANGE_READ, DAMAGE_REPORTED, UNREADABLE_VOLUME, FAILED_VOLUME,

	LETTER_STORE_FULL, LETTER_STORE_DOWN, HANDLER_FAILED, ASYNCHRONOUS_CALL,

	RENAME, RENAME_WITH_FORMERLY, SPLIT, SPLIT_WITH_FORMERLY, MERGE, NARROW, WIDEN, MOVE, REMOVE,

	ACKNOWLEDGED, HANDLED, TAKEN_OVER, STRANDED, VOLUME_ENLARGED, REPEATED_AFTER_CRASH, LOST_WITH_DAMAGE_REPORT,

	// The following events occur only in runs with the resilient preset.

	QOS_0_STORED, QOS_0_DROPPED, BATCH_CALL, HANDLED_BESIDE_FAILING_KEY, RECOGNISED_OUTAGE, INFERRED_OUTAGE, GIVEN_UP,

	HEALTHY_KEYS_CHECKED, HOLD_LIMIT, REGISTERED_AGAIN, RECEIVED_WHILE_STOPPING,

	// The following events occur only in runs where an operator skips messages.
	SKIPPED, SKIPPED_IN_CALL,

	// The following events occur only in runs where an operator discards and moves
	// backlogs.
	DISCARD_STORED, MOVE_STORED,

	// The following events occur only in runs with a retention.
	REPLAYED, REPLAY_STOPPED, REPLAY_COMPLETE, KEPT_CHECKED,

	// The following events occur only in runs where an operator repairs rows. A repair
	// runs to its end, finds its range incomplete, or is refused for another reason.

	REPAIRED, REPAIR_INCOMPLETE, REPAIR_REFUSED, ROWS_DELETED, ROW_CHECKED, REDRIVEN, RETRY_STORED, EXPIRED_REPLAYED,
	ERASED, EVICTED,

	// The following events need an inbox in a database, and count at most once per run.
	FAILED_COMMIT, UNANSWERED_COMMIT, LATE_COMMIT,

	// The following events need a database that loses commits in failovers.
	FAILOVER, FAILOVER_AFTER_RECOVERY, FAILOVER_DURING_RECOVERY, RECOVERY_DURING_STOP, HANDLER_COMMIT_LOST;

	boolean isOfReplay() {
		return compareTo(REPLAYED) >= 0 && compareTo(EVICTED) <= 0;
	}

}
