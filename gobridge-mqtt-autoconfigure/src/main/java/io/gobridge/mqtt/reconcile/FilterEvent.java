package io.gobridge.mqtt.reconcile;

/**
 * What can happen to a filter. The effect of each event is in the tables of
 * {@link BrokerState} and {@link LedgerState}.
 */
enum FilterEvent {

	/** The plan wants it. */
	WANT,

	/** The plan no longer wants it. */
	DROP,

	/** A connection resumes the broker's session. */
	RESUME,

	/** A connection begins a new session at the broker. */
	BEGIN,

	/** A SUBSCRIBE is sent. */
	SUBSCRIBE,

	/** A SUBSCRIBE is sent to find out whether the QoS is still lower than wanted. */
	PROBE,

	/** A packet with it must not be sent on this connection. */
	EXCLUDE,

	/** SUBACK: granted, at any QoS. */
	GRANT,

	/** SUBACK: refused. */
	REFUSE,

	/** From now on, its remaining messages become dead letters. */
	DRAIN,

	/** A time has passed. */
	PASS,

	/** An UNSUBSCRIBE is sent. */
	UNSUBSCRIBE,

	/** UNSUBACK: it no longer exists, or never did. */
	GONE,

	/** UNSUBACK: it was not removed, or not all of its messages are settled. */
	STAY,

	/** A packet was not answered. */
	SILENCE,

	/** Its UNSUBSCRIBE ends the connection, so it counts as gone. */
	ABANDON,

	/** The ledger is told to remember it. */
	RECORD,

	/** The ledger is told to forget it. */
	FORGET,

	/** The ledger has written the change. */
	WRITTEN,

	/** The ledger may or may not have written the change. */
	NOT_WRITTEN,

	/** The ledger was read, and has it. */
	FOUND,

	/** The ledger was read, and does not have it. */
	MISSED

}
