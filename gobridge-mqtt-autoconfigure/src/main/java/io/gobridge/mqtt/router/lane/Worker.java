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
 * A thread at work for a lane, and the steps that it has yet to take. A call of the
 * application is always the last thing that a step does, so nothing but these steps
 * remains to be done after it. That is what lets another thread take over from one that
 * hangs in a call.
 * <p>
 * The steps belong to the worker's thread, and pass to its successor while it is in a
 * call.
 */
public final class Worker {

	private static final Logger logger = LoggerFactory.getLogger(Worker.class);

	private static final ThreadLocal<@Nullable Worker> CURRENT = new ThreadLocal<>();

	private final Lane lane;

	private final Deque<Runnable> steps;

	/** Whether it takes the lane's tasks, or ends with its steps. */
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
	 * Has the calling worker take a step when the current one has ended, ahead of those
	 * that were added before. Neither a pause nor a stop prevents it.
	 */
	public static void then(Runnable step) {
		current().steps.push(step);
	}

	/** The same for a step with each item, in their order. */
	public static <T> void thenEach(List<T> items, Consumer<T> step) {
		for (int i = items.size() - 1; i >= 0; i--) {
			T item = items.get(i);
			then(() -> step.accept(item));
		}
	}

	/**
	 * Ends the work of a thread that is in a call. Never blocks.
	 * @param ended the step that stands for the end of that call
	 * @return starts the successor with a first step, ahead of that one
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
