package io.gobridge.mqtt.runtime;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntUnaryOperator;

/**
 * Limits how many of one store's {@link SerialQueue serial queues} run at a time. Their
 * threads inherit no thread-local value, and end when they are idle. The session loops
 * use such a pool too, but supply their own threads.
 * <p>
 * A task may block indefinitely, on a locked row or in an outage, while the task that
 * would unblock it is still queued. So while tasks are waiting, the pool checks the
 * running tasks periodically. A task that is still running since the previous check
 * counts as stalled, and the pool's limit is raised until that task ends. At worst, each
 * queue then has a thread.
 */
public final class StorePool implements Executor {

	/**
	 * The limit for one store. It is far above the number of cores, since a disk combines
	 * concurrent syncs.
	 */
	private static final int LIMIT = 64;

	private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

	static final Executor CHECKS = (check) -> ProcessTimer.after(CHECK_INTERVAL, check);

	private static final Executor THREADS = new ElasticPool(Duration.ofSeconds(10)).executor("gobridge-mqtt-worker-",
			StorePool.class.getClassLoader());

	private static final Map<Object, WeakReference<StorePool>> POOLS = new WeakHashMap<>();

	/**
	 * A strong reference to this pool's key in the weak map {@link #POOLS}, so that the
	 * entry stays while the pool is in use.
	 */
	final Object store;

	final Executor threads;

	private final IntUnaryOperator resize;

	private final Executor checks;

	private final Queue<Task> waiting = new LinkedList<>();

	private final Set<Task> running = new HashSet<>();

	/** How many of the running tasks are stalled. */
	private int stalled;

	/** How many tasks may run, stalled ones included. */
	private int size;

	private boolean checkScheduled;

	/** Creates a pool that belongs to no store, for short tasks of all sessions. */
	public StorePool(int limit) {
		this(new Object(), limit, CHECKS);
	}

	StorePool(Object store, int limit, Executor checks) {
		this(store, THREADS, (stalled) -> limit + stalled, checks);
	}

	/**
	 * Creates a pool that runs its tasks on the given threads, and gets its limit from
	 * {@code resize}.
	 * @param resize is told the number of stalled tasks, and returns the pool's new size
	 */
	StorePool(Object store, Executor threads, IntUnaryOperator resize, Executor checks) {
		this.store = store;
		this.threads = threads;
		this.resize = resize;
		this.size = resize.applyAsInt(0);
		this.checks = checks;
	}

	/**
	 * Returns the pool of a store. It need not be closed.
	 * @param store a directory, or the data source of a lease
	 */
	public static synchronized StorePool of(Object store) {
		WeakReference<StorePool> known = POOLS.get(store);
		StorePool pool = (known != null) ? known.get() : null;
		if (pool == null) {
			pool = new StorePool(store, LIMIT, CHECKS);
			// Remove the entry first. A put would keep the old key object, which the new
			// pool does not reference, so the weak entry could vanish.
			POOLS.remove(store);
			POOLS.put(store, new WeakReference<>(pool));
		}
		return pool;
	}

	@Override
	public synchronized void execute(Runnable work) {
		this.waiting.add(new Task(work));
		startWaiting();
	}

	synchronized boolean hasWaiting() {
		return !this.waiting.isEmpty();
	}

	private void startWaiting() {
		try {
			while (hasWaiting() && this.running.size() < this.size) {
				// Dequeue the task last, so that an OutOfMemoryError cannot lose it.
				this.running.add(this.waiting.element());
				this.threads.execute(this.waiting.element());
				this.waiting.remove();
			}
		}
		finally {
			if (hasWaiting() && !this.checkScheduled) {
				Set<Task> runningNow = Set.copyOf(this.running);
				this.checks.execute(() -> check(runningNow));
				this.checkScheduled = true;
			}
		}
	}

	private synchronized void check(Set<Task> runningBefore) {
		this.checkScheduled = false;
		if (hasWaiting()) {
			for (Task task : runningBefore) {
				if (!task.stalled && this.running.contains(task)) {
					task.stalled = true;
					this.stalled++;
				}
			}
			this.size = this.resize.applyAsInt(this.stalled);
			startWaiting();
		}
	}

	private synchronized void ended(Task task) {
		if (this.running.remove(task) && task.stalled) {
			task.stalled = false;
			this.stalled--;
			this.size = this.resize.applyAsInt(this.stalled);
		}
		startWaiting();
	}

	private final class Task implements Runnable {

		private final Runnable work;

		/**
		 * Tells the pool that this task has ended. The lambda is allocated in advance,
		 * since an {@link OutOfMemoryError} at the end of the task would leave the task
		 * counted as running.
		 */
		private final Runnable end = () -> ended(this);

		private boolean stalled;

		private Task(Runnable work) {
			this.work = work;
		}

		@Override
		public void run() {
			Threads.survive(this.work);
			ElasticPool.endWith(this.end);
		}

	}

}
