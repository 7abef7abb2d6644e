package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ReflectionUtils;

/**
 * Threads that wait for a store, so that the engine's threads do not. They end when idle.
 */
public final class StoreThreads implements Executor, AutoCloseable {

	private static final int THREADS = 4;

	private static final int SECONDS = 10;

	private final ThreadPoolExecutor executor;

	/**
	 * Creates the pool; threads are started on demand.
	 * @param name the prefix of their names
	 */
	public StoreThreads(String name) {
		AtomicInteger number = new AtomicInteger();
		// Not the class loader of the web application that happens to need it first.
		this.executor = Threads.pool(THREADS, Duration.ofSeconds(SECONDS),
				(task) -> Threads.detached(name + number.incrementAndGet(), StoreThreads.class.getClassLoader(), task));
	}

	/**
	 * Runs work on a new thread, which selects no tenant, and waits for it. The waiting
	 * callers bound these threads, and a long search delays no write of the engine.
	 */
	static <T extends @Nullable Object> T callDetached(Supplier<T> work) {
		FutureTask<T> task = new FutureTask<>(work::get);
		AtomicBoolean taken = new AtomicBoolean();
		Thread thread = Threads.detached("gobridge-mqtt-jdbc-call", null, () -> {
			if (taken.compareAndSet(false, true)) {
				task.run();
			}
		});
		BooleanSupplier started = Threads.start(thread);
		boolean interrupted = false;
		try {
			while (true) {
				try {
					return task.get();
				}
				catch (InterruptedException ex) {
					interrupted = true;
					// Only a refused thread is given up, not one that is about to run.
					if (!started.getAsBoolean() && taken.compareAndSet(false, true)) {
						throw new StoreException(StoreException.Kind.UNAVAILABLE, "in the default database",
								"got no thread before its caller was interrupted",
								"Raise the limit on processes or memory.", ex);
					}
					// Ends a wait for the pool. The caller still needs the outcome.
					thread.interrupt();
				}
				catch (ExecutionException ex) {
					ReflectionUtils.rethrowRuntimeException(ex.getCause());
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public void execute(Runnable task) {
		this.executor.execute(task);
	}

	/**
	 * Gives submitted tasks some time to finish.
	 */
	@Override
	public void close() {
		this.executor.shutdown();
		try {
			if (!this.executor.awaitTermination(SECONDS, TimeUnit.SECONDS)) {
				this.executor.shutdownNow();
			}
		}
		catch (InterruptedException ex) {
			this.executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

}
