package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.store.DirectoryClaim;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link GrantSource} that lets sessions run once this process holds the lock of their
 * store directory. The same object serves as the resulting {@link Grant}.
 */
final class DirectoryLock implements GrantSource, Grant {

	private static final Logger logger = LoggerFactory.getLogger(Takeover.class);

	/**
	 * The interval between attempts to take the lock. It is short because no process is
	 * connected to the broker while the lock is free. An attempt costs only a few system
	 * calls.
	 */
	private static final Duration POLL = Duration.ofMillis(10);

	private final EmbeddedStore store;

	private final DirectoryClaim claim;

	private @Nullable Runnable deferred;

	private boolean awaited;

	DirectoryLock(EmbeddedStore store, DirectoryClaim claim) {
		this.store = store;
		this.claim = claim;
	}

	/**
	 * Tries to lock the directory. Throws a {@link StoreException} if the process that
	 * holds the lock is another application, or has sessions that this process lacks.
	 */
	@Override
	public @Nullable Grant take() {
		try {
			return this.claim.attempt() ? this : null;
		}
		catch (StoreException ex) {
			this.claim.abandon();
			throw ex;
		}
	}

	boolean defer(Runnable work) {
		this.deferred = this.claim.isHeld() ? null : work;
		return this.deferred != null;
	}

	@Override
	public void standBy(String session) {
		this.awaited = true;
		logger.info("Session '{}' stands by: the store {} is in use by {}. It takes over when that one stops", session,
				this.store.directory(), this.claim.awaited());
	}

	@Override
	public CompletableFuture<?> nextChance(CompletableFuture<?> withdrawn) {
		CompletableFuture<Void> due = new CompletableFuture<>();
		ProcessTimer.after(POLL, () -> due.complete(null));
		return due;
	}

	@Override
	public void prepare() {
		if (this.deferred != null) {
			this.deferred.run();
			this.deferred = null;
		}
	}

	@Override
	public void activated() {
		if (this.awaited) {
			this.awaited = false;
			logger.info("This instance has taken over the store {}", this.store.directory());
		}
	}

	@Override
	public void withdraw() {
		this.awaited = false;
		this.claim.withdraw();
	}

	@Override
	public void giveUp(Throwable failure) {
		logger.error("This instance cannot take over the store {}, and leaves it to another one. Its sessions are "
				+ "FAILED until they are restarted", this.store.directory(), failure);
		this.awaited = false;
		this.claim.abandon();
	}

	@Override
	public @Nullable StoreException refusal() {
		return this.store.refusal();
	}

}
