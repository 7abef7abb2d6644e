package io.gobridge.mqtt.route.payload;

import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionException;

/**
 * A value in a message can mean several things, or nothing that its type can hold. The
 * exception's message has the cause and the remedy, and never the value.
 */
public final class RefusedValueException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/** Takes a clause without an initial capital, followed by the remedy. */
	public RefusedValueException(String message) {
		super(message, null, false, false);
	}

	/** Returns the message of the refusal that has caused a failure, if one has. */
	public static @Nullable String explain(@Nullable Throwable failure) {
		return (failure != null
				&& NestedExceptionUtils.getMostSpecificCause(failure) instanceof RefusedValueException refusal)
						? refusal.getMessage() : null;
	}

	/** Adds the remedy to the error about a topic variable or user property. */
	public static String appendTo(String text, @Nullable Throwable failure) {
		String refusal = explain(failure);
		if (refusal != null) {
			return text + ": " + refusal;
		}
		return (failure instanceof ConversionException) ? text + ". Declare a String, or add a Converter bean" : text;
	}

}
