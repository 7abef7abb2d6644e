package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Interrupts a probe that outlasts the beginning of a stop. A probe spends most of an
 * outage waiting for a connection, often for longer than the drain may take.
 */
final class ProbeInterrupt implements AutoCloseable {

	/** Lets a probe finish that has found its dependency back. */
	private static final long GRACE_SECONDS = 2;

	private final Thread thread = Thread.currentThread();

	private final Mutex lock = new Mutex();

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
		this.lock.run(() -> {
			if (!this.closed) {
				this.thread.interrupt();
			}
		});
	}

	@Override
	public void close() {
		this.lock.run(() -> this.closed = true);
		this.withdraw.run();
		this.life.clearInterrupt();
	}

}
