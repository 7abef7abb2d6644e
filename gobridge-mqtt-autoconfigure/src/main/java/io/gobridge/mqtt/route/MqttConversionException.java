package io.gobridge.mqtt.route;

import org.jspecify.annotations.Nullable;

/**
 * The payload, a topic variable, a header or a user property cannot be converted to the
 * type that the handler declares. The delivery is not retried. The handler was not
 * called, unless it got {@code null} for an empty payload and threw a
 * {@link NullPointerException}.
 * <p>
 * The exceptions of converters often quote the payload. To keep it out of the log, they
 * are neither the cause of this exception nor part of its message.
 */
public class MqttConversionException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient @Nullable Throwable reason;

	/**
	 * Creates an exception that was not caused by a converter.
	 * @param message says what could not be converted, without quoting the content
	 */
	public MqttConversionException(String message) {
		this(message, null);
	}

	/**
	 * Creates an exception.
	 * @param message says what could not be converted, without quoting the content
	 * @param reason the exception of the converter
	 */
	public MqttConversionException(String message, @Nullable Throwable reason) {
		super(message);
		this.reason = reason;
	}

	/**
	 * The exception of the converter. Its message may quote the payload.
	 * @return the exception, or {@code null}
	 */
	public @Nullable Throwable reason() {
		return this.reason;
	}

}
