package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.router.dispatch.CallScope;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Interrupts a probe, a handler call during an outage, shortly after the session begins
 * to stop. A probe usually waits for a connection to the unavailable dependency, often
 * for longer than {@code shutdown.drain-timeout}.
 */
final class ProbeInterrupt implements CallScope {

	/**
	 * The delay before the interrupt, so that a probe can finish if its dependency is
	 * back.
	 */
	private static final long GRACE_SECONDS = 2;

	private final Thread thread = Thread.currentThread();

	private final Mutex lock = new Mutex();

	private final HandlerLife life;

	private final Runnable withdraw;

	private final Runnable afterCall;

	private boolean closed;

	/**
	 * Makes the calling thread the target of the interrupt, until {@link #leaveThread} or
	 * {@link #close}.
	 */
	ProbeInterrupt(HandlerLife life, Runnable afterCall) {
		this.afterCall = afterCall;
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
		leaveThread();
		this.afterCall.run();
	}

	@Override
	public void leaveThread() {
		this.lock.run(() -> this.closed = true);
		this.withdraw.run();
		this.life.clearInterrupt();
	}

}
