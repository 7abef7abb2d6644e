package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import org.springframework.util.function.ThrowingConsumer;

/**
 * Waits for conditions and parallel actions in the end-to-end benchmark.
 */
final class Await {

	/**
	 * The default timeout. It is long, since many JVMs may be starting on few processors.
	 */
	static final Duration TIMEOUT = Duration.ofMinutes(5);

	private Await() {
	}

	/** Checks the condition at intervals that grow to a quarter of a second. */
	static void until(String what, Callable<Boolean> condition) throws Exception {
		until(what, TIMEOUT, condition);
	}

	static void until(String what, Duration timeout, Callable<Boolean> condition) throws Exception {
		long end = System.nanoTime() + timeout.toNanos();
		for (long pause = 10; !condition.call(); pause = Math.min(pause * 3 / 2, 250)) {
			if (System.nanoTime() > end) {
				throw new TimeoutException("Waited " + timeout.toSeconds() + " s for " + what);
			}
			Thread.sleep(pause);
		}
	}

	/** Runs an action for all items at the same time. */
	static <T> void all(List<T> items, ThrowingConsumer<T> action) {
		CompletableFuture
			.allOf(items.stream()
				.map((item) -> CompletableFuture.runAsync(() -> action.accept(item),
						(task) -> new Thread(task).start()))
				.toArray(CompletableFuture<?>[]::new))
			.join();
	}

}
