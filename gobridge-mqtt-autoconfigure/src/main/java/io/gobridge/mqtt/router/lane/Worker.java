package io.gobridge.mqtt.router.lane;

import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.RunsOn;

/**
 * A thread that runs the work of a {@link Lane}, a queue whose tasks run one at a time. A
 * task may continue in further <i>steps</i>, which the worker keeps on a stack. A call of
 * application code is always the last action of a step, so all remaining work is on that
 * stack. A successor thread can therefore take over from a thread that hangs in a call.
 * <p>
 * Only the worker's thread uses the steps. They pass to the successor while that thread
 * is in a call.
 */
public final class Worker {

	private static final Logger logger = LoggerFactory.getLogger(Worker.class);

	private static final ThreadLocal<@Nullable Worker> CURRENT = new ThreadLocal<>();

	private final Lane lane;

	private final Deque<Runnable> steps;

	/** Whether the worker continues with the lane's tasks after its steps, or ends. */
	private final boolean takesTasks;

	private volatile boolean relieved;

	Worker(Lane lane, Deque<Runnable> steps, boolean takesTasks) {
		this.lane = lane;
		this.steps = steps;
		this.takesTasks = takesTasks;
	}

	public static Worker current() {
		return Objects.requireNonNull(CURRENT.get(), "Only a worker of a lane may call a handler");
	}

	/**
	 * Schedules a step on the calling worker, to run after the current step and ahead of
	 * the steps added earlier. It runs even if the lane is paused or stopped.
	 */
	public static void then(Runnable step) {
		current().steps.push(step);
	}

	/** Like {@link #then}, with one step for each item, run in the order of the list. */
	public static <T> void thenEach(List<T> items, Consumer<T> step) {
		for (int i = items.size() - 1; i >= 0; i--) {
			T item = items.get(i);
			then(() -> step.accept(item));
		}
	}

	/**
	 * Takes the remaining steps away from this worker, whose thread is in a call. Never
	 * blocks.
	 * @param ended the step that reports the end of that call
	 * @return starts the successor, which runs the given step, then {@code ended}, then
	 * the remaining steps
	 */
	public Consumer<Runnable> relieve(Runnable ended) {
		this.relieved = true;
		return (first) -> {
			this.steps.push(ended);
			this.steps.push(first);
			this.lane.execute(new Worker(this.lane, this.steps, this.takesTasks)::work);
		};
	}

	public boolean isRelieved() {
		return this.relieved;
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void work() {
		Worker outer = CURRENT.get();
		CURRENT.set(this);
		try {
			this.lane.runInContext(this::takeSteps);
		}
		finally {
			CURRENT.set(outer);
			if (this.takesTasks && !this.relieved) {
				this.lane.workerEnded();
			}
		}
	}

	private void takeSteps() {
		while (!this.relieved) {
			Runnable step = this.steps.poll();
			LaneTask task = (step == null && this.takesTasks) ? this.lane.nextTask() : null;
			try {
				if (step != null) {
					step.run();
				}
				else if (task == null) {
					return;
				}
				else if (task.stale()) {
					task.discarded();
				}
				else {
					task.run();
				}
			}
			catch (Throwable ex) {
				logger.error("A task of {} failed unexpectedly. The lane continues with the next one", this.lane, ex);
			}
		}
	}

}
