package io.gobridge.mqtt.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import static org.awaitility.Awaitility.await;

/**
 * Refuses the engine every new thread, with the error that the JVM throws at a limit on
 * processes. The test itself still gets threads.
 */
public final class ThreadShortage implements AutoCloseable {

	private final Runnable usual = ThreadStarter.admission;

	private final AtomicInteger refusals = new AtomicInteger();

	public void begin() {
		ThreadStarter.admission = () -> {
			this.refusals.incrementAndGet();
			throw new OutOfMemoryError("unable to create native thread");
		};
	}

	/** Waits until two more starts have been refused. */
	public void awaitRetries() {
		int before = this.refusals.get();
		await().until(() -> this.refusals.get() >= before + 2);
	}

	/** Ends the shortage, and waits until threads start without delay again. */
	@Override
	public void close() {
		ThreadStarter.admission = this.usual;
		// The starter postpones new starts for a moment after the last delayed one.
		Thread runner;
		do {
			CompletableFuture<Thread> behind = new CompletableFuture<>();
			ThreadStarter.SHARED.run(() -> behind.complete(Thread.currentThread()));
			runner = behind.join();
		}
		while (runner != Thread.currentThread());
	}

}
