package io.gobridge.mqtt.autoconfigure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreException;

/**
 * A claim in the database, renewed in the background until it is given back.
 */
final class JdbcClaim implements Claim {

	private final JdbcStore store;

	private final JdbcLease lease;

	private final Executor later = CompletableFuture.delayedExecutor(JdbcLease.DURATION.toMillis() / 4,
			TimeUnit.MILLISECONDS);

	private final SessionClock clock;

	private volatile boolean held;

	/** When the database has last confirmed it, or before. */
	private volatile long confirmed;

	private volatile boolean closed;

	/**
	 * Asks for it, and waits for the answer.
	 * @throws io.gobridge.mqtt.store.StoreException if the database does not answer
	 */
	JdbcClaim(JdbcStore store, JdbcLease lease, SessionClock clock) {
		this.store = store;
		this.lease = lease;
		this.clock = clock;
		try {
			hold().join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof StoreException cause) ? cause : ex;
		}
		renewLater();
	}

	private CompletableFuture<Void> hold() {
		long now = this.clock.nanoTime();
		return this.store.<Boolean>submit(this.lease::hold).thenAccept((held) -> {
			this.confirmed = now;
			this.held = held;
		});
	}

	private void renewLater() {
		if (this.held) {
			this.later.execute(() -> {
				if (!this.closed) {
					hold().whenComplete((done, failure) -> renewed());
				}
			});
		}
	}

	private void renewed() {
		if (this.closed) {
			// It was given back while it was renewed.
			release();
		}
		else {
			renewLater();
		}
	}

	/** After a while without an answer another instance may have it. */
	@Override
	public boolean isHeld() {
		return this.held && this.clock.nanoTime() - this.confirmed < JdbcLease.DURATION.toNanos();
	}

	@Override
	public void close() {
		this.closed = true;
		if (this.held) {
			release();
		}
	}

	private void release() {
		this.store.submit((template) -> {
			this.lease.release(template);
			return true;
		});
	}

}
