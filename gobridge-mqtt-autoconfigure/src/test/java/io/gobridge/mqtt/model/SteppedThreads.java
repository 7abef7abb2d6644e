package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.session.SteppedClock;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that may wait for a {@link SteppedClock}. Each task has a thread, but only
 * one task or the test itself runs at a time, so their order is repeatable.
 */
public final class SteppedThreads implements Executor {

	/**
	 * The real-time limit for a task to end or wait. Only a task that blocks outside
	 * {@link #await} exceeds it.
	 */
	private static final int PATIENCE_SECONDS = 60;

	private static final int MAX_STEPS_TO_END = 10_000;

	private static final ExecutorService threads = Executors.newCachedThreadPool((task) -> {
		Thread thread = new Thread(task, "model-lane");
		thread.setDaemon(true);
		return thread;
	});

	private final SteppedClock clock;

	private final List<Task> tasks = new ArrayList<>();

	private final Semaphore returned = new Semaphore(0);

	private @Nullable Task running;

	private boolean ending;

	public SteppedThreads(SteppedClock clock) {
		this.clock = clock;
	}

	@Override
	public void execute(Runnable work) {
		this.tasks.add(new Task(work));
	}

	/** Runs a task once the clock has advanced by a delay. */
	public void after(Duration delay, Runnable work) {
		long due = this.clock.nanoTime() + delay.toNanos();
		Task task = new Task(work);
		task.ready = () -> this.clock.nanoTime() >= due;
		this.tasks.add(task);
	}

	/** Runs one task until it ends or waits, and returns whether one was ready. */
	public boolean runOne() {
		for (Task task : this.tasks) {
			if (this.ending || task.ready.getAsBoolean()) {
				this.tasks.remove(task);
				resume(task);
				return true;
			}
		}
		return false;
	}

	boolean hasTasks() {
		return !this.tasks.isEmpty();
	}

	private void resume(Task task) {
		this.running = task;
		if (task.thread == null) {
			threads.execute(task::run);
		}
		else {
			task.resumed.release();
		}
		try {
			if (!this.returned.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
				throw new AssertionError("A lane blocks at " + Arrays.toString(task.thread.getStackTrace()));
			}
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
		this.running = null;
		if (task.failure != null) {
			throw new AssertionError("A lane fails with " + task.failure, task.failure);
		}
	}

	/**
	 * Suspends the calling task until the condition holds or the simulated timeout has
	 * passed. Returns whether the condition holds.
	 */
	public boolean await(BooleanSupplier condition, Duration timeout) {
		Task task = this.running;
		if (task == null || task.thread != Thread.currentThread()) {
			throw new AssertionError("A thread waits that must not block");
		}
		long due = this.clock.nanoTime() + timeout.toNanos();
		task.ready = () -> condition.getAsBoolean() || this.clock.nanoTime() >= due;
		this.tasks.add(task);
		this.returned.release();
		task.resumed.acquireUninterruptibly();
		return condition.getAsBoolean();
	}

	/**
	 * Makes all waits return at once, and runs the remaining tasks to their end. Call it
	 * after the router has stopped.
	 */
	public void end() {
		this.ending = true;
		for (int steps = 0; runOne(); steps++) {
			if (steps == MAX_STEPS_TO_END) {
				throw new AssertionError("A lane outlives the stop");
			}
		}
	}

	/**
	 * Returns a future whose timed {@code get} waits on the simulated clock, so that
	 * other tasks can run.
	 */
	<T> CompletableFuture<T> newFuture() {
		return new SteppedFuture<>();
	}

	private final class SteppedFuture<T> extends CompletableFuture<T> {

		@Override
		public <U> CompletableFuture<U> newIncompleteFuture() {
			return new SteppedFuture<>();
		}

		@Override
		public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
			if (!isDone() && !await(this::isDone, Duration.ofNanos(unit.toNanos(timeout)))) {
				throw new TimeoutException();
			}
			return get();
		}

	}

	private final class Task {

		private final Runnable work;

		private final Semaphore resumed = new Semaphore(0);

		private BooleanSupplier ready = () -> true;

		private volatile @Nullable Thread thread;

		private @Nullable Throwable failure;

		Task(Runnable work) {
			this.work = work;
		}

		private void run() {
			this.thread = Thread.currentThread();
			try {
				this.work.run();
			}
			catch (Throwable ex) {
				this.failure = ex;
			}
			SteppedThreads.this.returned.release();
		}

	}

}
