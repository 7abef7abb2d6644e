package io.gobridge.mqtt.deadletter;

/**
 * Internal. A route has handled a dead letter or stored retry, but the inbox has not
 * stored that for its replays.
 */
public final class UnnotedRedriveException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/** Creates it with the text that the result of the redrive shows. */
	public UnnotedRedriveException() {
		super("It was handled, but the inbox could not note that for replays", null, false, false);
	}

}
