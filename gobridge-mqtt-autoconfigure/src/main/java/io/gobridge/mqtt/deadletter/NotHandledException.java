package io.gobridge.mqtt.deadletter;

/**
 * Internal. Carries the step at which a redrive has failed, such as conversion or
 * validation, from the route to the caller of the redrive.
 */
public final class NotHandledException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Wraps the failure of one step of a redrive.
	 * @param message describes the step, without quoting the payload or other sensitive
	 * values
	 * @param cause the exception of that step
	 */
	public NotHandledException(String message, Throwable cause) {
		super(message, cause, false, false);
	}

}
