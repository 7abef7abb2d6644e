package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs actions that start threads, and repeats an action if the operating system refuses
 * its thread. While any action waits for its retry, new actions queue behind it without
 * being tried. They would probably fail too, and the JVM prints a warning for each
 * refused thread.
 */
final class ThreadStarter {

	private static final Logger logger = LoggerFactory.getLogger(Threads.class);

	static final Duration INTERVAL = Duration.ofMillis(200);

	static final ThreadStarter SHARED = new ThreadStarter(jdkTimer(), SessionClock.SYSTEM);

	/** Runs before each thread is started, so that a test can refuse the thread. */
	static volatile Runnable admission = () -> {
	};

	private final Executor later;

	private final SessionClock clock;

	/**
	 * The actions that wait for a retry, each with the class loader that its threads
	 * inherit.
	 */
	private final Map<Runnable, @Nullable ClassLoader> waiting = new LinkedHashMap<>();

	private volatile boolean retrying;

	private volatile @Nullable String refusal;

	private long nextWarning;

	/**
	 * Creates a starter.
	 * @param later runs a retry after a pause, on a thread that already exists
	 */
	ThreadStarter(Executor later, SessionClock clock) {
		this.later = later;
		this.clock = clock;
		this.nextWarning = clock.nanoTime();
	}

	/**
	 * Returns an executor that delays its tasks on the timer of
	 * {@link CompletableFuture}. The JDK starts that timer's thread on first use, and
	 * never ends it. An empty task starts the thread now, so that neither a retry nor a
	 * timeout needs a new thread later.
	 */
	private static Executor jdkTimer() {
		Executor timer = CompletableFuture.delayedExecutor(INTERVAL.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
		timer.execute(() -> {
		});
		return timer;
	}

	/**
	 * Runs an action now if possible, and otherwise later.
	 * @param start must be safe to repeat after an {@link OutOfMemoryError}. The same
	 * instance is queued only once
	 */
	void run(Runnable start) {
		if (this.retrying || !attempt(start)) {
			postpone(start);
		}
	}

	/** Whether actions wait for a retry, because the system has refused a thread. */
	boolean isRetrying() {
		return this.retrying;
	}

	/** Runs an action once, and returns whether it has succeeded. */
	boolean attempt(Runnable start) {
		try {
			start.run();
			return true;
		}
		catch (OutOfMemoryError ex) {
			this.refusal = ex.getMessage();
			return false;
		}
	}

	synchronized void postpone(Runnable start) {
		if (!this.retrying) {
			this.later.execute(this::retry);
			this.retrying = true;
		}
		this.waiting.putIfAbsent(start, Thread.currentThread().getContextClassLoader());
	}

	private void retry() {
		ClassLoader own = Thread.currentThread().getContextClassLoader();
		Runnable refused = null;
		try {
			warn();
			do {
				refused = takeNext();
			}
			while (refused != null && attempt(refused));
		}
		finally {
			while (!endRetry(refused)) {
				awaitMemory();
			}
			Thread.currentThread().setContextClassLoader(own);
		}
	}

	/**
	 * Dequeues the oldest action, and sets the calling thread's context class loader to
	 * the loader that was saved with the action. Returns {@code null} if no action waits.
	 */
	private synchronized @Nullable Runnable takeNext() {
		if (this.waiting.isEmpty()) {
			return null;
		}
		Runnable start = this.waiting.keySet().iterator().next();
		Thread.currentThread().setContextClassLoader(this.waiting.remove(start));
		return start;
	}

	/**
	 * Schedules the next retry if one is needed. The refused action is queued last, so
	 * that a pool that wants many threads cannot starve the others.
	 * @return {@code false} if the heap is too full for that
	 */
	private synchronized boolean endRetry(@Nullable Runnable refused) {
		try {
			if (refused != null) {
				postpone(refused);
			}
			this.retrying = !this.waiting.isEmpty();
			if (this.retrying) {
				this.later.execute(this::retry);
			}
			return true;
		}
		catch (OutOfMemoryError ex) {
			return false;
		}
	}

	/** Pauses a thread that cannot even queue an action, because the heap is full. */
	static void awaitMemory() {
		LockSupport.parkNanos(INTERVAL.toNanos());
	}

	private void warn() {
		long now = this.clock.nanoTime();
		if (now - this.nextWarning >= 0) {
			this.nextWarning = now + LogLimit.WINDOW.toNanos();
			logger.warn("A thread could not be started: {}. Its work waits, and the start is tried again. Raise the "
					+ "limit on processes or memory, or lower gobridge.mqtt.max-busy-lanes", this.refusal);
		}
	}

}
