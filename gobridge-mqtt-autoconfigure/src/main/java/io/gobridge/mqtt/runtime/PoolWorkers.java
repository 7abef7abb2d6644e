package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/**
 * Starts the workers of a JDK pool through the {@link ThreadStarter}. If the pool itself
 * failed to start one, it would throw without saying whether it has queued the task, and
 * never try again. So this factory returns {@code null} when the pool itself asks for a
 * thread, and the pool then queues the task. {@link #replenish()} starts the missing
 * workers afterwards.
 */
final class PoolWorkers implements ThreadFactory {

	private static final ThreadLocal<@Nullable Boolean> STARTING = new ThreadLocal<>();

	private final ThreadPoolExecutor pool;

	private final ThreadFactory factory;

	private final ThreadStarter starter = ThreadStarter.SHARED;

	/**
	 * The number of running workers. It is counted here because the pool takes a lock to
	 * report its size.
	 */
	private final AtomicInteger running = new AtomicInteger();

	private final Runnable start = this::startMissing;

	private PoolWorkers(ThreadPoolExecutor pool, ThreadFactory factory) {
		this.pool = pool;
		this.factory = factory;
	}

	private void replenish() {
		if (this.running.get() < this.pool.getCorePoolSize() && !this.pool.getQueue().isEmpty()) {
			this.starter.run(this.start);
		}
	}

	private void startMissing() {
		try {
			STARTING.set(true);
			int tasks = this.pool.getQueue().size();
			while (tasks > 0 && this.pool.prestartCoreThread()) {
				tasks--;
			}
		}
		finally {
			STARTING.remove();
		}
	}

	@Override
	public @Nullable Thread newThread(Runnable worker) {
		if (STARTING.get() == null) {
			return null;
		}
		Thread thread = this.factory.newThread(() -> run(worker));
		ThreadStarter.admission.run();
		return thread;
	}

	private void run(Runnable worker) {
		this.running.incrementAndGet();
		try {
			worker.run();
		}
		finally {
			boolean last = this.running.decrementAndGet() == 0;
			while (!replace(last)) {
				ThreadStarter.awaitMemory();
			}
		}
	}

	/** Replaces a worker if tasks are left. Returns {@code false} if the heap is full. */
	private boolean replace(boolean last) {
		try {
			// In a scheduler, replace only the last worker. One worker is enough to wait
			// until the queued tasks are due.
			if (last || !(this.pool instanceof Scheduler)) {
				replenish();
			}
			return true;
		}
		catch (OutOfMemoryError ex) {
			return false;
		}
	}

	/**
	 * A pool that starts its missing workers through {@link PoolWorkers} whenever it gets
	 * a task or is resized.
	 */
	static final class Pool extends ThreadPoolExecutor {

		private final PoolWorkers workers;

		Pool(int size, Duration idle, ThreadFactory factory) {
			super(size, size, idle.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>());
			this.workers = new PoolWorkers(this, factory);
			setThreadFactory(this.workers);
		}

		@Override
		public void execute(Runnable task) {
			try {
				super.execute(task);
			}
			finally {
				this.workers.replenish();
			}
		}

		@Override
		public void setCorePoolSize(int size) {
			super.setCorePoolSize(size);
			this.workers.replenish();
		}

	}

	/** A scheduler that replenishes its workers whenever it is given a task. */
	static final class Scheduler extends ScheduledThreadPoolExecutor {

		private final PoolWorkers workers;

		Scheduler(int size, ThreadFactory factory) {
			super(size);
			this.workers = new PoolWorkers(this, factory);
			setThreadFactory(this.workers);
		}

		@Override
		public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
			return withWorker(super.schedule(task, delay, unit));
		}

		@Override
		public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
			return withWorker(super.schedule(task, delay, unit));
		}

		@Override
		public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
			return withWorker(super.scheduleAtFixedRate(task, first, period, unit));
		}

		@Override
		public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
			return withWorker(super.scheduleWithFixedDelay(task, first, delay, unit));
		}

		private <V> ScheduledFuture<V> withWorker(ScheduledFuture<V> queued) {
			this.workers.replenish();
			return queued;
		}

	}

}
