package io.gobridge.mqtt.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * The result of redriving a dead letter.
 *
 * @param id the identifier of the dead letter
 * @param outcome what became of it
 * @param message why it was not handled or deleted, in our own words
 * @param failure what the handler threw or rejected the message with, or a standby's
 * refusal; otherwise {@code null}
 */
public record RedriveResult(String id, Outcome outcome, @Nullable String message, @Nullable Throwable failure) {

	/**
	 * The result of redriving a dead letter.
	 */
	public enum Outcome {

		/** Handled and deleted. */
		HANDLED,

		/** Not handled; the record stays. */
		FAILED,

		/** Handled, but the record is still there: delete it. */
		NOT_DELETED,

		/** There is no such dead letter. */
		NOT_FOUND

	}

}
