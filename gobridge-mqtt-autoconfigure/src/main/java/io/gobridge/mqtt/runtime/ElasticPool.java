package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * Runs each task on an idle thread, or else on a new thread. The pool has no size limit,
 * so callers must limit how many tasks they submit.
 * <p>
 * A thread serves one {@link #executor} for life, since a task may leave thread-local
 * values behind. An executor that needs a new thread may end a spare thread of another
 * executor, but never that executor's only idle thread.
 * <p>
 * While the system refuses new threads, an executor's tasks wait in order. They run when
 * one of its threads becomes free, or when another executor's thread ends and so makes
 * room for a new thread.
 */
public final class ElasticPool {

	/**
	 * While at least this many threads are spare, one of them is ended for each new
	 * thread. A thread is spare if it is idle, and its executor has another idle thread.
	 * The pool thus has at most this many threads more than its peak load needed, and one
	 * for each executor. Without these threads, executors that get tasks in turn would
	 * end each other's thread, and start a thread for each task.
	 */
	static final int SPARE_THREADS = 32;

	private static final ThreadLocal<@Nullable PooledThread> CURRENT = new ThreadLocal<>();

	private final Executor source;

	private final long idleNanos;

	/**
	 * The idle threads. The most recently used thread is reused first, so that surplus
	 * threads stay idle and end.
	 */
	private final Deque<PooledThread> idle = new ArrayDeque<>();

	private final AtomicLong numbers = new AtomicLong();

	/** How many tasks of all executors wait for a thread. */
	private int waitingTasks;

	/**
	 * Creates a pool whose threads inherit no thread-local value. It need not be closed.
	 * @param idle how long an idle thread is kept
	 */
	public ElasticPool(Duration idle) {
		this((work) -> Threads.startNow(Threads.detached("gobridge-mqtt-starting", null, work)), idle);
	}

	/**
	 * Creates a pool that gets its threads from {@code source}, which must run each task
	 * on a new thread.
	 */
	ElasticPool(Executor source, Duration idle) {
		this.source = source;
		this.idleNanos = idle.toNanos();
	}

	/**
	 * Returns an executor whose threads run no other executor's tasks.
	 * @param prefix the start of each thread's name, to which a number is appended
	 * @param loader the context class loader of those threads
	 */
	public Executor executor(String prefix, @Nullable ClassLoader loader) {
		return new Owner(prefix, loader);
	}

	/**
	 * Runs an action as the last step of the current task. The action must not block. A
	 * pool's thread runs it only after becoming available again. If the action submits a
	 * task to the same executor, this thread can therefore take that task, and no new
	 * thread is needed.
	 */
	public static void endWith(Runnable action) {
		PooledThread current = CURRENT.get();
		if (current != null) {
			current.lastAction = action;
		}
		else {
			action.run();
		}
	}

	/**
	 * Gives the task to an idle thread of the executor, or else queues it. Returns the
	 * thread to wake, if any: the thread that got the task, or another executor's idle
	 * thread that has to end.
	 */
	private synchronized @Nullable PooledThread assign(Owner owner, Runnable task) {
		PooledThread taker = findIdle(owner);
		if (taker != null) {
			this.idle.remove(taker);
			owner.idleThreads--;
			taker.next = task;
			return taker;
		}
		PooledThread replaced = findExcess();
		owner.waiting.add(task);
		this.waitingTasks++;
		if (replaced != null) {
			retire(replaced);
		}
		return replaced;
	}

	private @Nullable PooledThread findIdle(Owner owner) {
		for (PooledThread candidate : this.idle) {
			if (candidate.owner == owner) {
				return candidate;
			}
		}
		return null;
	}

	/** Returns the spare thread that has been idle longest, if there are too many. */
	private @Nullable PooledThread findExcess() {
		List<PooledThread> spares = this.idle.stream().filter((thread) -> thread.owner.idleThreads > 1).toList();
		return (spares.size() >= SPARE_THREADS) ? spares.get(spares.size() - 1) : null;
	}

	private void startMissing(Owner owner) {
		while (reserveStart(owner)) {
			try {
				this.source.execute(new PooledThread(owner)::work);
			}
			catch (OutOfMemoryError ex) {
				synchronized (this) {
					owner.starting--;
				}
				throw ex;
			}
		}
	}

	private synchronized boolean reserveStart(Owner owner) {
		boolean missing = owner.waiting.size() > owner.starting;
		if (missing) {
			owner.starting++;
		}
		return missing;
	}

	/**
	 * Registers a new thread, but ends it if its executor already has an idle thread.
	 * When the system allows threads again after a shortage, all postponed threads start.
	 * Keeping the surplus threads would hold the process at the system's thread limit.
	 */
	private synchronized void begin(PooledThread started) {
		started.owner.starting--;
		started.retired = started.owner.idleThreads > 0;
		takeOrIdle(started);
	}

	private synchronized void endTask(PooledThread free) {
		free.next = null;
		free.retired = isInTheWay(free);
		takeOrIdle(free);
	}

	private void takeOrIdle(PooledThread free) {
		if (free.retired) {
			return;
		}
		free.next = free.owner.waiting.poll();
		if (free.next != null) {
			this.waitingTasks--;
		}
		else {
			this.idle.push(free);
			free.owner.idleThreads++;
		}
	}

	/**
	 * Whether this thread should end to make room, because the system refuses new threads
	 * and another executor has waiting tasks.
	 */
	private synchronized boolean isInTheWay(PooledThread free) {
		return ThreadStarter.SHARED.isRetrying() && this.waitingTasks > free.owner.waiting.size();
	}

	/** Ends an idle thread, unless it has just been given a task. */
	private synchronized void retire(PooledThread unused) {
		if (this.idle.removeLastOccurrence(unused)) {
			unused.owner.idleThreads--;
			unused.retired = true;
		}
	}

	/** One executor. The pool's monitor guards its state. */
	private final class Owner implements Executor {

		private final String prefix;

		private final @Nullable ClassLoader loader;

		private final Queue<Runnable> waiting = new LinkedList<>();

		private final Runnable start = () -> startMissing(this);

		/** How many new threads have yet to look for their first task. */
		private int starting;

		private int idleThreads;

		private Owner(String prefix, @Nullable ClassLoader loader) {
			this.prefix = prefix;
			this.loader = loader;
		}

		@Override
		public void execute(Runnable task) {
			PooledThread woken = assign(this, task);
			if (woken != null) {
				LockSupport.unpark(woken.thread);
			}
			if (woken == null || woken.owner != this) {
				ThreadStarter.SHARED.run(this.start);
			}
		}

	}

	private final class PooledThread {

		private final Owner owner;

		private final String name;

		private @Nullable Thread thread;

		private volatile @Nullable Runnable next;

		private volatile boolean retired;

		private @Nullable Runnable lastAction;

		/**
		 * Sets {@link #CURRENT}. The lambda is allocated before the thread starts. If the
		 * new thread allocated it, an {@link OutOfMemoryError} could end that thread
		 * while the pool still counts it as starting.
		 */
		private final Runnable mark = () -> CURRENT.set(this);

		private PooledThread(Owner owner) {
			this.owner = owner;
			this.name = owner.prefix + ElasticPool.this.numbers.getAndIncrement();
		}

		private void work() {
			this.thread = Thread.currentThread();
			Thread.currentThread().setName(this.name);
			Threads.survive(this.mark);
			begin(this);
			while (runNext()) {
				endTask(this);
				Runnable action = this.lastAction;
				this.lastAction = null;
				if (action != null) {
					Threads.survive(action);
				}
			}
		}

		private boolean runNext() {
			Runnable task = awaitTask();
			if (task == null) {
				return false;
			}
			Thread.currentThread().setContextClassLoader(this.owner.loader);
			Threads.survive(task);
			return true;
		}

		private @Nullable Runnable awaitTask() {
			long end = SessionClock.SYSTEM.nanoTime() + ElasticPool.this.idleNanos;
			while (true) {
				// Clear any interrupt, since it was meant for the previous task.
				Thread.interrupted();
				Runnable task = this.next;
				if (task != null || this.retired) {
					return task;
				}
				long left = end - SessionClock.SYSTEM.nanoTime();
				if (left <= 0 || isInTheWay(this)) {
					retire(this);
				}
				else {
					// Park only briefly, so that the loop notices when this thread must
					// end because the system is short of threads.
					LockSupport.parkNanos(this, Math.min(left, ThreadStarter.INTERVAL.toNanos()));
				}
			}
		}

	}

}
