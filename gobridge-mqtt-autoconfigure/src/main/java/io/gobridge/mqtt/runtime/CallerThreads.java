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
 * completed them, and one more whenever all of them are waiting for something. An idle
 * thread ends after a while.
 */
public final class CallerThreads implements Executor, AutoCloseable {

	/** How long all threads may wait before another is added. */
	private static final long PATIENCE_MILLIS = 20;

	/** How many checks extra threads are kept for: code that waits once waits again. */
	private static final int CALM = 50;

	private final ThreadPoolExecutor pool;

	private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

	private final AtomicBoolean watched = new AtomicBoolean();

	/**
	 * Makes the threads of a session; none is started before it is needed.
	 * @param session the name of the session
	 */
	public CallerThreads(String session) {
		// A thread inherits the class loader of whoever starts it, which may be anyone.
		ClassLoader classLoader = CallerThreads.class.getClassLoader();
		this.pool = Threads.pool(1, Duration.ofSeconds(1),
				(work) -> Threads.daemon("gobridge-mqtt-" + session + "-callers", classLoader, () -> run(work)));
		this.pool.setMaximumPoolSize(Integer.MAX_VALUE);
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
			watch(this.pool.getCompletedTaskCount(), 0);
		}
	}

	private void watch(long completed, int calm) {
		CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
			.execute(() -> look(completed, calm));
	}

	private void look(long before, int calm) {
		long completed = this.pool.getCompletedTaskCount();
		int threads = this.pool.getCorePoolSize();
		boolean waiting = !this.pool.getQueue().isEmpty();
		if (waiting && completed == before && isEachWaiting()) {
			this.pool.setCorePoolSize(threads + 1);
			watch(completed, 0);
		}
		else if (waiting || (threads > 1 && calm < CALM)) {
			watch(completed, calm + 1);
		}
		else {
			this.pool.setCorePoolSize(1);
			this.watched.set(false);
			// Tasks that came in the meantime relied on this watch.
			watchWhereTasksWait();
		}
	}

	/**
	 * Not if the machine is so busy that a thread makes no progress: another one would
	 * only change the order.
	 */
	private boolean isEachWaiting() {
		return this.pool.getActiveCount() == this.pool.getPoolSize()
				&& this.threads.stream().noneMatch((thread) -> thread.getState() == Thread.State.RUNNABLE);
	}

	/**
	 * Takes no more tasks. Those it has are still carried out; does not wait for them.
	 */
	@Override
	public void close() {
		this.pool.shutdown();
	}

}
