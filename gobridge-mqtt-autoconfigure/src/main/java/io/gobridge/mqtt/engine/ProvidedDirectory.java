package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes or awaits the store directory for the provided sessions, even while there are
 * none. It is also their {@link Turn}: each takes over by itself once the process has the
 * directory, so that one damaged inbox stops no other session. Thread-safe.
 */
public final class ProvidedDirectory implements Turn {

	private static final Logger logger = LoggerFactory.getLogger(Takeover.class);

	/** How long the thread of a session that stood by outlasts its stop. */
	private static final long LINGER_MILLIS = 1000;

	private final EmbeddedStores.Use directory;

	private final StoreOwner owner;

	private final EngineSettings blueprint;

	private final boolean opensStore;

	/** {@code null} if a locked directory fails the start instead. */
	private volatile @Nullable Takeover takeover;

	/** The reservation; never completes while there is none. */
	private volatile CompletableFuture<Grant> held = new CompletableFuture<>();

	/** Guarded by this. */
	private boolean stopping;

	/**
	 * Touches no file.
	 * @param owner names the configured sessions only, since the next process may have
	 * other provided ones
	 * @param opensStore whether the sessions keep their ledger or dead letters there
	 */
	public ProvidedDirectory(EmbeddedStores.Use directory, StoreOwner owner, EngineSettings blueprint,
			boolean opensStore) {
		this.directory = directory;
		this.owner = owner;
		this.blueprint = blueprint;
		this.opensStore = opensStore;
	}

	/** Shares the directory with the configured sessions that use it. */
	void arrange(List<SessionEngine> configured, Predicate<SessionEngine> automatic, boolean startsWithContext) {
		Takeover shared = Takeover.arrange(this.directory, this.owner, configured, automatic, this.blueprint);
		this.takeover = shared;
		if (shared != null && startsWithContext && !TrainingRun.isActive() && !shared.claimEarly()) {
			WarmUp.begin(this.blueprint);
		}
	}

	void admit(SessionEngine engine) {
		String thread = "gobridge-mqtt-" + engine.session().name() + "-standby";
		engine.join(this.owner,
				(this.takeover != null) ? new Takeover(this, List.of(engine), thread, new Mutex()) : null);
	}

	/**
	 * Throws a {@link StoreException} if the directory can be neither taken nor awaited.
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

	/** A process that is stopping must not take the directory. */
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
			this.held = new CompletableFuture<>();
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
			// Another attempt would take the directory from the process that it was left
			// to.
			throw new IllegalStateException("This process could not take over the store " + this.directory.path()
					+ ". Correct the cause in the log, and restart the application", ex.getCause());
		}
	}

	/** A session that is started by hand may be the first to need the directory. */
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
	public void await() {
		try {
			this.held.get(LINGER_MILLIS, TimeUnit.MILLISECONDS);
		}
		catch (CancellationException ex) {
			// The session is about to be stopped.
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LINGER_MILLIS));
		}
		catch (ExecutionException | TimeoutException | InterruptedException ex) {
			// take() reports a failure, and the takeover looks again otherwise.
		}
	}

	@Override
	public @Nullable StoreException refusal() {
		return this.directory.store().refusal();
	}

}
