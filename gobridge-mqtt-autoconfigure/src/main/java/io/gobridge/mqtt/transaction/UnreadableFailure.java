package io.gobridge.mqtt.transaction;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Replaces an exception of the application whose {@code getMessage()} throws, or that
 * contains such an exception. Failure handling, logging, dead letters and
 * {@code CompletableFuture} all call that method. If it threw there, the MQTT message
 * would be neither acknowledged nor retried.
 */
@SuppressWarnings("serial")
public final class UnreadableFailure extends RuntimeException {

	/** How many causes are replaced at most, since causes may form a cycle. */
	private static final int MAX_DEPTH = 16;

	private UnreadableFailure(Throwable original, @Nullable Throwable cause) {
		super(hasText(original) ? original.toString() : original.getClass().getName() + ", whose getMessage() throws",
				cause);
		setStackTrace(original.getStackTrace());
	}

	/**
	 * Returns a readable replacement, or the failure itself if it and all its nested
	 * exceptions can be read.
	 */
	public static Throwable replace(Throwable failure) {
		return replace(failure, MAX_DEPTH);
	}

	private static Throwable replace(Throwable failure, int depth) {
		if (isReadable(failure, Collections.newSetFromMap(new IdentityHashMap<>()))) {
			return failure;
		}
		Throwable cause = failure.getCause();
		return new UnreadableFailure(failure, (cause != null && depth > 0) ? replace(cause, depth - 1) : null);
	}

	private static boolean isReadable(Throwable failure, Set<Throwable> seen) {
		return DatabaseFailures.causes(failure)
			.stream()
			.filter(seen::add)
			.allMatch((cause) -> hasText(cause)
					&& Stream.of(cause.getSuppressed()).allMatch((suppressed) -> isReadable(suppressed, seen)));
	}

	private static boolean hasText(Throwable failure) {
		try {
			failure.getMessage();
			failure.toString();
			return true;
		}
		catch (RuntimeException | StackOverflowError ex) {
			return false;
		}
	}

}
