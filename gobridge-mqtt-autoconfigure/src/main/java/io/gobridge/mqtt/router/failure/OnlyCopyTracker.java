package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * Counts the replies whose handler will not be called again, so that a stop can wait
 * until they are sent or kept as dead letters. An instance lives from a start until the
 * stop closes the stores, which is after the handlers and the publishes have ended.
 * Thread-safe.
 */
final class OnlyCopyTracker {

	private final AtomicInteger unfinished = new AtomicInteger();

	private final CompletableFuture<Void> closed = new CompletableFuture<>();

	void track(CompletableFuture<?> replies) {
		this.unfinished.incrementAndGet();
		replies.whenComplete((result, failure) -> this.unfinished.decrementAndGet());
	}

	boolean isIdle() {
		return this.unfinished.get() == 0;
	}

	/**
	 * Runs a task after a delay, or at {@link #close} if that comes first. The loop
	 * cancels its timers soon after the close, so the task might otherwise never run.
	 */
	void scheduleUntilClosed(SessionLoop loop, Runnable task, Duration delay) {
		CompletableFuture<Void> due = new CompletableFuture<>();
		CompletableFuture.anyOf(due, this.closed).thenRun(task);
		loop.schedule(() -> due.complete(null), delay);
	}

	void close() {
		this.closed.complete(null);
	}

	boolean isClosed() {
		return this.closed.isDone();
	}

}
