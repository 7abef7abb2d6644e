package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.deadletter.DeadLetterMetadata;

/**
 * Is told about dead letters.
 */
@FunctionalInterface
public interface DeadLetterListener {

	/**
	 * A dead letter is durable. Called by a thread of the store, so it must return at
	 * once.
	 * @param deadLetter what was written
	 */
	void deadLettered(DeadLetterMetadata deadLetter);

}
