package io.gobridge.mqtt.route;

import io.gobridge.mqtt.route.key.MissingKeyException;
import io.gobridge.mqtt.runtime.ValueFreeText;

/**
 * A route that de-duplicates cannot tell whether it has handled a message. The handler
 * was not called. The message is not retried, and becomes a dead letter whatever
 * {@code on-failure} says, unless an {@link MqttFailureHandler} decides otherwise.
 *
 * @see MqttRoute#deduplicateBy()
 */
public final class MqttDeduplicationException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final boolean keyReused;

	private MqttDeduplicationException(String message, boolean keyReused) {
		super(message);
		this.keyReused = keyReused;
	}

	static MqttDeduplicationException missing(MissingKeyException failure) {
		return ValueFreeText.mark(new MqttDeduplicationException(String.valueOf(failure.getMessage()), false));
	}

	static MqttDeduplicationException reused(String expression) {
		return ValueFreeText.mark(new MqttDeduplicationException("A message on this topic with the same '" + expression
				+ "' but another payload was handled before. If this one is new too, redrive it. If copies differ, let a "
				+ "failure handler answer DUPLICATE", true));
	}

	/**
	 * Returns whether the message's key was reused, as opposed to missing.
	 * @return {@code true} if the key is already stored with another payload,
	 * {@code false} if the message has no key
	 */
	public boolean isKeyReused() {
		return this.keyReused;
	}

}
