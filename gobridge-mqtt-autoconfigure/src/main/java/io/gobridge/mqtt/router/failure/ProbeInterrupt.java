package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.router.lane.HandlerLife;

/**
 * Interrupts a probe that outlasts the beginning of a stop. A probe spends most of an
 * outage waiting for a connection, often for longer than the drain may take.
 */
final class ProbeInterrupt implements AutoCloseable {

	/** Lets a probe finish that has found its dependency back. */
	private static final long GRACE_SECONDS = 2;

	private final Thread thread = Thread.currentThread();

	private final ReentrantLock lock = new ReentrantLock();

	private final HandlerLife life;

	private final Runnable withdraw;

	private boolean closed;

	/** Watches the calling thread until it closes this. */
	ProbeInterrupt(HandlerLife life) {
		this.life = life;
		this.withdraw = life
			.whenStopping(() -> CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS, Runnable::run)
				.execute(this::interrupt));
	}

	private void interrupt() {
		this.lock.lock();
		try {
			if (!this.closed) {
				this.thread.interrupt();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	@Override
	public void close() {
		this.lock.lock();
		try {
			this.closed = true;
		}
		finally {
			this.lock.unlock();
		}
		this.withdraw.run();
		this.life.clearInterrupt();
	}

}
