package io.gobridge.mqtt.route.key;

/**
 * A {@code deduplicateBy} expression finds no key in a message. The route reports it as
 * an {@code MqttDeduplicationException}.
 */
public final class MissingKeyException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	MissingKeyException(String expression, String problem) {
		super("The message has no key: '" + expression + "' " + problem + ". Correct the publisher, or deduplicateBy",
				null, false, false);
	}

}
