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

	/** A replica cannot read or renew its lease. */
	LEASE_LAPSED(Reason.LEASE_LAPSED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOTHING),

	// The inbox

	/** The inbox, or its volume, has no room left. */
	INBOX_FULL(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	/** The inbox's disk does not answer. */
	INBOX_DISK_STALLED(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	/** The inbox's database does not answer. */
	INBOX_DATABASE_STALLED(Reason.INBOX_BLOCKED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOT_STORED,
			LEASE_LAPSED),

	/** The inbox's files cannot be read or written. */
	INBOX_FAILING(Reason.INBOX_BLOCKED, Runbook.INBOX_FULL, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	/** The inbox's directory was deleted or moved while in use. */
	INBOX_GONE(Reason.INBOX_BLOCKED, null, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	/** A replica has the lease, but cannot open the inbox. */
	INBOX_NOT_OPEN(Reason.INBOX_BLOCKED, Runbook.LEASE_LAPSED, Effect.STATE, Disclosure.NOT_STORED, LEASE_LAPSED),

	/** The inbox is nearly full. */
	INBOX_FILLING(Reason.INBOX_FILLING, Runbook.INBOX_FULL, Effect.STATE, Disclosure.only("the inbox is nearly full"),
			INBOX_FULL),

	/** The inbox lacks the room to keep handled messages for its whole retention. */
	RETENTION_SHORT(Reason.RETENTION_SHORT, Runbook.INBOX_FULL, Effect.NONE, Disclosure.NOTHING),

	/** The inbox cannot take QoS 0 messages. */
	INBOX_DROPPING(Reason.INBOX_DROPPING, Runbook.INBOX_DROPPING, Effect.STATE,
			Disclosure.only("QoS 0 messages are dropped")),

	/** Messages of the inbox were found damaged or missing. */
	INBOX_DAMAGED(Reason.INBOX_DAMAGED, Runbook.INBOX_DAMAGED, Effect.STATE, Disclosure.NOTHING),

	/** An inbox has messages, but no session reads it. */
	INBOX_WITHOUT_SESSION(Reason.INBOX_STRANDED, Runbook.INBOX_STRANDED, Effect.STATE, Disclosure.NOTHING),

	/** The session's inbox has messages that no route reads. */
	BACKLOG_WITHOUT_ROUTE(Reason.INBOX_STRANDED, Runbook.INBOX_STRANDED, Effect.STATE, Disclosure.NOTHING),

	// Receiving and handling

	/**
	 * The broker's subscriptions differ from those that are wanted. Found through
	 * {@link ProblemList#pollWhileDegraded}.
	 */
	SUBSCRIPTIONS(Reason.SUBSCRIPTIONS, null, Effect.STATE, Disclosure.ALL),

	/**
	 * Messages of a wanted filter wait for a route. Found through
	 * {@link ProblemList#pollWhileDegraded}.
	 */
	MESSAGES_WAIT(Reason.MESSAGES_WAIT, null, Effect.STATE, Disclosure.ALL),

	/** A route waits for a dependency, or because most of its keys fail. */
	OUTAGE(Reason.OUTAGE, Runbook.OUTAGE, Effect.STATE,
			Disclosure.subjectAnd("messages wait, since the application cannot handle them now"), LEASE_LAPSED),

	/** A route holds so many messages that all of its keys wait. */
	HOLD_LIMIT(Reason.HOLD_LIMIT, Runbook.HELD_KEYS, Effect.STATE, Disclosure.ALL, OUTAGE),

	/** A route's oldest message is older than its {@code max-lag}. */
	ROUTE_LAG(Reason.ROUTE_LAG, Runbook.ROUTE_LAG, Effect.STATE, Disclosure.ALL),

	/** Dead letters cannot be written. */
	DEAD_LETTERS(Reason.DEAD_LETTERS, null, Effect.STATE,
			Disclosure.only("dead letters cannot be written, so failed messages wait"), LEASE_LAPSED),

	/** A message fails on one connection after another. */
	REDELIVERY_REPEATS(Reason.REDELIVERY_REPEATS, null, Effect.STATE, Disclosure.ALL),

	/** A handler still runs, although an operator has skipped its message. */
	ABANDONED_CALL(Reason.ABANDONED_CALL, Runbook.STUCK_HANDLER, Effect.STATE, Disclosure.ALL),

	/** A handler does not end, or does not acknowledge. */
	STUCK_HANDLER(Reason.STUCK_HANDLER, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING),

	/** Unacknowledged messages keep the broker from sending more. */
	WINDOW_FULL(Reason.WINDOW_FULL, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING, LEASE_LAPSED, INBOX_FULL,
			INBOX_DISK_STALLED, INBOX_DATABASE_STALLED, INBOX_FAILING, INBOX_GONE, INBOX_NOT_OPEN, MESSAGES_WAIT,
			OUTAGE, DEAD_LETTERS, STUCK_HANDLER),

	/** Messages that were left to the broker wait for a new connection. */
	RECOVERY_PENDING(Reason.RECOVERY_PENDING, Runbook.STUCK_HANDLER, Effect.HEALTH, Disclosure.NOTHING),

	/** Messages are piling up, so the broker may drop later messages. */
	BROKER_QUEUEING(Reason.BROKER_QUEUEING, Runbook.BROKER_QUEUEING, Effect.NONE, Disclosure.NOTHING),

	// Publishing

	/** The outbox fails, or holds a message that the broker does not accept. */
	OUTBOX(Reason.OUTBOX, null, Effect.STATE, Disclosure.only("not all durable messages can be sent"), LEASE_LAPSED),

	/** The broker does not answer a durable publish. */
	PUBLISH_UNANSWERED(Reason.PUBLISH_STALLED, Runbook.OUTBOX_BACKLOG, Effect.STATE, Disclosure.ALL),

	/** The broker temporarily refuses durable publishes, as when a quota is exceeded. */
	PUBLISH_OVER_QUOTA(Reason.PUBLISH_STALLED, Runbook.QUOTA, Effect.STATE, Disclosure.ALL),

	/** The broker refuses the durable publishes of some topics. */
	TOPICS_REFUSED(Reason.PUBLISH_STALLED, Runbook.OUTBOX_BACKLOG, Effect.STATE, Disclosure.ALL),

	/** The second connection is down, or the broker refuses this instance. */
	PUBLISH_CONNECTION(Reason.PUBLISH_CONNECTION, Runbook.PUBLISH_CONNECTION, Effect.STATE,
			Disclosure.CONNECTION_FAILURE),

	// Leaders and standbys

	/** A standby is set up for another broker than its leader. */
	OTHER_BROKER(Reason.OTHER_BROKER, Runbook.OTHER_BROKER, Effect.STATE, Disclosure.NOTHING),

	/** A standby could not take over its store directory or inbox. */
	TAKEOVER_FAILED(Reason.TAKEOVER_FAILED, Runbook.TAKEOVER_FAILED, Effect.STATE, Disclosure.NOTHING),

	/** The import of {@code store.import-from} is incomplete. */
	IMPORT_PENDING(Reason.IMPORT_PENDING, null, Effect.STATE, Disclosure.NOTHING),

	// Providers of routes and sessions

	/** A provider fails or hangs. */
	PROVIDER_FAILING(Reason.TOPOLOGY_PROVIDER, Runbook.PROVIDED_ROUTES, Effect.STATE, Disclosure.NOTHING),

	/**
	 * A standby's providers have not answered yet. Found through
	 * {@link ProblemList#poll}.
	 */
	PROVIDER_AWAITED(Reason.TOPOLOGY_PROVIDER, Runbook.PROVIDED_ROUTES, Effect.HEALTH, Disclosure.NOTHING),

	/** A provided route or session is refused. */
	ENTRY_REFUSED(Reason.TOPOLOGY_ENTRY, Runbook.PROVIDED_ROUTES, Effect.STATE,
			Disclosure.only("a change of the session's routes is refused"));

	private final Reason reason;

	final @Nullable Runbook runbook;

	final Effect effect;

	final Disclosure disclosure;

	final List<ProblemKind> causes;

	/**
	 * Creates an entry.
	 * @param runbook the runbook whose address is appended to the remedy. It is
	 * {@code null} only for kinds that were released without a runbook, since their texts
	 * must not change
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

	/** Returns the name of this kind for applications, meters and alerts. */
	public Reason reason() {
		return this.reason;
	}

	/**
	 * What a problem degrades. The meter of degradations counts all problems, whatever
	 * their effect.
	 */
	enum Effect {

		/**
		 * The problem degrades both the session's state and its health. It also appears
		 * in the session's snapshot, and events announce its beginning and end. A problem
		 * that is found through {@link ProblemList#pollWhileDegraded} is an exception: it
		 * causes no events, and is in the snapshot only for a provided session.
		 */
		STATE,

		/** The problem degrades the health, but not the session's state. */
		HEALTH,

		/**
		 * The problem degrades nothing. It appears only in the details of health and in
		 * the meter, so the code that reports it has to log it.
		 */
		NONE

	}

}
