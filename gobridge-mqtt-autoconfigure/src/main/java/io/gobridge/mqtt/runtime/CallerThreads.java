package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/**
 * The threads that complete the futures of one session's callers: of publishes,
 * acknowledgements, routes and reconciliations. Callbacks that an application attaches to
 * them never run on a thread that the session needs, and may wait for anything, even for
 * the callback of another of these futures.
 * <p>
 * There is one thread, so that futures complete in the order in which the session
 * completed them, and one more whenever all of them are waiting for something. A thread
 * that waits for a socket, as in JDBC, looks like one that computes. So a thread is also
 * added after a second without a completion, up to a bound.
 */
public final class CallerThreads implements Executor {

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

	private static final Executor CHECKS = CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS,
			Runnable::run);

	/**
	 * Runs the engine's own work that belongs to no session, and never a callback of the
	 * application. The JDK's common pool would throw if it could not start a thread.
	 */
	public static final Executor SHARED = new CallerThreads(new ElasticPool(Duration.ofSeconds(1)), "shared");

	/**
	 * Completes futures whose callbacks may work for any session. Each task gets a new
	 * thread, so that it sees no thread-local value of an earlier one.
	 */
	public static final Executor SINGLE_USE = singleUse(
			(work) -> Threads.start("gobridge-mqtt-callback", CallerThreads.class.getClassLoader(), work));

	private final Executor pool;

	private final boolean singleUse;

	private final Executor checks;

	private final Queue<Runnable> tasks = new LinkedList<>();

	private final Set<Thread> threads = new HashSet<>();

	/** How many threads may work at once. */
	private int size = 1;

	/** How many threads work, or have been asked for. */
	private final AtomicInteger active = new AtomicInteger();

	private long completed;

	private boolean watched;

	CallerThreads(ElasticPool pool, String session) {
		this(pool.executor(ApplicationThreads.prefix(session, "callers"), CallerThreads.class.getClassLoader()),
				CHECKS);
	}

	CallerThreads(Executor pool, Executor checks) {
		this(pool, checks, false);
	}

	private CallerThreads(Executor pool, Executor checks, boolean singleUse) {
		this.pool = pool;
		this.checks = checks;
		this.singleUse = singleUse;
	}

	static Executor singleUse(Executor newThreads) {
		return new CallerThreads(newThreads, CHECKS, true);
	}

	@Override
	public void execute(Runnable task) {
		// Outside the monitor, which the woken thread needs at once.
		if (add(task)) {
			borrowThread();
		}
	}

	private void borrowThread() {
		try {
			this.pool.execute(this::work);
		}
		catch (OutOfMemoryError ex) {
			this.active.decrementAndGet();
			throw ex;
		}
	}

	/** Returns whether the task needs a further thread. */
	private synchronized boolean add(Runnable task) {
		this.tasks.add(task);
		if (this.active.get() < this.size) {
			this.active.incrementAndGet();
			return true;
		}
		if (!this.watched) {
			watch(0, 0);
		}
		return false;
	}

	private void work() {
		Thread thread = Thread.currentThread();
		for (Runnable task = next(thread); task != null; task = next(thread)) {
			Threads.survive(task);
			Thread.interrupted();
			if (this.singleUse) {
				handOver(thread);
				return;
			}
		}
	}

	/** Leaves the remaining tasks to a new thread. */
	private synchronized void handOver(Thread used) {
		this.completed++;
		this.threads.remove(used);
		if (this.tasks.isEmpty()) {
			this.active.decrementAndGet();
		}
		else {
			borrowThread();
		}
	}

	private synchronized @Nullable Runnable next(Thread thread) {
		if (!this.threads.add(thread)) {
			// The thread comes from its previous task.
			this.completed++;
		}
		if (this.tasks.isEmpty()) {
			this.threads.remove(thread);
			this.active.decrementAndGet();
		}
		return this.tasks.poll();
	}

	private void watch(int calm, int stalls) {
		long before = this.completed;
		this.checks.execute(() -> look(before, calm, stalls));
		this.watched = true;
	}

	private synchronized void look(long before, int calm, int stalls) {
		this.watched = false;
		boolean waiting = !this.tasks.isEmpty();
		// While a thread has yet to start, asking for more would only change the order.
		boolean stalled = waiting && this.completed == before && this.threads.size() >= this.size;
		if (stalled && needsThread(stalls + 1)) {
			this.size++;
			this.active.incrementAndGet();
			borrowThread();
			watch(0, 0);
		}
		else if (waiting || this.size > 1) {
			if (!waiting && calm >= CALM) {
				this.size = Math.min(this.size, this.active.get() + 1);
			}
			watch(Math.min(calm + 1, CALM), stalled ? stalls + 1 : 0);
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

}
