package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.Locale;

/**
 * Something that keeps a connected session from doing all that it should, and how to fix
 * it.
 *
 * @param reason the kind of problem
 * @param subject which of several, a route or a filter; empty if there is only one
 * @param problem what is wrong, for an operator; holds no secret and no payload
 * @param remedy what to do about it, as sentences
 * @param since when it began
 */
public record Degradation(Reason reason, String subject, String problem, String remedy, Instant since) {

	/**
	 * Says what is wrong and how to fix it, in one text.
	 * @return the problem and the remedy
	 */
	public String text() {
		return this.remedy.isEmpty() ? this.problem : this.problem + ". " + this.remedy;
	}

	/**
	 * The kinds of problem.
	 */
	public enum Reason {

		/** A wanted subscription is refused, or granted at a lower QoS. */
		SUBSCRIPTIONS,

		/** Wanted messages wait for a route that is not there. */
		MESSAGES_WAIT,

		/** Dead letters cannot be written, so messages stay unacknowledged. */
		DEAD_LETTERS,

		/** Durable messages cannot be sent, or not all of them. */
		OUTBOX,

		/** A message comes back again and again. */
		REDELIVERY_REPEATS,

		/** Filters that are no longer wanted have not been removed yet. */
		REMOVAL_PENDING,

		/** A handler does not end, or does not acknowledge. */
		STUCK_HANDLER,

		/** The Receive Maximum is used up, and nothing is acknowledged. */
		WINDOW_FULL,

		/** Messages that were left to the broker wait for a new connection. */
		RECOVERY_PENDING,

		/** The broker leaves durable messages unanswered, or refuses them for now. */
		PUBLISH_STALLED,

		/** A route waits for a dependency that is unavailable. */
		OUTAGE,

		/** Messages have queued for five seconds, and the broker may drop later ones. */
		BROKER_QUEUEING,

		/** The inbox has reached 80 % of its maximum size. */
		INBOX_FILLING,

		/** The inbox is full or cannot be written, so messages stay unacknowledged. */
		INBOX_BLOCKED,

		/** A file of the inbox is damaged or missing. */
		INBOX_DAMAGED,

		/** An inbox holds a backlog that no route reads. */
		INBOX_STRANDED,

		/**
		 * A route holds back as many messages as it can keep track of, so all of its keys
		 * wait.
		 */
		HOLD_LIMIT,

		/** QoS 0 messages are dropped, because the inbox is too full or too slow. */
		INBOX_DROPPING,

		/** A standby could not take the store directory over. */
		TAKEOVER_FAILED,

		/** A handler still works on a message that an operator has skipped. */
		ABANDONED_CALL,

		/** The oldest message of a route is older than its {@code max-lag}. */
		ROUTE_LAG,

		/** A replica cannot read or renew its lease in the database. */
		LEASE_LAPSED,

		/** The connection for publishing is refused or down. */
		PUBLISH_CONNECTION,

		/** No replica leads until the import of {@code store.import-from} is complete. */
		IMPORT_PENDING,

		/** A standby is set up for another broker than its leader uses. */
		OTHER_BROKER,

		/** A provider of routes fails or hangs, or has yet to answer in a standby. */
		TOPOLOGY_PROVIDER,

		/** An entry in the providers' answer is refused. */
		TOPOLOGY_ENTRY,

		/** The inbox lacks the room to keep handled messages for its whole retention. */
		RETENTION_SHORT;

		/**
		 * The value of the {@code reason} tag of the meter.
		 * @return the reason in kebab case
		 */
		public String tag() {
			return name().toLowerCase(Locale.ROOT).replace('_', '-');
		}

	}

}
