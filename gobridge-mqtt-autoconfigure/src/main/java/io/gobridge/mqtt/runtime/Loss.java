package io.gobridge.mqtt.runtime;

import io.gobridge.mqtt.Runbook;

/**
 * The ways in which a session loses messages, or loses a pause that an operator has set.
 */
public enum Loss implements TagValue {

	SESSION_LOST("Sessions that the broker has lost, with their queued messages",
			"Recover the messages from their source. Enable the broker's persistence, and check session.expiry.",
			Runbook.SESSION_LOST),

	SESSION_DISCARDED("Sessions that a clean start has discarded, with their queued messages",
			"Remove session.clean-start to keep them at the next start.", Runbook.MESSAGES_DROPPED),

	BROKER_DROPPED(
			"Messages that the broker has dropped because its queue was full or they had expired, "
					+ "counting each matching filter's copy (a lower bound)",
			"Recover the messages from their source. Raise Mosquitto's max_queued_messages and any "
					+ "max_queued_bytes, or the publishers' message expiry.",
			Runbook.BROKER_DROPPED),

	PUBLISH_FAILED("Failed publishes",
			"They may be lost unless the application repeats them. To outlast an outage, publish durably: set "
					+ "publish.outbox.store, and call publishDurably or set publish.outbox.default-durable=true. "
					+ "For a refusal, check the broker's access rules, also for the client identifier of "
					+ "publish.own-connection.",
			Runbook.PUBLISH_FAILED),

	OUTBOX_EXPIRED("Durable messages that have expired in the outbox",
			"Raise their message expiry if they may arrive later.", Runbook.MESSAGES_DROPPED),

	FAILURE_DROPPED("Messages that were dropped after they had failed in their route",
			"The log has the exception. To keep them, set on-failure=dead-letter and a dead-letter.store.",
			Runbook.MESSAGES_DROPPED),

	FLOOD_DROPPED("Failed messages that were dropped beyond dead-letter.hourly-limit-per-topic",
			"The dead letters of these topics show why they fail. If the device is at fault, repair or block it. "
					+ "Otherwise fix the handler, and raise the limit until then.",
			Runbook.MESSAGES_DROPPED),

	REPLY_DROPPED("Replies that could be neither sent nor kept as dead letters",
			"The log has the exception. Check dead-letter.store.", Runbook.MESSAGES_DROPPED),

	NO_ROOM("Messages that were dropped for lack of room in memory",
			"Resume or speed up their route, or let them wait on disk with " + Remedies.QOS0_INBOX + ".",
			Runbook.MESSAGES_DROPPED),

	NO_ROUTE("Messages of a subscribed filter that were dropped while no running route took them",
			"Register or resume their route. The log names their topics.", Runbook.MESSAGES_DROPPED),

	CLOSING("QoS 0 messages that were dropped because their connection or session ended",
			"Use QoS 1, since a stop or takeover can drop QoS 0 messages even with an inbox. If they do not go "
					+ "through an inbox yet, you lose fewer with " + Remedies.QOS0_INBOX + ".",
			Runbook.MESSAGES_DROPPED),

	INBOX_DROPPED("QoS 0 messages that the inbox could not take", "Reduce the backlog, and check the disk.",
			Runbook.INBOX_DROPPING),

	INBOX_EXPIRED("Messages that have expired in the inbox", "Let their route catch up, or raise their expiry.",
			Runbook.INBOX_FULL),

	INBOX_DAMAGED("Files of the inbox that were found damaged or missing, perhaps with acknowledged messages",
			"The log names them. Recover the messages from their source, and check the disk or the database.",
			Runbook.INBOX_DAMAGED),

	POISON("Oversized or malformed messages, of which only a part may be kept",
			"Correct the publisher, or raise the limit that the log names.", Runbook.POISON),

	ORPHAN("Messages that were dropped because no route wants them",
			"Add a route, or remove the subscription behind them.", Runbook.ORPHAN_NOT_EFFECTIVE),

	DEAD_LETTER_EXPIRED("Dead letters that dead-letter.retention has deleted",
			"Redrive dead letters sooner, or raise the retention.", Runbook.MESSAGES_DROPPED),

	PAUSE_ENDED("Pauses that have ended although no operator resumed the route",
			"The log names the route. If its cause remains, pause it again, with {\"persist\": true}.",
			Runbook.PAUSE_ENDED),

	PAUSE_WITHOUT_ROUTE("Persistent pauses whose route no longer exists",
			"A renamed route is no longer paused. Pause it again, or list its old id in routes.<id>.formerly. "
					+ "Resume the old id to remove its pause.",
			Runbook.PAUSE_ENDED),

	LEASE_WENT_BACK("Times that the database has forgotten a lease or its renewals, and perhaps acknowledged messages",
			"Recover the messages from their source. A failover loses no commit if replication is synchronous.",
			Runbook.LEASE_WENT_BACK),

	FAILOVER("Acknowledged messages that the database has lost, and that the leader could not store again",
			"Recover the messages from their source. A failover loses no commit if replication is synchronous.",
			Runbook.LEASE_WENT_BACK);

	private final String counted;

	private final String remedy;

	Loss(String counted, String remedy, Runbook runbook) {
		this.counted = counted;
		this.remedy = remedy + " " + runbook;
	}

	/** Says what was lost, and how many. */
	public String problem(long count) {
		return this.counted + ": " + count;
	}

	public String remedy() {
		return this.remedy;
	}

}
