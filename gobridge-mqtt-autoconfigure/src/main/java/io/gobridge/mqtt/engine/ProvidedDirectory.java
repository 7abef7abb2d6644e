package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks the store directory, or waits for its lock, on behalf of the provided sessions,
 * even while there are none. This object is also the {@link GrantSource} of those
 * sessions. Once the process has the lock, each session opens separately, so that a
 * damaged inbox stops only its own session. Thread-safe.
 */
public final class ProvidedDirectory implements GrantSource {

	private static final Logger logger = LoggerFactory.getLogger(Takeover.class);

	/**
	 * How often a session that stands by checks for the directory's lock, as long as this
	 * process has not requested that lock.
	 */
	private static final long POLL_MILLIS = 1000;

	private final EmbeddedStores.Use directory;

	private final StoreOwner owner;

	private final EngineSettings blueprint;

	private final boolean opensStore;

	private final DiskInboxCheck inboxes;

	/**
	 * Waits for the directory's lock; {@code null} if a locked directory fails the start
	 * instead.
	 */
	private volatile @Nullable Takeover takeover;

	/**
	 * Completes when this process has the directory's lock. Until the lock is requested,
	 * this is a cancelled future.
	 */
	private volatile CompletableFuture<Grant> held = Takeover.noReservation();

	/** Whether the application context is stopping. Guarded by this. */
	private boolean stopping;

	/**
	 * Creates an instance without touching any file.
	 * @param owner the owner to record in the lock file. It names only the configured
	 * sessions, since the next process may have other provided sessions
	 * @param opensStore whether the sessions keep their ledger or dead letters in the
	 * directory
	 */
	public ProvidedDirectory(EmbeddedStores.Use directory, StoreOwner owner, EngineSettings blueprint,
			boolean opensStore, StoreRule rule) {
		this.directory = directory;
		this.owner = owner;
		this.blueprint = blueprint;
		this.opensStore = opensStore;
		this.inboxes = new DiskInboxCheck(blueprint, rule);
	}

	/**
	 * Sets up one takeover of the directory for the provided sessions and the configured
	 * sessions that also use it.
	 */
	void arrange(List<SessionEngine> configured, Predicate<SessionEngine> automatic, boolean startsWithContext) {
		Takeover shared = Takeover.arrange(this.directory, this.owner, configured, automatic, this.blueprint);
		this.takeover = shared;
		if (shared != null && startsWithContext && !TrainingRun.isActive() && !shared.claimEarly()) {
			WarmUp.begin(this.blueprint);
		}
	}

	/** Fails if the inboxes of provided sessions would not last. */
	void checkDisk() {
		this.inboxes.checkDisk();
	}

	void admit(SessionEngine engine) {
		String thread = "gobridge-mqtt-" + engine.session().name() + "-standby";
		engine.join(this.owner,
				(this.takeover != null) ? new Takeover(this, List.of(engine), thread, new Mutex()) : null);
	}

	/**
	 * Locks the directory, or begins to wait for its lock. Throws a
	 * {@link StoreException} if neither is possible.
	 */
	void start() {
		Takeover shared = this.takeover;
		if (shared == null) {
			SessionStore.of(this.opensStore ? this.directory.store() : null).open();
			return;
		}
		this.held = shared.reserve();
		StoreException refusal = refusal();
		if (refusal != null) {
			logger.info("The provided sessions wait for the store {}, which {}", this.directory.path(),
					refusal.getProblem());
			WarmUp.await(this.blueprint);
		}
	}

	/**
	 * Stops waiting for the lock, since a process that is stopping must not take the
	 * directory over.
	 */
	synchronized void stopWaiting() {
		this.stopping = true;
		Takeover shared = this.takeover;
		if (shared != null) {
			shared.cancelReservation();
		}
	}

	synchronized void stopped() {
		this.stopping = false;
		Takeover shared = this.takeover;
		if (shared != null) {
			shared.endReservation();
			this.held = Takeover.noReservation();
		}
	}

	/** Whether the takeover has failed, so that no provided session can run here. */
	boolean hasFailed() {
		CompletableFuture<Grant> reservation = this.held;
		return reservation.isCompletedExceptionally() && !reservation.isCancelled();
	}

	@Override
	public @Nullable Grant take() {
		CompletableFuture<Grant> reservation = this.held;
		if (!reservation.isDone() || reservation.isCancelled()) {
			return null;
		}
		try {
			reservation.join();
			return Grant.PERMANENT;
		}
		catch (CompletionException ex) {
			// Do not try again: the failed takeover has left the directory to another
			// process, and a retry could take it away.
			throw new IllegalStateException("This process could not take over the store " + this.directory.path()
					+ ". Correct the cause in the log, and restart the application", ex.getCause());
		}
	}

	/**
	 * Requests the directory's lock if that has not happened yet. A session that is
	 * started manually may be the first to need the lock.
	 */
	@Override
	public synchronized void standBy(String session) {
		if (this.stopping) {
			return;
		}
		try {
			this.held = Objects.requireNonNull(this.takeover).reserve();
		}
		catch (StoreException ex) {
			this.held = CompletableFuture.failedFuture(ex);
		}
	}

	@Override
	public CompletableFuture<?> nextChance(CompletableFuture<?> withdrawn) {
		CompletableFuture<Grant> reservation = this.held;
		if (reservation.isCancelled()) {
			return withdrawn.copy().completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS);
		}
		// Ignore a failure here, since take() reports it.
		return CompletableFuture.anyOf(reservation, withdrawn).exceptionally((failure) -> null);
	}

	@Override
	public @Nullable StoreException refusal() {
		return this.directory.store().refusal();
	}

}
