package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DirectoryClaim;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the sessions of one context that share a store directory: at once if it is free,
 * and otherwise together as soon as it is. Until then they stand by. Thread-safe.
 */
public final class Takeover implements Succession {

	private static final Logger logger = LoggerFactory.getLogger(Takeover.class);

	/** Adds to the time without a connection. A look takes a few system calls. */
	private static final Duration POLL = Duration.ofMillis(10);

	private final List<SessionEngine> sessions;

	private final EmbeddedStore store;

	private final DirectoryClaim claim;

	/** Shared with the other contexts of this process. Guards all that follows. */
	private final Mutex lock;

	/** The sessions that stand by, each with the signal to connect. */
	private final Map<SessionEngine, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

	private @Nullable Consumer<List<SessionEngine>> deferred;

	private @Nullable Thread watcher;

	private Takeover(EmbeddedStores.Use directory, StoreOwner owner, List<SessionEngine> sessions, String keys) {
		Set<Path> inboxes = new HashSet<>();
		sessions.forEach((engine) -> inboxes
			.add(directory.path().resolve(engine.settings().stores().path().relativize(inboxOf(engine)))));
		this.sessions = List.copyOf(sessions);
		this.store = directory.store();
		this.claim = new DirectoryClaim(this.store, owner, inboxes, keys);
		this.lock = directory.takeovers();
	}

	/**
	 * Gives the sessions of a directory their owner, and a takeover if one of them waits
	 * for the directory. Begins to open the stores of those that start with the context.
	 */
	public static void arrange(EmbeddedStores.Use directory, StoreOwner owner, List<SessionEngine> sessions,
			Predicate<SessionEngine> automatic) {
		directory.store().ownedBy(owner);
		Takeover takeover = sessions.stream()
			.filter((engine) -> engine.settings().stores().onLocked() == OnLocked.WAIT)
			.findFirst()
			.filter((engine) -> sessions.stream().anyMatch(Takeover::needsDirectory))
			.map((engine) -> new Takeover(directory, owner, sessions, SessionSettings.prefix(engine.session().name())))
			.orElse(null);
		sessions.forEach((engine) -> engine.join(owner, takeover));
		List<SessionEngine> starting = sessions.stream().filter(automatic).toList();
		if (takeover != null && !starting.isEmpty() && !takeover.claimEarly()) {
			starting.forEach(SessionEngine::holdDurableWrites);
			starting.forEach((engine) -> WarmUp.begin(engine.settings()));
		}
		else {
			starting.forEach((engine) -> engine.store().beginToOpen());
		}
	}

	/**
	 * Instances of an exclusive or ephemeral session that keep nothing there run side by
	 * side. Those of a persistent one would take each other's connection.
	 */
	private static boolean needsDirectory(SessionEngine engine) {
		EngineSettings settings = engine.settings();
		return settings.session().mode() == SessionMode.PERSISTENT || settings.router().inbox().enabled()
				|| settings.outbox().isEmbedded() || Inbox.needsOpening(inboxOf(engine));
	}

	private static Path inboxOf(SessionEngine engine) {
		return engine.settings().stores().inbox(engine.session().name());
	}

	private boolean claimEarly() {
		return this.lock.get(() -> {
			try {
				return this.claim.attempt();
			}
			catch (StoreException ex) {
				// The start tries again, and reports it.
				this.claim.abandon();
				return false;
			}
		});
	}

	/**
	 * Leaves work on the stores to the takeover, unless the directory is ours already.
	 * @param work gets the sessions of the directory, before they open their stores
	 * @return whether it was deferred
	 */
	public boolean defer(Consumer<List<SessionEngine>> work) {
		return this.lock.get(() -> {
			this.deferred = this.claim.isHeld() ? null : work;
			return this.deferred != null;
		});
	}

	@Override
	public @Nullable StoreException refusal() {
		return this.store.refusal();
	}

	/**
	 * Starts a session, or lets it stand by.
	 * @throws StoreException if a stranger uses the directory
	 */
	@Override
	public void start(SessionEngine engine) {
		this.lock.run(() -> {
			if (this.waiting.containsKey(engine)) {
				return;
			}
			if (!this.waiting.isEmpty() || !isOurs()) {
				standBy(engine);
				return;
			}
			runDeferred();
			engine.startNow();
		});
		if (engine.isStandingBy()) {
			WarmUp.await(engine.settings());
		}
	}

	/** While all sessions were stopped, another context may have opened their inboxes. */
	private boolean isOurs() {
		try {
			return (this.claim.isHeld() && this.sessions.stream().anyMatch(SessionEngine::isOpen))
					|| this.claim.attempt();
		}
		catch (StoreException ex) {
			this.claim.abandon();
			throw ex;
		}
	}

	private void runDeferred() {
		if (this.deferred != null) {
			this.deferred.accept(this.sessions);
			this.deferred = null;
		}
	}

	private void standBy(SessionEngine engine) {
		CompletableFuture<Void> takenOver = new CompletableFuture<>();
		engine.standBy(takenOver);
		this.waiting.put(engine, takenOver);
		logger.info("Session '{}' stands by: the store {} is in use by {}. It takes over when that one stops",
				engine.session().name(), this.store.directory(), this.claim.awaited());
		if (this.watcher == null) {
			Thread thread = Threads.daemon("gobridge-mqtt-standby", null, this::watch);
			thread.start();
			this.watcher = thread;
		}
	}

	@Override
	public void withdraw(SessionEngine engine) {
		this.lock.run(() -> {
			this.waiting.remove(engine);
			if (this.waiting.isEmpty()) {
				this.claim.withdraw();
			}
		});
	}

	private void watch() {
		while (this.lock.get(this::keepsWaiting)) {
			LockSupport.parkNanos(POLL.toNanos());
			// It would close the channel of the lock.
			Thread.interrupted();
		}
	}

	private boolean keepsWaiting() {
		try {
			if (!this.waiting.isEmpty()) {
				if (!this.claim.attempt()) {
					return true;
				}
				takeOver();
			}
		}
		catch (RuntimeException | Error ex) {
			fail(ex);
		}
		this.waiting.keySet().forEach(SessionEngine::releaseDurableWrites);
		this.waiting.clear();
		this.watcher = null;
		return false;
	}

	/** In steps, so that no handler runs unless all sessions could open their stores. */
	private void takeOver() {
		runDeferred();
		this.waiting.keySet().forEach(SessionEngine::open);
		this.waiting.keySet().forEach(SessionEngine::activateRoutes);
		this.waiting.values().forEach((takenOver) -> takenOver.complete(null));
		logger.info("This instance has taken over the store {}", this.store.directory());
	}

	private void fail(Throwable failure) {
		logger.error("This instance cannot take over the store {}, and leaves it to another one. Its sessions are "
				+ "FAILED until they are restarted", this.store.directory(), failure);
		try {
			this.waiting.keySet().forEach(SessionEngine::undoStart);
		}
		finally {
			this.claim.abandon();
			this.waiting.values().forEach((takenOver) -> takenOver.completeExceptionally(failure));
		}
	}

}
