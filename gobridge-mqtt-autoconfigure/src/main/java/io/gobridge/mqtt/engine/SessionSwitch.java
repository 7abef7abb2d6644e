package io.gobridge.mqtt.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import io.gobridge.mqtt.session.lifecycle.SessionControl;

/**
 * Starts and stops one session while the application runs: one operation at a time, in
 * the order of the requests, whichever thread they come from.
 */
final class SessionSwitch implements SessionControl {

	private final SessionEngine engine;

	/** A start may wait for a store, so it has a thread of its own. */
	private final Executor threads;

	private final ReentrantLock lock = new ReentrantLock();

	private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

	SessionSwitch(SessionEngine engine, Executor threads) {
		this.engine = engine;
		this.threads = threads;
	}

	@Override
	public CompletableFuture<Void> start() {
		return next(() -> {
			if (!this.engine.session().isRunning()) {
				this.engine.start();
			}
			return CompletableFuture.completedFuture(null);
		});
	}

	@Override
	public CompletableFuture<Void> stop() {
		return next(this.engine::stop);
	}

	private CompletableFuture<Void> next(Supplier<CompletableFuture<Void>> step) {
		this.lock.lock();
		try {
			this.last = this.last.handle((none, failure) -> none).thenComposeAsync((none) -> step.get(), this.threads);
			return this.last.copy();
		}
		finally {
			this.lock.unlock();
		}
	}

}
