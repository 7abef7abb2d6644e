package io.gobridge.mqtt.route.method;

import org.jspecify.annotations.Nullable;

/**
 * A method, or one of its parameters, cannot be used in a handler. Callers that know the
 * route turn this into an {@code InvalidRouteException} for the application.
 */
public final class InvalidHandlerException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String reason;

	private final String remedy;

	public InvalidHandlerException(String reason, String remedy) {
		this(reason, remedy, null);
	}

	public InvalidHandlerException(String reason, String remedy, @Nullable Throwable cause) {
		super(reason + ". " + remedy, cause);
		this.reason = reason;
		this.remedy = remedy;
	}

	/** Returns a copy of this exception whose message also names the given parameter. */
	public InvalidHandlerException at(String parameter) {
		return new InvalidHandlerException(parameter + ": " + this.reason, this.remedy, getCause());
	}

	public String reason() {
		return this.reason;
	}

	public String remedy() {
		return this.remedy;
	}

}
