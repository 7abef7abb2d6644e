package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DirectoryClaim;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import org.jspecify.annotations.Nullable;

/**
 * Starts the sessions that wait for the same {@link GrantSource}, such as the lock of a
 * store directory or a replica's lease. If this process has that lock or lease, a session
 * starts at once. Otherwise the sessions stand by, and start together as soon as the
 * process gets it. Thread-safe.
 */
public final class Takeover {

	final GrantSource source;

	private final List<SessionEngine> sessions;

	private final String threadName;

	private final Executor attempts;

	/**
	 * Held while sessions start or take over, so that no session stops at the same time.
	 * All application contexts in this process that use one directory share this lock.
	 */
	private final Mutex lock;

	/**
	 * Completed to cancel the current wait for the lock or lease; {@code null} while
	 * there is no wait.
	 */
	private @Nullable CompletableFuture<Void> watch;

	/**
	 * The grant that {@link #reserve} obtains for sessions that are added later; a
	 * cancelled future while there is no reservation.
	 */
	private CompletableFuture<Grant> reservation = noReservation();

	Takeover(GrantSource source, List<SessionEngine> sessions, String threadName, Mutex lock) {
		this.source = source;
		this.sessions = List.copyOf(sessions);
		this.threadName = threadName;
		this.attempts = new SerialQueue(threadName, GrantSource.THREADS);
		this.lock = lock;
	}

	/**
	 * Sets up the sessions that share a store directory: records the directory's owner,
	 * and creates a takeover if any session is configured to wait for the directory's
	 * lock. If the directory is available, also begins to open the stores of the sessions
	 * that start with the context. A {@link TrainingRun} opens no store.
	 * @param blueprint the settings that all sessions from topology providers inherit, or
	 * {@code null} if no such session uses this directory
	 * @return {@code null} if no session waits for the directory
	 */
	public static @Nullable Takeover arrange(EmbeddedStores.Use directory, StoreOwner owner,
			List<SessionEngine> sessions, Predicate<SessionEngine> automatic, @Nullable EngineSettings blueprint) {
		directory.store().ownedBy(owner);
		List<EngineSettings> users = Stream
			.concat(sessions.stream().map(SessionEngine::settings), Stream.ofNullable(blueprint))
			.toList();
		Takeover takeover = users.stream()
			.filter((user) -> user.stores().onLocked() == OnLocked.WAIT)
			.findFirst()
			.filter((user) -> users.stream().anyMatch(Takeover::needsDirectory))
			.map((user) -> directoryLock(directory, owner, users, SessionSettings.prefix(user.session().name())))
			.map((source) -> new Takeover(source, sessions, "gobridge-mqtt-standby", directory.takeovers()))
			.orElse(null);
		sessions.forEach((engine) -> engine.join(owner, takeover));
		List<SessionEngine> starting = sessions.stream().filter(automatic).toList();
		if (TrainingRun.isActive()) {
			sessions.forEach(SessionEngine::holdDurableWrites);
		}
		else if (takeover != null && !starting.isEmpty() && !takeover.claimEarly()) {
			starting.forEach(SessionEngine::holdDurableWrites);
			starting.forEach((engine) -> WarmUp.begin(engine.settings()));
		}
		else {
			starting.forEach((engine) -> engine.assembly().base.store.beginToOpen());
		}
		return takeover;
	}

	private static GrantSource directoryLock(EmbeddedStores.Use directory, StoreOwner owner, List<EngineSettings> users,
			String keys) {
		Set<Path> inboxes = new HashSet<>();
		users.forEach((user) -> inboxes.add(directory.path().resolve(user.stores().path().relativize(inboxOf(user)))));
		return new DirectoryLock(directory.store(), new DirectoryClaim(directory.store(), owner, inboxes, keys));
	}

	/**
	 * Whether a session must have the directory to itself before it runs. Instances of an
	 * ephemeral session that store nothing there can run side by side. Instances of a
	 * persistent session cannot, since they share a client identifier and would
	 * disconnect each other.
	 */
	private static boolean needsDirectory(EngineSettings settings) {
		return settings.session().mode() == SessionMode.PERSISTENT || settings.router().inbox().enabled()
				|| settings.outbox().isEmbedded() || Inbox.needsOpening(inboxOf(settings));
	}

	private static Path inboxOf(EngineSettings settings) {
		return settings.stores().inbox(settings.session().name());
	}

	boolean claimEarly() {
		try {
			return this.lock.get(() -> this.source.take() != null);
		}
		catch (StoreException ex) {
			// The session's start tries again, and reports the failure.
			return false;
		}
	}

	/**
	 * Postpones work on the stores until this process takes the store directory over.
	 * Does nothing if the process already has the directory, or never waits for it.
	 * @param work called with the sessions of the directory, before they open their
	 * stores
	 * @return whether the work was postponed
	 */
	public boolean defer(Consumer<List<SessionEngine>> work) {
		return this.source instanceof DirectoryLock directory
				&& this.lock.get(() -> directory.defer(() -> work.accept(this.sessions)));
	}

