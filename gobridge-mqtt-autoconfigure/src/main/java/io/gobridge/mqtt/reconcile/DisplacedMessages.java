package io.gobridge.mqtt.reconcile;

import java.util.List;

import io.gobridge.mqtt.router.settlement.InboundActivity;

/**
 * Port to unwanted messages that still come from filters being removed.
 */
public interface DisplacedMessages {

	/**
	 * The topics of such messages that are not settled yet.
	 * @return all topic names: a filter without a message listed here is forgotten
	 */
	List<String> topics();

	/**
	 * How many such messages have been settled so far; only increases. Each one lets the
	 * broker send another.
	 */
	long settled();

	/**
	 * Whether they are written to a dead-letter store, so that they can be settled.
	 * Without one, an operator has to decide.
	 */
	boolean areKept();

	/**
	 * Whether incoming messages are processed. A stopping session leaves them to the
	 * broker, so the absence of messages proves nothing.
	 */
	boolean areTaken();

	/**
	 * Samples all traffic on the connection, behind which the broker may hold more.
	 */
	InboundActivity activity();

}
