package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;

import org.jspecify.annotations.Nullable;

/**
 * A session loop that is a {@link SerialQueue} on a thread pool that all sessions share.
 * The pool has a thread for each loop in use, up to {@value #USUAL_THREADS}. Idle threads
 * are kept, since the system may later refuse a new thread.
 * <p>
 * A loop must not block, but a log appender can still block it. The pool then grows, up
 * to {@value #MAX_THREADS} threads, so that the sessions that log nothing continue.
 */
final class PooledSessionLoop implements SessionLoop {

	static final int USUAL_THREADS = 8;

	/** Enough for 200 replicated sessions, which have two loops each. */
	static final int MAX_THREADS = 512;

	private static final ThreadPoolExecutor THREADS = new PoolWorkers.Pool(USUAL_THREADS, Duration.ofMillis(100),
			WireThreads.shared("gobridge-mqtt-loops"));

	private static final StorePool POOL = new StorePool(THREADS, THREADS, PooledSessionLoop::resize, StorePool.CHECKS);

	private static int loopsInUse;

	private static int stalledLoops;

	private final SerialQueue queue;

	/** The tasks that have neither begun nor been cancelled. */
	private final Set<Task> pending = new HashSet<>();

	/**
	 * The tasks that must run at the latest when the loop closes. The thread that removes
	 * a task from this queue runs it, so that it runs only once.
	 */
	private final Queue<Runnable> dueOnClose = new ConcurrentLinkedQueue<>();

	private boolean inUse;

	private boolean closed;

	private volatile @Nullable Error failure;

	PooledSessionLoop(String threadName) {
		this.queue = new SerialQueue(threadName, POOL);
	}

	private static synchronized void countLoops(int change) {
		loopsInUse += change;
		resize(stalledLoops);
	}

	private static synchronized int resize(int stalled) {
		stalledLoops = stalled;
		int size = sizeWith(stalled);
		// Raise the maximum first, since the core size may never exceed it. Then lower
		// the maximum again: that ends surplus threads, even if they are never idle.
		THREADS.setMaximumPoolSize(MAX_THREADS);
		THREADS.setCorePoolSize(Math.min(loopsInUse, size));
		THREADS.setMaximumPoolSize(size);
		return size;
	}

	/**
	 * Returns the pool's size for a number of stalled loops. Each stalled loop adds two
	 * threads. The pool must grow quickly, since the same cause may be about to block
	 * hundreds of other loops.
	 */
	static int sizeWith(int stalled) {
		return Math.min(USUAL_THREADS + 2 * stalled, MAX_THREADS);
	}

	@Override
	public void execute(Runnable task) {
		schedule(task, Duration.ZERO);
	}

	@Override
	public synchronized Cancellable schedule(Runnable work, Duration delay) {
		try {
			Task task = new Task(work);
			if (!this.closed) {
				add(task, delay);
			}
			return task;
		}
		catch (OutOfMemoryError ex) {
			this.failure = ex;
			throw ex;
		}
	}

	private void add(Task task, Duration delay) {
		if (!this.inUse) {
			this.inUse = true;
			countLoops(1);
		}
		if (delay.compareTo(Duration.ZERO) > 0) {
			Runnable enqueue = () -> this.queue.execute(task);
			task.timer = ProcessTimer.after(delay, () -> recordingErrors(enqueue));
		}
		else {
			this.queue.execute(task);
		}
		this.pending.add(task);
	}

	@Override
	public Cancellable scheduleCheck(Runnable check, Duration period) {
		return schedule(check, Duration.ofNanos(Ticks.until(SessionClock.SYSTEM.nanoTime(), period.toNanos())));
	}

	@Override
	public void scheduleAtLatestOnClose(Runnable task, Duration delay) {
		this.dueOnClose.add(task);
		schedule(() -> {
			if (this.dueOnClose.remove(task)) {
				task.run();
			}
		}, delay);
	}

	private synchronized boolean take(Task task) {
		return this.pending.remove(task);
	}

	private void recordingErrors(Runnable work) {
		try {
			work.run();
		}
		catch (Error ex) {
			this.failure = ex;
			throw ex;
		}
	}

	@Override
	public @Nullable Error failure() {
		return this.failure;
	}

	@Override
	public boolean inLoop() {
		return this.queue.isCurrent();
	}

	@Override
	public synchronized void open() {
		if (this.closed) {
			this.failure = null;
			this.closed = false;
		}
	}

	@Override
	public void close() {
		synchronized (this) {
			this.closed = true;
			Set.copyOf(this.pending).forEach(Task::cancel);
			if (this.inUse) {
				this.inUse = false;
				// Shrink the pool in a queued task, and not at once: a task that is still
				// running needs the loop's thread.
				this.queue.execute(() -> countLoops(-1));
			}
		}
		for (Runnable task = this.dueOnClose.poll(); task != null; task = this.dueOnClose.poll()) {
			Threads.survive(task);
		}
	}

	private final class Task implements Runnable, Cancellable {

		private final Runnable work;

		private @Nullable Future<?> timer;

		Task(Runnable work) {
			this.work = work;
		}

		@Override
		public void run() {
			if (take(this)) {
				recordingErrors(this.work);
			}
		}

		@Override
		public void cancel() {
			if (take(this) && this.timer != null) {
				this.timer.cancel(false);
			}
		}

	}

}
