package io.gobridge.mqtt.route;

import org.jspecify.annotations.Nullable;

/**
 * A method, or one of its parameters, cannot be used in a handler. Whoever knows the
 * route reports it to the application.
 */
final class InvalidHandlerException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String reason;

	private final String remedy;

	InvalidHandlerException(String reason, String remedy) {
		this(reason, remedy, null);
	}

	InvalidHandlerException(String reason, String remedy, @Nullable Throwable cause) {
		super(reason + ". " + remedy, cause);
		this.reason = reason;
		this.remedy = remedy;
	}

	/** Returns the same failure, naming the parameter. */
	InvalidHandlerException at(String parameter) {
		return new InvalidHandlerException(parameter + ": " + this.reason, this.remedy, getCause());
	}

	String reason() {
		return this.reason;
	}

	String remedy() {
		return this.remedy;
	}

}
