package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Creates and starts the engine's threads, and the common kinds of pool. Nothing here
 * throws or blocks for lack of a native thread: the work stays queued in order, and runs
 * exactly once, as soon as the {@link ThreadStarter} gets a thread.
 */
public final class Threads {

	private Threads() {
	}

	/**
	 * Creates a daemon thread, not yet started. It inherits the caller's thread-local
	 * values, so it must not serve another session.
	 * @param loader its context class loader, or {@code null} to inherit the caller's
	 * loader. For a thread that several web applications share, that would be the loader
	 * of whichever application needs the thread first
	 */
	public static Thread daemon(String name, @Nullable ClassLoader loader, Runnable task) {
		return asDaemon(new Thread(task, name), loader);
	}

	/**
	 * Creates a {@link #daemon} thread that inherits no thread-local value. The creating
	 * thread may have selected a tenant's database in an {@link InheritableThreadLocal},
	 * and the new thread must not use that database.
	 */
	public static Thread detached(String name, @Nullable ClassLoader loader, Runnable task) {
		return asDaemon(new Thread(null, task, name, 0, false),
				(loader != null) ? loader : Thread.currentThread().getContextClassLoader());
	}

	private static Thread asDaemon(Thread thread, @Nullable ClassLoader loader) {
		thread.setDaemon(true);
		if (loader != null) {
			thread.setContextClassLoader(loader);
		}
		return thread;
	}

	/** Starts a {@link #detached} thread, now or as soon as possible. */
	public static void start(String name, @Nullable ClassLoader loader, Runnable task) {
		start(detached(name, loader, task));
	}

	/**
	 * Starts a thread, now or as soon as possible. Until then it is not alive, so
	 * {@link Thread#join()} does not wait for it.
	 * @return a supplier that tells whether the thread has been started by now
	 */
	public static BooleanSupplier start(Thread thread) {
		AtomicBoolean started = new AtomicBoolean();
		ThreadStarter.SHARED.run(() -> {
			startNow(thread);
			started.set(true);
		});
		return started::get;
	}

	static void startNow(Thread thread) {
		ThreadStarter.admission.run();
		thread.start();
	}

	/** Runs a task of a shared thread, and logs its failure instead of throwing it. */
	static void survive(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable failure) {
			try {
				LoggerFactory.getLogger(Threads.class)
					.error("A task of {} failed unexpectedly. The next ones still run",
							Thread.currentThread().getName(), failure);
			}
			catch (Throwable ex) {
				// The heap is too full for logging.
			}
		}
	}

	/** Returns an executor that starts a virtual thread for each task. */
	static Executor virtual(String prefix) {
		return retrying(new VirtualThreadTaskExecutor(prefix));
	}

	/**
	 * Wraps an executor of virtual threads so that a failed start is repeated. A start
	 * throws if no carrier thread can be started, yet the virtual thread may still run.
	 * Repeating the start can thus create a second thread for the same task. Only the
	 * thread that runs first executes the task.
	 */
	static Executor retrying(Executor virtual) {
		return (task) -> {
			AtomicBoolean taken = new AtomicBoolean();
			Runnable start = () -> virtual.execute(() -> {
				if (taken.compareAndSet(false, true)) {
					task.run();
				}
			});
			// Try at once, even while other starts wait for a retry, since most virtual
			// threads need no new carrier thread.
			if (!ThreadStarter.SHARED.attempt(start)) {
				ThreadStarter.SHARED.postpone(start);
			}
		};
	}

	/** Creates a pool whose threads end when idle, so that it need not be closed. */
	public static ThreadPoolExecutor pool(int size, Duration idle, ThreadFactory factory) {
		ThreadPoolExecutor pool = new PoolWorkers.Pool(size, idle, factory);
		pool.allowCoreThreadTimeOut(true);
		return pool;
	}

	/** Creates a scheduler whose threads are replaced if an error ends them. */
	public static ScheduledThreadPoolExecutor scheduler(int size, ThreadFactory factory) {
		ScheduledThreadPoolExecutor scheduler = new PoolWorkers.Scheduler(size, factory);
		scheduler.setRemoveOnCancelPolicy(true);
		return scheduler;
	}

}
