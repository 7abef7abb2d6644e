package io.gobridge.mqtt.session;

import java.util.List;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue of problems. Internal.
 * <p>
 * A new kind needs an entry here, a {@link Runbook}, and a check that reports it to the
 * session's {@link Degradations}. Several kinds may share a {@link Reason}, which is the
 * name that applications, meters and alerts know.
 */
public enum ProblemKind {

	LEASE_LAPSED(Reason.LEASE_LAPSED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOTHING),

	// The inbox

	INBOX_FULL(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	INBOX_DISK_STALLED(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	INBOX_DATABASE_STALLED(Reason.INBOX_BLOCKED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOT_STORED,
			LEASE_LAPSED),

	INBOX_FAILING(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	INBOX_GONE(Reason.INBOX_BLOCKED, null, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	INBOX_NOT_OPEN(Reason.INBOX_BLOCKED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	INBOX_FILLING(Reason.INBOX_FILLING, Runbook.INBOX_FULL, Effect.STATE, Disclosure.only("the inbox is nearly full"),
			INBOX_FULL),

	INBOX_DROPPING(Reason.INBOX_DROPPING, Runbook.INBOX_DROPPING, Effect.STATE,
			Disclosure.only("QoS 0 messages are dropped")),

	INBOX_DAMAGED(Reason.INBOX_DAMAGED, Runbook.INBOX_DAMAGED, Effect.STATE, Disclosure.NOTHING),

	INBOX_WITHOUT_SESSION(Reason.INBOX_STRANDED, Runbook.INBOX_STRANDED, Effect.STATE, Disclosure.NOTHING),

	BACKLOG_WITHOUT_ROUTE(Reason.INBOX_STRANDED, Runbook.INBOX_STRANDED, Effect.STATE, Disclosure.NOTHING),

	// Receiving and handling

	SUBSCRIPTIONS(Reason.SUBSCRIPTIONS, null, Effect.STATE, Disclosure.ALL),

	MESSAGES_WAIT(Reason.MESSAGES_WAIT, null, Effect.STATE, Disclosure.ALL),

	OUTAGE(Reason.OUTAGE, Runbook.OUTAGE, Effect.STATE,
			Disclosure.subjectAnd("messages wait, since the application cannot handle them now"), LEASE_LAPSED),

	HOLD_LIMIT(Reason.HOLD_LIMIT, Runbook.HELD_KEYS, Effect.STATE, Disclosure.ALL, OUTAGE),

	ROUTE_LAG(Reason.ROUTE_LAG, Runbook.ROUTE_LAG, Effect.STATE, Disclosure.ALL),

	DEAD_LETTERS(Reason.DEAD_LETTERS, null, Effect.STATE,
			Disclosure.only("dead letters cannot be written, so failed messages wait"), LEASE_LAPSED),

	REDELIVERY_REPEATS(Reason.REDELIVERY_REPEATS, null, Effect.STATE, Disclosure.ALL),

	ABANDONED_CALL(Reason.ABANDONED_CALL, Runbook.STUCK_HANDLER, Effect.STATE, Disclosure.ALL),

	STUCK_HANDLER(Reason.STUCK_HANDLER, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING),

	WINDOW_FULL(Reason.WINDOW_FULL, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING, LEASE_LAPSED, INBOX_FULL,
			INBOX_DISK_STALLED, INBOX_DATABASE_STALLED, INBOX_FAILING, INBOX_GONE, INBOX_NOT_OPEN, MESSAGES_WAIT,
			OUTAGE, DEAD_LETTERS, STUCK_HANDLER),

	RECOVERY_PENDING(Reason.RECOVERY_PENDING, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING),

	BROKER_QUEUEING(Reason.BROKER_QUEUEING, Runbook.BROKER_QUEUEING, Effect.NONE, Disclosure.NOTHING),

	// Publishing

	OUTBOX(Reason.OUTBOX, null, Effect.STATE, Disclosure.only("not all durable messages can be sent"), LEASE_LAPSED),

	PUBLISH_UNANSWERED(Reason.PUBLISH_STALLED, Runbook.OUTBOX_BACKLOG, Effect.STATE, Disclosure.ALL),

	PUBLISH_OVER_QUOTA(Reason.PUBLISH_STALLED, Runbook.QUOTA, Effect.STATE, Disclosure.ALL),

	TOPICS_REFUSED(Reason.PUBLISH_STALLED, Runbook.OUTBOX_BACKLOG, Effect.STATE, Disclosure.ALL),

	PUBLISH_CONNECTION(Reason.PUBLISH_CONNECTION, Runbook.PUBLISH_CONNECTION, Effect.STATE, Disclosure.ALLOWED_DETAIL),

	// Leaders and standbys

	OTHER_BROKER(Reason.OTHER_BROKER, Runbook.OTHER_BROKER, Effect.STATE, Disclosure.NOTHING),

	LEADER_LOCK(Reason.LEADER_LOCK, null, Effect.STATE, Disclosure.NOTHING),

	TAKEOVER_FAILED(Reason.TAKEOVER_FAILED, Runbook.TAKEOVER_FAILED, Effect.STATE, Disclosure.NOTHING),

	IMPORT_PENDING(Reason.IMPORT_PENDING, null, Effect.STATE, Disclosure.NOTHING),

	// Providers of routes and sessions

	PROVIDER_FAILING(Reason.TOPOLOGY_PROVIDER, Runbook.PROVIDED_ROUTES, Effect.STATE, Disclosure.NOTHING),

	PROVIDER_AWAITED(Reason.TOPOLOGY_PROVIDER, Runbook.PROVIDED_ROUTES, Effect.HEALTH, Disclosure.NOTHING),

	ENTRY_REFUSED(Reason.TOPOLOGY_ENTRY, Runbook.PROVIDED_ROUTES, Effect.STATE,
			Disclosure.only("a change of the session's routes is refused"));

	private final Reason reason;

	final @Nullable Runbook runbook;

	final Effect effect;

	final Disclosure disclosure;

	final List<ProblemKind> causes;

	/**
	 * Creates an entry.
	 * @param runbook the runbook whose address ends the remedy. It is {@code null} only
	 * for older kinds, whose texts must not change
	 * @param disclosure what the customer of a provided session may read
	 * @param causes the kinds that can bring this one about. While such a cause lasts,
	 * operators see the cause alone, since no other remedy would help. A cause is
	 * declared before its consequences, so there is no cycle
	 */
	ProblemKind(Reason reason, @Nullable Runbook runbook, Effect effect, Disclosure disclosure, ProblemKind... causes) {
		this.reason = reason;
		this.runbook = runbook;
		this.effect = effect;
		this.disclosure = disclosure;
		this.causes = List.of(causes);
	}

	public Reason reason() {
		return this.reason;
	}

	/** What a problem degrades. The meter of degradations counts it in each case. */
	enum Effect {

		/**
		 * The session's state and its health. Unless it is
		 * {@link ProblemList#pollWhileDegraded polled}, the problem is also in the
		 * session's snapshot, and its beginning and end are events.
		 */
		STATE,

		/** Only health. */
		HEALTH,

		/** Nothing. The problem is a warning, which its check logs itself. */
		NONE

	}

}
