package io.gobridge.mqtt.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link SelfReplacingWorker}.
 */
class SelfReplacingWorkerTests {

	@Test
	void queuedTaskRunsAlthoughThePoolFailedToReplaceItsThread() {
		AtomicInteger threads = new AtomicInteger();
		ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
		pool.setThreadFactory((worker) -> {
			int number = threads.incrementAndGet();
			if (number == 2 || number == 3) {
				throw new OutOfMemoryError("simulated");
			}
			Thread thread = new Thread(new SelfReplacingWorker(worker, pool));
			thread.setUncaughtExceptionHandler((dead, error) -> {
			});
			return thread;
		});
		try {
			CompletableFuture<Void> queued = new CompletableFuture<>();
			pool.execute(() -> {
				pool.execute(() -> queued.complete(null));
				throw new OutOfMemoryError("simulated");
			});
			await().until(queued::isDone);
			assertThat(threads).hasValue(4);
		}
		finally {
			pool.shutdown();
		}
	}

}
