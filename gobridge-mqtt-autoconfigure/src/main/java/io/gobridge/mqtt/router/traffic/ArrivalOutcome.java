package io.gobridge.mqtt.router.traffic;

/** What has become of a message on one route. The endpoint shows these names. */
public enum ArrivalOutcome {

	/** The message waits for its handler, or is being handled. */
	PENDING,

	/** An attempt has failed, and another follows. */
	RETRYING,

	HANDLED,

	/** The route had already handled a message with the same de-duplication key. */
	DUPLICATE,

	/** An interceptor has skipped the message. */
	SKIPPED,

	DEAD_LETTERED,

	/** The message was stored for a later retry. */
	RETRY_LATER,

	DROPPED,

	/** The Message Expiry Interval ran out while the message was in the inbox. */
	EXPIRED,

	/** An operator has discarded the message. */
	DISCARDED,

	/**
	 * The message was not acknowledged. If the broker redelivers it, that is a new
	 * arrival.
	 */
	LEFT,

	/** The message is too large or malformed, so no route gets it. */
	REFUSED;

	boolean isOpen() {
		return this == PENDING || this == RETRYING;
	}

}
