package io.gobridge.mqtt;

import java.util.Locale;

/**
 * The runbooks that a line of the log or a health detail can lead to, one for each kind
 * of trouble that an operator can end.
 */
public enum Runbook {

	/** The broker cannot be reached, or the connection to it was lost. */
	BROKER_AWAY,

	/** The broker does not accept who we are, or what we may do. */
	REFUSED_CREDENTIALS,

	/** The TLS handshake fails. */
	TLS,

	/** Another client uses our client identifier. */
	TAKEOVER,

	/** The broker refuses what would exceed a quota. */
	QUOTA,

	/** Durable messages wait in the outbox for a long time. */
	OUTBOX_BACKLOG,

	/** A handler does not end. */
	STUCK_HANDLER,

	/** A route waits for a dependency that is unavailable. */
	OUTAGE,

	/** The messages of some keys wait for long, while a route handles the others. */
	HELD_KEYS,

	/** Messages have queued for five seconds, and the broker may drop later ones. */
	BROKER_QUEUEING,

	/** Messages fail for good. */
	DEAD_LETTERS_GROWING,

	/** A route reads a value that its publisher may not have meant. */

	/** A store has no room for another record. */
	STORE_FULL,

	/** The inbox is nearly full, full, or cannot be written. */
	INBOX_FULL,

	/** QoS 0 messages are dropped on their way to the inbox. */
	INBOX_DROPPING,

	/** The oldest message of a route is older than its limit. */
	ROUTE_LAG,

	/** A file of the inbox is damaged or missing. */
	INBOX_DAMAGED,

	/** An inbox holds messages that no route reads. */
	INBOX_STRANDED,

	/** A file of the embedded store cannot be read. */
	STORE_DAMAGED,

	/** A standby could not take over its store directory. */
	TAKEOVER_FAILED,

	/** Somebody has to decide before the session connects again. */
	MIGRATION_REQUIRED,

	/** Messages over our limits, or against the rules of MQTT. */
	POISON,

	/** The broker delivers for a subscription that it has confirmed to be gone. */
	ORPHAN_NOT_EFFECTIVE,

	/** The broker has not kept the session. */
	SESSION_LOST,

	/** The broker sends more unacknowledged messages than it was told to. */
	RECEIVE_MAXIMUM_EXCEEDED,

	/** Publishes fail, and their callers may not repeat them. */
	PUBLISH_FAILED,

	/** Messages are dropped for a reason that has no runbook of its own. */
	MESSAGES_DROPPED,

	/** A route runs although an operator has paused it. */
	PAUSE_ENDED,

	/** A replica cannot read or renew its lease. */
	LEASE_LAPSED,

	/** The database has lost commits, such as those of a lease. */
	LEASE_WENT_BACK,

	/** The connection for publishing is refused or down. */
	PUBLISH_CONNECTION,

	/** Replicas that share a lease or an outbox use different brokers. */
	OTHER_BROKER,

	/** No instance of a service is left. Only an alert can tell. */
	SERVICE_GONE,

	/** Mosquitto has dropped messages instead of delivering them. */
	BROKER_DROPPED,

	/** A provider of routes does not answer, or one of its entries is refused. */
	PROVIDED_ROUTES;

	private final String address = "docs/operations/runbooks.md#" + name().toLowerCase(Locale.ROOT).replace('_', '-');

	/**
	 * The path of the runbook in the repository, so that it can stand in a text as it is.
	 */
	@Override
	public String toString() {
		return this.address;
	}

}
