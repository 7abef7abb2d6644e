package io.gobridge.mqtt.runtime;

import java.util.LinkedList;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;

import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order and one at a time, on the threads of a pool that it shares with
 * other queues. An empty queue holds no thread, and need not be closed.
 * <p>
 * While a thread works for the queue, it has the queue's name and the class loader of the
 * queue's creator. A task's failure is logged. The thread's interrupt flag is cleared
 * after each task.
 */
public final class SerialQueue implements Executor {

	private final String threadName;

	private final Executor pool;

	private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

	/**
	 * A linked list, since an {@code ArrayDeque} loses its tasks if the heap is too full
	 * to grow it.
	 */
	private final Queue<Runnable> tasks = new LinkedList<>();

	private final Runnable drainer = this::drain;

	/** Whether {@link #drainer} has been submitted to the pool, and has not ended yet. */
	private boolean submitted;

	private volatile @Nullable Thread worker;

	public SerialQueue(String threadName, Executor pool) {
		this.threadName = threadName;
		this.pool = pool;
	}

	/** Returns whether the caller is a task of this queue. */
	public boolean isCurrent() {
		return Thread.currentThread() == this.worker;
	}

	@Override
	public void execute(Runnable task) {
		synchronized (this) {
			this.tasks.add(task);
		}
		submit();
	}

	private void submit() {
		synchronized (this) {
			if (this.submitted || this.tasks.isEmpty()) {
				return;
			}
			this.submitted = true;
		}
		try {
			this.pool.execute(this.drainer);
		}
		catch (RuntimeException | Error ex) {
			synchronized (this) {
				this.submitted = false;
			}
			throw ex;
		}
	}

	private void drain() {
		Thread thread = Thread.currentThread();
		String ownName = thread.getName();
		ClassLoader ownLoader = thread.getContextClassLoader();
		if (!beginDrain(thread)) {
			return;
		}
		thread.setName(this.threadName);
		thread.setContextClassLoader(this.loader);
		for (Runnable task = next(); task != null; task = isNeededByOthers(this.pool) ? null : next()) {
			Threads.survive(task);
			Thread.interrupted();
		}
		thread.setContextClassLoader(ownLoader);
		thread.setName(ownName);
		endDrain();
		while (!trySubmit()) {
			ThreadStarter.awaitMemory();
		}
	}

	/**
	 * Makes a thread the queue's worker, unless the queue has a worker already. Two
	 * threads can get here at once: if the pool's {@code execute} throws,
	 * {@link #drainer} is submitted again later, but the pool may have queued it the
	 * first time too.
	 */
	private synchronized boolean beginDrain(Thread thread) {
		if (this.worker != null) {
			return false;
		}
		this.worker = thread;
		return true;
	}

	private synchronized @Nullable Runnable next() {
		return this.tasks.poll();
	}

	private static boolean isNeededByOthers(Executor pool) {
		return (pool instanceof ThreadPoolExecutor bounded && !bounded.getQueue().isEmpty())
				|| (pool instanceof StorePool store && (store.hasWaiting() || isNeededByOthers(store.threads)));
	}

	private synchronized void endDrain() {
		this.worker = null;
		this.submitted = false;
	}

	private boolean trySubmit() {
		try {
			submit();
			return true;
		}
		catch (OutOfMemoryError ex) {
			return false;
		}
	}

}
