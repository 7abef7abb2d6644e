package io.gobridge.mqtt.route.payload;

import org.jspecify.annotations.Nullable;

/**
 * A payload cannot be converted. The route reports it as an
 * {@code MqttConversionException} with the same message and reason.
 */
public final class UnreadablePayloadException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient @Nullable Exception reason;

	private final boolean valueFree;

	UnreadablePayloadException(String message) {
		this(message, null);
	}

	UnreadablePayloadException(String message, @Nullable Exception reason) {
		this(message, reason, true);
	}

	UnreadablePayloadException(String message, @Nullable Exception reason, boolean valueFree) {
		super(message, null, false, false);
		this.reason = reason;
		this.valueFree = valueFree;
	}

	/** Whether this exception's message is known to contain no data of the payload. */
	public boolean isValueFree() {
		return this.valueFree;
	}

	/** The exception of the converter, which may quote the payload. */
	public @Nullable Exception reason() {
		return this.reason;
	}

}
