package io.gobridge.mqtt.benchmarks;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * Repeats a measurement on a thread of its own, and keeps the highest value.
 */
final class Peak implements AutoCloseable {

	private static final int PAUSE_MILLIS = 50;

	private final FutureTask<Long> highest;

	private volatile boolean closed;

	Peak(Callable<Long> measurement) {
		this.highest = new FutureTask<>(() -> {
			long value = 0;
			do {
				value = Math.max(value, measurement.call());
				// Sampling without a pause would load the process that it measures.
				Thread.sleep(PAUSE_MILLIS);
			}
			while (!this.closed);
			return value;
		});
		new Thread(this.highest, "peak").start();
	}

	/** Waits for the running measurement, and fails if any has failed. */
	long finish() throws Exception {
		close();
		return this.highest.get();
	}

	@Override
	public void close() {
		this.closed = true;
	}

}
