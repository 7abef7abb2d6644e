package io.gobridge.mqtt.router.dispatch;

import io.gobridge.mqtt.deadletter.CauseChain;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a kind of failure by its exception class and line of code. It omits the
 * exception's message, which may quote application data.
 *
 * @param exceptionClass the full name of the class that the handler threw
 * @param line the stack frame of the application's code, or {@code null} if the stack
 * trace has none
 */
public record FailureCause(String exceptionClass, @Nullable String line) {

	public static FailureCause of(Throwable failure) {
		return new FailureCause(failure.getClass().getName(), CauseChain.applicationLine(failure));
	}

	/**
	 * Whether two causes are the same. If either lacks a line, the class decides, since
	 * HotSpot omits the stack trace of a frequent {@code NullPointerException}.
	 */
	public boolean matches(FailureCause other) {
		return this.exceptionClass.equals(other.exceptionClass)
				&& (this.line == null || other.line == null || this.line.equals(other.line));
	}

	/** The inverse of {@link #toString()}. */
	public static FailureCause parse(String text) {
		String[] parts = text.split(" at ", 2);
		return new FailureCause(parts[0], (parts.length > 1) ? parts[1] : null);
	}

	@Override
	public String toString() {
		return (this.line != null) ? this.exceptionClass + " at " + this.line : this.exceptionClass;
	}

}
