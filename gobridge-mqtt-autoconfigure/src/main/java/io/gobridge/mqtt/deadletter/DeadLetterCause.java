package io.gobridge.mqtt.deadletter;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * One exception in the chain of causes of a dead letter. For a message that was skipped
 * in its handler, the class is {@link Thread} and the frames say where the handler was.
 *
 * @param exceptionClass the full name of the exception's class
 * @param message the beginning of the exception's message, or {@code null} if it has no
 * readable message
 * @param frames the top frames of its stack, followed by the lower frames at which the
 * stack enters the application or a library. Each frame is a text such as
 * {@code com.example.A.b(A.java:12)}
 * @param omittedFrames how many frames of the stack are not among the {@code frames}
 * @param valueFree whether the engine wrote the message without quoting a payload,
 * correlation data or user property value. The endpoint shows such a message to everybody
 */
public record DeadLetterCause(String exceptionClass, @Nullable String message, List<String> frames, int omittedFrames,
		boolean valueFree) {

	/**
	 * Takes an unmodifiable copy of the frames.
	 */
	public DeadLetterCause {
		frames = List.copyOf(frames);
	}

	/** Omits the message, which may quote a payload. */
	@Override
	public String toString() {
		return "cause " + this.exceptionClass;
	}

}
