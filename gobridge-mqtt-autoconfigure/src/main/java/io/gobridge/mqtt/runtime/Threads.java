package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** Creates the engine's platform threads, and the common kinds of pool. */
public final class Threads {

	private Threads() {
	}

	/**
	 * Creates a daemon thread, not yet started.
	 * @param loader its context class loader, or {@code null} to inherit the caller's,
	 * which may belong to whichever web application needs the thread first
	 */
	public static Thread daemon(String name, @Nullable ClassLoader loader, Runnable task) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		if (loader != null) {
			thread.setContextClassLoader(loader);
		}
		return thread;
	}

	/** Creates a pool whose threads end when idle, so that it need not be closed. */
	public static ThreadPoolExecutor pool(int size, Duration idle, ThreadFactory factory) {
		ThreadPoolExecutor pool = new ThreadPoolExecutor(size, size, idle.toNanos(), TimeUnit.NANOSECONDS,
				new LinkedBlockingQueue<>(), factory);
		pool.allowCoreThreadTimeOut(true);
		return pool;
	}

	/** Creates a scheduler with one thread, which is replaced if an error ends it. */
	public static ScheduledThreadPoolExecutor scheduler(ThreadFactory factory) {
		ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
		scheduler.setThreadFactory((work) -> factory.newThread(new SelfReplacingWorker(work, scheduler)));
		scheduler.setRemoveOnCancelPolicy(true);
		return scheduler;
	}

}
