package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session loop on a daemon thread.
 */
final class SingleThreadSessionLoop implements SessionLoop {

	private static final Logger logger = LoggerFactory.getLogger(SingleThreadSessionLoop.class);

	/** After this long, a restarted session says what it is waiting for. */
	private static final Duration PATIENCE = Duration.ofSeconds(5);

	private static final Cancellable NOTHING = () -> {
	};

	private final String threadName;

	private final Mutex lock = new Mutex();

	/** Whoever removes a task runs it. */
	private final Queue<Runnable> dueOnClose = new ConcurrentLinkedQueue<>();

	private volatile ScheduledThreadPoolExecutor executor;

	private volatile @Nullable Thread thread;

	/** The thread whose end {@link #thread} waits for. */
	private volatile @Nullable Thread predecessor;

	private volatile @Nullable Error failure;

	SingleThreadSessionLoop(String threadName) {
		this.threadName = threadName;
		this.executor = newExecutor();
	}

	private ScheduledThreadPoolExecutor newExecutor() {
		ScheduledThreadPoolExecutor executor = Threads.scheduler(this::newThread);
		executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
		executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		return executor;
	}

	private Thread newThread(Runnable work) {
		Thread last = this.thread;
		// A thread that could not be started has not waited for its predecessor.
		Thread previous = (last != null && last.getState() == Thread.State.NEW) ? this.predecessor : last;
		this.predecessor = previous;
		Thread next = Threads.daemon(this.threadName, null, () -> {
			// After close() and open() the last task of the old thread, the one that
			// closed, may not have returned yet: two threads of one session must not
			// overlap.
			if (joined(previous)) {
				work.run();
			}
		});
		this.thread = next;
		return next;
	}

	private static boolean isStuck(Thread thread) throws InterruptedException {
		thread.join(PATIENCE.toMillis());
		return thread.isAlive();
	}

	private static boolean joined(@Nullable Thread previous) {
		try {
			if (previous != null && isStuck(previous)) {
				StackTraceElement[] stack = previous.getStackTrace();
				logger.error(
						"{} has not returned from {} since its session was stopped. The session "
								+ "continues when it does",
						previous.getName(), (stack.length > 0) ? stack[0] : "its last task");
				previous.join();
			}
			return true;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
	}

	@Override
	public void execute(Runnable task) {
		schedule(task, Duration.ZERO);
	}

	@Override
	public Cancellable schedule(Runnable task, Duration delay) {
		try {
			Future<?> future = this.executor.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
			return () -> future.cancel(false);
		}
		catch (RejectedExecutionException ex) {
			return NOTHING;
		}
		catch (OutOfMemoryError ex) {
			this.failure = ex;
			throw ex;
		}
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

	private void run(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			if (ex instanceof Error error) {
				this.failure = error;
			}
			// Even an Error: without this thread the session would be silent forever.
			logger.error("A task of {} failed unexpectedly. The next ones still run", this.threadName, ex);
		}
	}

	@Override
	public @Nullable Error failure() {
		return this.failure;
	}

	@Override
	public boolean inLoop() {
		return Thread.currentThread() == this.thread;
	}

	@Override
	public void open() {
		this.lock.run(() -> {
			if (this.executor.isShutdown()) {
				this.failure = null;
				this.executor = newExecutor();
			}
		});
	}

	@Override
	public void close() {
		this.lock.run(() -> {
			// Not shutdownNow: it would interrupt the task that calls this.
			this.executor.shutdown();
			this.executor.getQueue().clear();
		});
		for (Runnable task = this.dueOnClose.poll(); task != null; task = this.dueOnClose.poll()) {
			run(task);
		}
	}

}
