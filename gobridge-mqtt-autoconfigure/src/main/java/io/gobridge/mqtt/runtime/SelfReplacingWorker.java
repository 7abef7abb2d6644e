package io.gobridge.mqtt.runtime;

import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the worker of a single-threaded pool and makes sure that it gets a successor if it
 * dies. The pool tries that only once, which fails while the heap is exhausted, and its
 * scheduled tasks would then never run.
 *
 * @param worker the task that the pool gave to its thread factory
 * @param pool the pool
 */
record SelfReplacingWorker(Runnable worker, ThreadPoolExecutor pool) implements Runnable {
	private static final long RETRY_NANOS = 100_000_000;

	@Override
	public void run() {
		try {
			this.worker.run();
		}
		catch (Error ex) {
			replace();
			throw ex;
		}
	}

	private void replace() {
		while (true) {
			try {
				LockSupport.parkNanos(RETRY_NANOS);
				this.pool.prestartCoreThread();
				return;
			}
			catch (OutOfMemoryError ex) {
				// There is no memory for a new thread yet, so try again.
			}
		}
	}
}
