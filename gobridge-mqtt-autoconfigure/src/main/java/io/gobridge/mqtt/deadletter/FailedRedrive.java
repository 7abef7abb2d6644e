package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * A redrive that has failed, so that the dead letter stays in its store. Long texts are
 * truncated, as in the dead letter itself.
 *
 * @param at when it failed, with millisecond precision
 * @param message why it failed, in the engine's words
 * @param exceptionClass the class of the exception, or {@code null} if there was none
 * @param exceptionMessage the message of the exception or the reason of the rejection, or
 * {@code null} if there is none
 * @param valueFree whether the engine wrote the exception's message without quoting a
 * payload, correlation data or user property value. The endpoint shows such a message to
 * everybody
 */
public record FailedRedrive(Instant at, String message, @Nullable String exceptionClass,
		@Nullable String exceptionMessage, boolean valueFree) {

	/**
	 * Truncates the time and the texts to what can be stored.
	 */
	public FailedRedrive {
		at = at.truncatedTo(ChronoUnit.MILLIS);
		message = Objects.requireNonNull(DeadLetterMetadata.storable(message, DeadLetterMetadata.MAX_MESSAGE));
		exceptionClass = DeadLetterMetadata.storable(exceptionClass, DeadLetterMetadata.MAX_CLASS);
		exceptionMessage = DeadLetterMetadata.storable(exceptionMessage, DeadLetterMetadata.MAX_MESSAGE);
	}

	/** Omits the exception's message, which may quote a payload. */
	@Override
	public String toString() {
		return "redrive that failed at " + this.at;
	}

}