	/** Starts a session, or lets it stand by. */
	void start(SessionEngine engine) {
		this.lock.run(() -> {
			if (engine.state() != EngineState.STOPPED) {
				return;
			}
			Grant grant = currentGrant();
			if (grant != null) {
				takeOver(List.of(engine), EngineState.STOPPED, grant);
			}
			else {
				standBy(engine, EngineState.STOPPED);
			}
		});
		if (engine.state() == EngineState.STANDING_BY && this.source.isTakenByAnother()) {
			WarmUp.await(engine.settings());
		}
	}

	private @Nullable Grant currentGrant() {
		if (isAwaited()) {
			return null;
		}
		if (!this.reservation.isCompletedExceptionally()) {
			return this.reservation.join();
		}
		// Reuse the grant of a running session. If no session runs, ask for a new grant,
		// since another application context may have opened the stores meanwhile.
		return this.sessions.stream()
			.map(SessionEngine::grant)
			.filter(Objects::nonNull)
			.findAny()
			.orElseGet(this.source::take);
	}

	private boolean isAwaited() {
		return !waiting().isEmpty() || !this.reservation.isDone();
	}

	private List<SessionEngine> waiting() {
		return this.sessions.stream().filter((engine) -> engine.state() == EngineState.STANDING_BY).toList();
	}

	private void standBy(SessionEngine engine, EngineState from) {
		if (engine.standBy(from)) {
			this.source.standBy(engine.session().name());
			beginToWatch();
		}
	}

	private void beginToWatch() {
		if (this.watch == null) {
			CompletableFuture<Void> withdrawn = new CompletableFuture<>();
			this.source.nextChance(withdrawn)
				.whenComplete((none, failure) -> this.attempts.execute(() -> this.lock.run(() -> attempt(failure))));
			this.watch = withdrawn;
		}
	}

	/**
	 * Obtains a grant in advance for sessions that are added later, or begins to wait for
	 * the grant.
	 * @return completes with the grant, after any sessions that stand by have taken over
	 */
	CompletableFuture<Grant> reserve() {
		return this.lock.get(() -> {
			if (this.reservation.isCancelled()) {
				Grant grant = currentGrant();
				this.reservation = new CompletableFuture<>();
				if (grant != null) {
					fulfil(grant);
				}
				else {
					beginToWatch();
				}
			}
			return this.reservation;
		});
	}

	private void fulfil(Grant grant) {
		try {
			grant.prepare();
			grant.activated();
			this.reservation.complete(grant);
		}
		catch (IOException ex) {
			this.reservation.completeExceptionally(ex);
		}
	}

	/**
	 * Cancels a reservation that still waits for its grant. A reservation that has its
	 * grant is kept.
	 */
	void cancelReservation() {
		withdraw(() -> this.reservation.cancel(false));
	}

	/** Ends the reservation, after the sessions that relied on it have stopped. */
	void endReservation() {
		withdraw(() -> this.reservation = noReservation());
	}

	static CompletableFuture<Grant> noReservation() {
		return CompletableFuture.failedFuture(new CancellationException());
	}

	/**
	 * Waits for any start or takeover in progress, and then runs an action that stops a
	 * session or ends a reservation. Stops competing for the lock or lease if no session
	 * or reservation waits for it any more.
	 */
	void withdraw(Runnable leave) {
		this.lock.run(() -> {
			leave.run();
			if (!isAwaited()) {
				this.source.withdraw();
				if (this.watch != null) {
					this.watch.complete(null);
				}
			}
		});
	}

	private void attempt(@Nullable Throwable failedWait) {
		try {
			if (failedWait != null) {
				Futures.rethrow(Futures.unwrap(failedWait));
			}
			Grant grant = isAwaited() ? this.source.take() : null;
			if (grant != null) {
				takeOver(waiting(), EngineState.STANDING_BY, grant);
				if (!this.reservation.isDone()) {
					fulfil(grant);
				}
			}
		}
		catch (Exception | Error ex) {
			this.source.giveUp(ex);
			this.reservation.completeExceptionally(ex);
			waiting().forEach((engine) -> engine.fail(ex));
		}
		finally {
			this.watch = null;
			if (isAwaited()) {
				beginToWatch();
			}
		}
	}

	private void takeOver(List<SessionEngine> engines, EngineState from, Grant grant) {
		for (SessionEngine engine : SessionEngine.activate(engines, from, grant)) {
			engine.connect(from, grant);
			follow(engine, grant);
		}
	}

	private void follow(SessionEngine engine, Grant grant) {
		Thread follower = Threads.detached(this.threadName, null, () -> {
			if (grant.isOver()) {
				returnToStandby(engine, grant);
			}
			else {
				engine.recover(grant);
				follow(engine, grant);
			}
		});
		grant.interrupted().thenRun(() -> Threads.start(follower));
	}

	/**
	 * Stops a leader while it still has its grant. The stop hands the grant over, which
	 * makes the session stand by, as any end of a grant does.
	 */
	void resign(SessionEngine engine, Grant grant) {
		this.lock.run(() -> engine.revoke(grant));
	}

	private void returnToStandby(SessionEngine engine, Grant ended) {
		SessionEngine.await(this.lock.get(() -> engine.revoke(ended)));
		this.lock.run(() -> standBy(engine, EngineState.REVOKED));
	}

}
