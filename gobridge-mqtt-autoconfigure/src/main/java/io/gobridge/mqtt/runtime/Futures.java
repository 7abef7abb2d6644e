package io.gobridge.mqtt.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/** Completes futures, and unwraps their failures. */
public final class Futures {

	private Futures() {
	}

	/** Returns the cause of a {@link CompletionException}, or any other failure as is. */
	public static Throwable unwrap(Throwable failure) {
		Throwable cause = failure.getCause();
		return (failure instanceof CompletionException && cause != null) ? cause : failure;
	}

	/**
	 * Throws a failure as it is. Only a throwable that is neither an exception nor an
	 * error is wrapped.
	 */
	public static void rethrow(Throwable failure) throws Exception {
		if (failure instanceof Error error) {
			throw error;
		}
		throw (failure instanceof Exception exception) ? exception : new CompletionException(failure);
	}

	/** Waits for the result, and throws an unchecked failure without its wrapper. */
	public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
		try {
			return future.join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
		}
	}

	/** Fails a future if there is a failure, and otherwise gives it the value. */
	public static <T extends @Nullable Object> void complete(CompletableFuture<T> future, @Nullable T value,
			@Nullable Throwable failure) {
		if (failure != null) {
			future.completeExceptionally(failure);
		}
		else {
			future.complete(value);
		}
	}

	/**
	 * Returns a copy of a future for the application. Its callbacks run on the given
	 * threads, and not on the shared thread that completes the original.
	 */
	public static <T> CompletableFuture<T> completingOn(Executor threads, CompletableFuture<T> future) {
		return future.isDone() ? future.copy() : future.whenCompleteAsync((value, failure) -> {
		}, threads);
	}

}
