package io.gobridge.mqtt.router.lane;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Runs tasks one after the other in the order in which they were offered. It has a
 * {@link Worker} only while there is something to run, and owns no thread. The tasks of a
 * {@linkplain #holdKey held key} let others pass.
 * <p>
 * All methods may be called from any thread and none waits for a task. Two tasks never
 * run at the same time, and a task sees what the one before it did, even on another
 * thread. Only a call that was abandoned may still run beside later tasks. The lane's
 * lock guards all its state, and no task runs under it.
 */
public final class Lane {

	private static final Logger logger = LoggerFactory.getLogger(Lane.class);

	private final String name;

	private final Executor executor;

	/** Runs a task on the calling thread, in the context of the route. */
	private final Executor inContext;

	private final InboundMemory.Account memory;

	private final int qos0Capacity;

	/** Only a lane that takes {@link LaneTurns turns} has them. */
	private final @Nullable WaitingWorkers waitingWorkers;

	private volatile Runnable progressFlush = () -> {
	};

	private final Mutex lock = new Mutex();

	private final Deque<LaneTask> queue = new ArrayDeque<>(0);

	private final UnfinishedWork unfinished = new UnfinishedWork();

	private final BusyKeys busyKeys = new BusyKeys(this.unfinished, this::freeKey);

	/** Those that a stop interrupts. */
	private final List<Thread> threads = new ArrayList<>(0);

	/** Those whose call ends the application, and so waits for the stop. */
	private final List<Thread> exiting = new ArrayList<>(0);

	/** Whether a worker takes the tasks, or has been asked for. */
	private boolean working;

	private @Nullable LaneTask running;

	/** A task that has given up its thread, and is not finished. */
	private @Nullable LaneTask suspended;

	private int holds;

	private boolean paused;

	private boolean stopped;

	public Lane(String name, LaneSettings settings, InboundMemory.Account memory, Executor inContext) {
		this.inContext = inContext;
		this.memory = memory;
		this.name = name;
		this.executor = settings.executor();
		this.qos0Capacity = settings.qos0Capacity();
		LaneTurns.Share turns = settings.turns();
		this.waitingWorkers = (turns != null) ? new WaitingWorkers(turns, this::execute) : null;
	}

	/**
	 * Appends a task. Never waits, and never runs the task on the calling thread. A task
	 * at QoS 0 is refused if as many tasks as the QoS 0 capacity are waiting, in the
	 * queue or for its key. The others always find room, since the session bounds their
	 * number.
	 * @return whether the lane has taken the task; {@code false} if it is full or stopped
	 */
	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	public boolean offer(LaneTask task) {
		boolean needsWorker;
		this.lock.lockBriefly();
		try {
			if (this.stopped || (task.isAtMostOnce()
					&& this.queue.size() + this.busyKeys.sizeAhead(task) >= this.qos0Capacity)) {
				return false;
			}
			this.queue.add(task);
			needsWorker = beginsWork();
		}
		finally {
			this.lock.unlock();
		}
		if (needsWorker) {
			startWorker();
		}
		return true;
	}

	private boolean beginsWork() {
		boolean begins = !this.working && hasTaskToBegin();
		this.working |= begins;
		return begins;
	}

	private boolean hasTaskToBegin() {
		return (!this.queue.isEmpty() || this.busyKeys.hasNext()) && !this.paused && !this.stopped && this.holds == 0;
	}

	private void startWorker() {
		try {
			start(new Worker(this, new ArrayDeque<>(4), true), false);
		}
		catch (Error ex) {
			// Out of memory. The next offer or the watch over the handlers tries again.
			this.lock.run(() -> this.working = false);
			logger.error("Lane {} cannot begin its work yet", this.name, ex);
		}
	}

	/** See {@link WaitingWorkers#start}. */
	void start(Worker worker, boolean endsWait) {
		if (this.waitingWorkers != null) {
			this.waitingWorkers.start(worker, endsWait);
		}
		else {
			execute(() -> worker.work(null));
		}
	}

	WaitingWorkers waitingWorkers() {
		return Objects.requireNonNull(this.waitingWorkers);
	}

	public boolean awaitsTurn() {
		return this.waitingWorkers != null && this.waitingWorkers.hasOpenRequest();
	}

	/** See {@link WaitingWorkers#expectProbe()}. */
	public void expectProbe() {
		if (this.waitingWorkers != null) {
			this.waitingWorkers.expectProbe();
		}
	}

	/** Lets the lane end without waiting for a turn, for a stop or an edit. */
	public void finish() {
		if (this.waitingWorkers != null) {
			this.waitingWorkers.finish();
		}
	}

	/**
	 * Sets what records the end of the last call when a turn ends. Otherwise a crash
	 * would find that call running while the lane waits.
	 */
	public void flushProgressWith(Runnable flush) {
		this.progressFlush = flush;
	}

	void flushProgress() {
		this.progressFlush.run();
	}

	void rescheduleIfNeeded() {
		if (this.lock.get(this::beginsWork)) {
			startWorker();
		}
	}

	/** Ends the running task, and returns the one that may begin. */
	@Nullable LaneTask nextTask() {
		boolean deferred = false;
		LaneTask next = null;
		BusyKeys.Line tooLong;
		do {
			tooLong = null;
			this.lock.lockBriefly();
			try {
				// Left behind by a handler; not meant for the next one.
				Thread.interrupted();
				while (next == null && tooLong == null && hasTaskToBegin()) {
					boolean waited = this.busyKeys.hasNext();
					LaneTask task = waited ? this.busyKeys.next() : this.queue.remove();
					if (task == null) {
						deferred = true;
					}
					else if (waited || !this.busyKeys.defers(task)) {
						next = task;
					}
					else {
						deferred = true;
						tooLong = (this.busyKeys.size() > task.waitingLimit()) ? this.busyKeys.longestLine() : null;
					}
				}
				this.running = next;
			}
			finally {
				this.lock.unlock();
			}
			if (tooLong != null) {
				moveToDisk(tooLong);
			}
		}
		while (tooLong != null);
		if (deferred && next == null) {
			// The last call has left this to a next call, which does not follow now.
			flushProgress();
		}
		return next;
	}

	/** Keeps a slow key from filling the route window, which would stop all keys. */
	private void moveToDisk(BusyKeys.Line line) {
		line.tasks().forEach((task) -> task.waitOnDisk(line.work()));
		List<LaneTask> moved = new ArrayList<>();
		this.lock.run(() -> this.busyKeys.removeIf(line.key(), (task) -> task.stale() && moved.add(task)));
		moved.forEach(LaneTask::discarded);
	}

	/**
	 * Begins no further task of an order key until some work has ended, and runs those of
	 * other keys meanwhile. Only for the running task.
	 */
	public void holdKey(String key, CompletableFuture<?> work) {
		this.unfinished.add(key, work);
	}

	/** Frees the memory of work that has ended. */
	void forgetFinishedWork() {
		this.unfinished.forgetFinished();
	}

	private void freeKey(Runnable change) {
		boolean needsWorker;
		this.lock.lockBriefly();
		try {
			change.run();
			needsWorker = beginsWork();
		}
		finally {
			this.lock.unlock();
		}
		if (needsWorker) {
			startWorker();
		}
	}

	void workerEnded() {
		this.lock.run(() -> {
			this.running = null;
			this.working = false;
		});
		rescheduleIfNeeded();
	}

	/** Does work in the context of the route, where a stop interrupts it. */
	void runInContext(Runnable work) {
		Thread thread = Thread.currentThread();
		this.lock.run(() -> this.threads.add(thread));
		try {
			this.inContext.execute(work);
		}
		finally {
			this.lock.run(() -> {
				this.threads.remove(thread);
				this.exiting.remove(thread);
			});
			// An interrupt must not reach the next user of the thread.
			Thread.interrupted();
		}
	}

	/**
	 * Notes the calls that are inside {@code System.exit}. Only for the beginning of a
	 * stop, since a later exit may be a handler's answer to that stop.
	 */
	void findExits() {
		for (Thread thread : this.lock.get(() -> List.copyOf(this.threads))) {
			if (Arrays.stream(thread.getStackTrace()).anyMatch(Lane::isExit)) {
				exitsOn(thread);
			}
		}
	}

	private static boolean isExit(StackTraceElement frame) {
		return "exit".equals(frame.getMethodName()) && Runtime.class.getName().equals(frame.getClassName());
	}

	/** Notes that a thread ends the application, if it is one of this lane. */
	public void exitsOn(Thread thread) {
		this.lock.run(() -> {
			if (this.threads.contains(thread) && !this.exiting.contains(thread)) {
				this.exiting.add(thread);
			}
		});
	}

	/** Whether the call on a thread has caused the stop of the application. */
	public boolean isExiting(Thread thread) {
		return this.lock.get(() -> this.exiting.contains(thread));
	}

	/**
	 * Whether only such calls run, none of which can return before the stop has ended.
	 */
	public boolean isExiting() {
		return this.lock.get(() -> !this.exiting.isEmpty() && this.exiting.containsAll(this.threads));
	}

	/**
	 * Runs a worker beside the lane's own, from a first step on.
	 * @param thread runs it, unless the lane takes turns
	 */
	public void runBeside(Executor thread, Runnable step) {
		Worker worker = new Worker(this, new ArrayDeque<>(List.of(step)), false);
		if (this.waitingWorkers != null) {
			start(worker, true);
		}
		else {
			thread.execute(() -> worker.work(null));
		}
	}

	/** Runs work that may block on another thread, outside the order of the lane. */
	public void execute(Runnable work) {
		try {
			this.executor.execute(work);
		}
		catch (RuntimeException | Error ex) {
			// Even a stopped lane has to give its turn back.
			if (this.waitingWorkers != null || !isStopped()) {
				logger.error("No thread is available for lane {}. Its messages wait, and it tries again in a second",
						this.name, ex);
				CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(() -> execute(work));
			}
		}
	}

	/**
	 * Discards the tasks that are {@link LaneTask#stale()} now. A running task continues.
	 * @return how many tasks were discarded
	 */
	int purge() {
		return discard(LaneTask::stale);
	}

	/**
	 * Discards the newest tasks that the broker delivers again anyway. Otherwise every
	 * reconnect would add a window of them to a lane that is paused or stuck.
	 * @param limit how many bytes of them stay
	 * @return how many tasks were discarded
	 */
	int trimRedeliverable(long limit) {
		AtomicLong total = new AtomicLong();
		return discard((task) -> task.redeliverableBytes() > 0 && total.addAndGet(task.redeliverableBytes()) > limit);
	}

	/** Takes waiting tasks out of the lane, in their order. */
	public List<LaneTask> take(Predicate<LaneTask> condition) {
		List<LaneTask> removed = new ArrayList<>();
		Predicate<LaneTask> takes = (task) -> condition.test(task) && removed.add(task);
		this.lock.run(() -> {
			this.busyKeys.removeIf(takes);
			this.queue.removeIf(takes);
		});
		return removed;
	}

	private int discard(Predicate<LaneTask> condition) {
		List<LaneTask> removed = take(condition);
		for (LaneTask task : removed) {
			try {
				task.discarded();
			}
			catch (Throwable ex) {
				logger.error("Discarding a task of lane {} failed unexpectedly", this.name, ex);
			}
		}
		return removed.size();
	}

	/** The account of the QoS 0 messages of this lane. */
	public InboundMemory.Account memory() {
		return this.memory;
	}

	/**
	 * Begins no further task until {@link #resume()}. A running task continues, and
	 * offers are still taken.
	 */
	void pause() {
		this.lock.run(() -> this.paused = true);
	}

	void resume() {
		this.lock.run(() -> this.paused = false);
		rescheduleIfNeeded();
	}

	/**
	 * Begins no further task until each hold is released. Unlike with a pause, the tasks
	 * that wait still count as work to do.
	 */
	public void hold() {
		this.lock.run(() -> this.holds++);
	}

	/** Releases one {@link #hold()}. */
	public void release() {
		this.lock.run(() -> this.holds--);
		rescheduleIfNeeded();
	}

	/**
	 * Counts the running task as running until {@link #finishTask()}, even after it has
	 * returned. The caller has to {@link #hold()} the lane for that long.
	 */
	public void suspendTask() {
		this.lock.run(() -> this.suspended = running());
	}

	/** Ends the suspended task, if there is one. */
	public void finishTask() {
		this.lock.run(() -> this.suspended = null);
	}

	/** Whether no task is running or waiting that would end by itself. */
	public boolean isIdle() {
		return isExiting() || this.lock.get(() -> (waiting() == 0 || this.paused) && running() == null);
	}

	/** Whether a task runs, or one waits that is not held back by its key. */
	public boolean expectsCall() {
		return !isExiting() && this.lock
			.get(() -> running() != null || (!this.paused && (!this.queue.isEmpty() || this.busyKeys.hasNext())));
	}

	private int waiting() {
		return this.queue.size() + this.busyKeys.size();
	}

	/** The task that runs, or {@code null}. */
	@Nullable LaneTask running() {
		return this.lock.<@Nullable LaneTask>get(() -> (this.running != null) ? this.running : this.suspended);
	}

	/** How many tasks wait, not counting one that is running. */
	public int size() {
		return this.lock.get(this::waiting);
	}

	/** For the running task: whether another follows at once. */
	public boolean hasNext() {
		return this.lock.get(this::hasTaskToBegin);
	}

	public boolean isPaused() {
		return this.lock.get(() -> this.paused);
	}

	public boolean isStopped() {
		return this.lock.get(() -> this.stopped);
	}

	/**
	 * Ends for good if there is nothing to run.
	 * @return whether the lane is stopped, and no task runs any more
	 */
	boolean stopIfIdle() {
		return this.lock.get(() -> {
			boolean idle = running() == null;
			this.stopped |= idle && !this.working && waiting() == 0;
			return idle && this.stopped;
		});
	}

	/**
	 * Ends for good: takes no more tasks, discards those that wait, and interrupts its
	 * workers, except one that is closing the application. Does not wait for them.
	 */
	void stop() {
		this.lock.run(() -> this.stopped = true);
		discard((task) -> true);
		this.lock.run(() -> this.threads.stream()
			.filter((thread) -> !this.exiting.contains(thread))
			.forEach(Thread::interrupt));
		if (this.waitingWorkers != null) {
			this.waitingWorkers.stop();
		}
	}

	@Override
	public String toString() {
		return "lane " + this.name;
	}

}
