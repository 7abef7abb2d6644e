package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import org.jspecify.annotations.Nullable;

/**
 * A claim in the database, renewed in the background until it is given back.
 */
public final class JdbcClaim implements Claim {

	private final JdbcStore store;

	private final JdbcLease lease;

	private final Executor later;

	private final SessionClock clock;

	/** From the last answer of the database; {@code null} if another instance has it. */
	private volatile @Nullable Tenure tenure;

	private volatile boolean closed;

	/**
	 * Asks for it, and waits for the answer.
	 * @throws io.gobridge.mqtt.store.StoreException if the database does not answer
	 */
	public JdbcClaim(JdbcStore store, JdbcLease lease, SessionClock clock) {
		this.store = store;
		this.lease = lease;
		this.clock = clock;
		Duration interval = clock.realTime(Tenure.renewalInterval(JdbcLease.DURATION));
		this.later = CompletableFuture.delayedExecutor(interval.toMillis(), TimeUnit.MILLISECONDS,
				(task) -> Threads.start("gobridge-mqtt-retired", null, task));
		Futures.join(hold());
		renewLater();
	}

	private CompletableFuture<Void> hold() {
		Tenure asked = new Tenure(this.clock::nanoTime, JdbcLease.DURATION, this.clock.nanoTime());
		return this.store.<Boolean>submit(this.lease::hold).thenAccept((held) -> this.tenure = held ? asked : null);
	}

	private void renewLater() {
		if (this.tenure != null) {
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
			this.store.update(this.lease::release);
		}
		else {
			renewLater();
		}
	}

	/** After a while without an answer another instance may have it. */
	@Override
	public boolean isHeld() {
		Tenure current = this.tenure;
		return current != null && current.isValid();
	}

	@Override
	public void close() {
		this.closed = true;
		if (this.tenure != null) {
			this.store.update(this.lease::release);
		}
	}

}
