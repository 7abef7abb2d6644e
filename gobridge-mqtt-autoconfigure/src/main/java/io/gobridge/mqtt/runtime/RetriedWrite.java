package io.gobridge.mqtt.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Repeats an asynchronous write until it succeeds or is given up. Attempts never overlap.
 * Their futures are not chained to each other, since the chain would keep growing during
 * a long outage.
 *
 * @param <T> the result of the write
 * @param attempt makes one attempt
 * @param again decides whether to retry, given the failure and whether it was the first
 * attempt
 * @param pause runs the next attempt when it is due
 */
public record RetriedWrite<T extends @Nullable Object>(Supplier<CompletableFuture<T>> attempt,
		BiPredicate<Throwable, Boolean> again, Executor pause) {

	/**
	 * Makes the first attempt on this thread, and returns a future with the outcome of
	 * the last attempt.
	 */
	public CompletableFuture<T> start() {
		CompletableFuture<T> written = new CompletableFuture<>();
		run(written, true);
		return written;
	}

	private void run(CompletableFuture<T> written, boolean first) {
		this.attempt.get().whenComplete((result, failure) -> {
			if (failure != null && this.again.test(failure, first)) {
				this.pause.execute(() -> run(written, false));
			}
			else {
				Futures.complete(written, result, failure);
			}
		});
	}

}
