package io.gobridge.mqtt.runtime;

import java.util.ArrayDeque;
import java.util.LinkedList;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Starts a thread for each task. Each thread has the {@link InheritableThreadLocal}
 * values of the thread that created this executor, never those of the thread that submits
 * the task.
 * <p>
 * Java copies these values when a thread is created. So spare threads are created in
 * advance. When a spare thread starts, it creates the next spare thread before it runs
 * its task. An unstarted thread uses no thread of the operating system.
 */
public final class InheritingThreads implements Executor {

	/**
	 * How many threads are created in advance. With several, a task need not wait until
	 * the previous thread has created its replacement.
	 */
	private static final int SPARES = 16;

	private final Queue<Thread> spares = new ArrayDeque<>();

	private final Queue<Runnable> tasks = new LinkedList<>();

	private final Runnable start = this::startSpares;

	/**
	 * This method reference is allocated in advance, since the heap may be full when it
	 * is needed.
	 */
	private final Runnable replenish = this::replenish;

	/** How many started threads have yet to take their task. */
	private int starting;

	public InheritingThreads() {
		replenish();
	}

	/** Makes later threads inherit the calling thread's thread-local values. */
	synchronized void inherit() {
		this.spares.clear();
		replenish();
	}

	@Override
	public synchronized void execute(Runnable task) {
		this.tasks.add(task);
		ThreadStarter.SHARED.run(this.start);
	}

	private synchronized void replenish() {
		while (this.spares.size() < SPARES) {
			this.spares.add(Threads.daemon("gobridge-mqtt-starting", null, this::work));
		}
		ThreadStarter.SHARED.run(this.start);
	}

	private synchronized void startSpares() {
		while (this.tasks.size() > this.starting && !this.spares.isEmpty()) {
			// Remove the spare only after its start, which the system may refuse.
			Threads.startNow(this.spares.element());
			this.spares.remove();
			this.starting++;
		}
	}

	private void work() {
		// Create the replacement before the task runs, since the task may change the
		// thread-local values that the replacement inherits.
		while (!ThreadStarter.SHARED.attempt(this.replenish)) {
			ThreadStarter.awaitMemory();
		}
		take().run();
	}

	private synchronized Runnable take() {
		this.starting--;
		return this.tasks.remove();
	}

}
