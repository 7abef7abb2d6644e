package io.gobridge.mqtt.router.traffic;

/** What has become of a message on one route. The endpoint shows these names. */
public enum ArrivalOutcome {

	/** It waits for its handler, or the handler has it. */
	PENDING,

	/** An attempt has failed, and another follows. */
	RETRYING,

	HANDLED,

	/** The route had handled its key before. */
	DUPLICATE,

	/** An interceptor has skipped it. */
	SKIPPED,

	DEAD_LETTERED,

	/** It was stored for a later retry. */
	RETRY_LATER,

	DROPPED,

	/** Its message expiry ran out in the inbox. */
	EXPIRED,

	/** An operator has discarded it. */
	DISCARDED,

	/** It was left to the broker. If it is delivered again, that is a new arrival. */
	LEFT,

	/** It is too large or malformed, so no route gets it. */
	REFUSED;

	boolean isOpen() {
		return this == PENDING || this == RETRYING;
	}

}
