package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The threads that complete the futures of one session's callers: of publishes,
 * acknowledgements, routes and reconciliations. Callbacks that an application attaches to
 * them never run on a thread that the session needs, and may wait for anything, even for
 * the callback of another of these futures.
 * <p>
 * There is one thread, so that futures complete in the order in which the session
 * completed them, and one more whenever all of them are waiting for something. A thread
 * that waits for a socket, as in JDBC, looks like one that computes. So a thread is also
 * added after a second without a completion, up to a bound. An idle thread ends after a
 * while.
 */
public final class CallerThreads implements Executor, AutoCloseable {

	/** How long all threads may wait before another is added. */
	private static final long PATIENCE_MILLIS = 20;

	/** How many checks extra threads are kept for: code that waits once waits again. */
	private static final int CALM = 50;

	/**
	 * After this many checks without a completion, a thread is added whatever the others
	 * do. Checks are counted instead of time, so that a pause of the process changes no
	 * order.
	 */
	static final int STALLED_CHECKS = 50;

	/** A stall adds no thread while this many compute or wait for a socket. */
	static final int MAX_RUNNING = 16;

	/**
	 * Completes futures that have no session's threads, as after a shutdown. The JDK's
	 * common pool would throw if it could not start a thread.
	 */
	public static final Executor SHARED = new CallerThreads("shared");

	private final Executor checks;

	private final ThreadPoolExecutor pool;

	private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

	private final AtomicBoolean watched = new AtomicBoolean();

	/**
	 * Makes the threads of a session; none is started before it is needed.
	 * @param session the name of the session
	 */
	public CallerThreads(String session) {
		this(session, CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run));
	}

	CallerThreads(String session, Executor checks) {
		this.checks = checks;
		// A thread inherits the class loader of whoever starts it, which may be anyone.
		ClassLoader classLoader = CallerThreads.class.getClassLoader();
		this.pool = Threads.pool(1, Duration.ofSeconds(1),
				(work) -> Threads.daemon("gobridge-mqtt-" + session + "-callers", classLoader, () -> run(work)));
	}

	private void run(Runnable work) {
		this.threads.add(Thread.currentThread());
		try {
			work.run();
		}
		finally {
			this.threads.remove(Thread.currentThread());
		}
	}

	@Override
	public void execute(Runnable task) {
		this.pool.execute(task);
		watchWhereTasksWait();
	}

	private void watchWhereTasksWait() {
		if (!this.pool.getQueue().isEmpty() && this.watched.compareAndSet(false, true)) {
			watch(this.pool.getCompletedTaskCount(), 0, 0);
		}
	}

	private void watch(long completed, int calm, int stalls) {
		this.checks.execute(() -> look(completed, calm, stalls));
	}

	private void look(long before, int calm, int stalls) {
		long completed = this.pool.getCompletedTaskCount();
		int size = this.pool.getCorePoolSize();
		int active = this.pool.getActiveCount();
		boolean waiting = !this.pool.getQueue().isEmpty();
		// While a thread has yet to start, asking for more would only change the order.
		boolean stalled = waiting && completed == before && Math.min(active, this.threads.size()) >= size;
		if (stalled && needsThread(stalls + 1)) {
			this.pool.setMaximumPoolSize(size + 1);
			this.pool.setCorePoolSize(size + 1);
			watch(completed, 0, 0);
		}
		else if (waiting || (size > 1 && !this.pool.isShutdown())) {
			if (!waiting && calm >= CALM && active + 1 < size) {
				// Under steady traffic, spare threads would never be idle for long enough
				// to end.
				this.pool.setCorePoolSize(active + 1);
				this.pool.setMaximumPoolSize(active + 1);
			}
			watch(completed, Math.min(calm + 1, CALM), stalled ? stalls + 1 : 0);
		}
		else {
			this.watched.set(false);
			// Tasks that came in the meantime relied on this watch.
			watchWhereTasksWait();
		}
	}

	/**
	 * A running thread gets more time than a waiting one. The machine may just be busy,
	 * and another thread would then only change the order.
	 */
	private boolean needsThread(int stalls) {
		long running = this.threads.stream().filter((thread) -> thread.getState() == Thread.State.RUNNABLE).count();
		return running == 0 || (stalls >= STALLED_CHECKS && running < MAX_RUNNING);
	}

	/**
	 * Takes no more tasks. Those it has are still carried out; does not wait for them.
	 */
	@Override
	public void close() {
		this.pool.shutdown();
	}

}
