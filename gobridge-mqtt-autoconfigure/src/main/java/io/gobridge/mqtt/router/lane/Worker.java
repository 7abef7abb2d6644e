package io.gobridge.mqtt.router.lane;

import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.ElasticPool;
import io.gobridge.mqtt.runtime.Overdraft;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs the work of a {@link Lane}. A task may continue in further steps,
 * which are {@code Runnable}s that the worker keeps on a stack. A call of application
 * code is always the last action of a step, so all remaining work is on that stack. A
 * successor thread can therefore take over from a thread that hangs in a call.
 * <p>
 * In a lane that is limited by {@link LaneTurns}, a worker does not block to wait for a
 * future or a turn. It ends, and a successor continues with its steps.
 * <p>
 * Only the worker's thread uses the steps. Another thread may hand them to a successor
 * only while the worker's thread is in a call of application code.
 */
public final class Worker {

	private static final Logger logger = LoggerFactory.getLogger(Worker.class);

	private static final ThreadLocal<@Nullable Worker> CURRENT = new ThreadLocal<>();

	private final Lane lane;

	private final Deque<Runnable> steps;

	/**
	 * Whether the worker takes further tasks from the lane once its steps are done. If
	 * not, it ends then.
	 */
	private final boolean takesTasks;

	private volatile boolean relieved;

	private LaneTurns.@Nullable Turn turn;

	/**
	 * Whether the lane has called its handler during the current turn. If it has, and
	 * other lanes wait, the worker gives the turn back before the next task.
	 */
	private boolean served;

	/**
	 * The action that passes the steps to a successor once the current step has ended, or
	 * {@code null} if this worker continues.
	 */
	private @Nullable Runnable suspension;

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
	 * @return a callback that starts the successor. The successor runs the callback's
	 * argument, then {@code ended}, then the remaining steps
	 */
	public Consumer<Runnable> relieve(Runnable ended) {
		this.relieved = true;
		return (first) -> {
			this.steps.push(ended);
			this.steps.push(first);
			endTurn();
			this.lane.start(successor(), true);
		};
	}

	private Worker successor() {
		Worker successor = new Worker(this.lane, this.steps, this.takesTasks);
		successor.served = this.served;
		return successor;
	}

	/**
	 * Releases the thread and the turn until a stage completes or the lane stops. Call
	 * this only as the last action of a step, and only in a lane that is limited by
	 * {@link LaneTurns}.
	 * @param step runs first after the wait, perhaps with a spare turn; see
	 * {@link #postponesForTurn}
	 */
	public void suspend(CompletionStage<?> until, Runnable step) {
		this.steps.push(step);
		this.suspension = () -> this.lane.waitingWorkers().startAfter(until, successor());
	}

	/**
	 * Postpones a step that calls a handler until the lane has a new turn, if the current
	 * turn allows no handler call. A spare turn and a turn that has timed out allow none,
	 * unless the lane is finishing its work for a stop or an edit.
	 * @return whether the step runs later; the caller then has to return at once
	 */
	public static boolean postponesForTurn(Runnable step) {
		Worker worker = current();
		if (worker.mayCall()) {
			return false;
		}
		worker.steps.push(step);
		worker.suspension = () -> worker.lane.start(worker.successor(), false);
		return true;
	}

	private boolean mayCall() {
		return this.turn == null || this.lane.waitingWorkers().mayCall(this.turn);
	}

	/**
	 * Notes that the lane calls its handler during the current turn. Collecting a batch
	 * does not count as a call, so the lane keeps its turn for that.
	 */
	public void markServed() {
		if (this.turn != null) {
			this.served = true;
			this.lane.waitingWorkers().callBegins();
		}
	}

	/**
	 * Runs a write to the journal, which may wait for the disk or the lease. The turn's
	 * timeout is suspended meanwhile. A timeout would let another lane run, and that lane
	 * would only wait for the same disk or lease.
	 */
	public void untimed(Runnable write) {
		if (this.turn == null) {
			write.run();
			return;
		}
		this.turn.stopClock();
		try {
			write.run();
		}
		finally {
			this.turn.restartClock();
		}
	}

	public boolean isRelieved() {
		return this.relieved;
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void work(LaneTurns.@Nullable Turn granted) {
		this.turn = granted;
		if (granted != null) {
			granted.restartClock();
			if (granted.isContended()) {
				// This thread's last call may have just returned a connection to a pool,
				// and so woken a thread that waits for a connection. Yielding lets that
				// thread take the connection. Otherwise this thread's next call could
				// take the connection, and the woken thread would have to queue again
				// behind all lanes.
				Thread.yield();
			}
		}
		Worker outer = CURRENT.get();
		CURRENT.set(this);
		try {
			this.lane.runInContext(this::takeSteps);
			if (granted != null && !this.relieved) {
				untimed(this.lane::flushProgress);
			}
		}
		finally {
			CURRENT.set(outer);
			if (!this.relieved && granted != null) {
				// Frees this thread before the turn is given back, so that the lane that
				// gets the turn can reuse the thread.
				ElasticPool.endWith(this::leave);
			}
			else if (!this.relieved) {
				leave();
			}
		}
	}

	private void leave() {
		try {
			if (this.suspension != null) {
				this.suspension.run();
			}
			else if (this.takesTasks) {
				this.lane.workerEnded();
			}
		}
		finally {
			endTurn();
		}
	}

	private void endTurn() {
		if (this.turn != null) {
			this.turn.end();
		}
	}

	private boolean keepsTurn() {
		return this.turn == null || (mayCall() && !(this.served && this.turn.isContended()));
	}

	private void takeSteps() {
		try (Overdraft.Scope converted = Overdraft.CONVERSIONS.open()) {
			takeSteps(converted);
		}
	}

	private void takeSteps(Overdraft.Scope converted) {
		while (!this.relieved && this.suspension == null) {
			Runnable step = this.steps.poll();
			if (step == null) {
				converted.repay();
			}
			LaneTask task = (step == null && this.takesTasks && keepsTurn()) ? this.lane.nextTask() : null;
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
