package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DirectoryClaim;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreOwner;

/**
 * Starts the sessions that share a {@link Turn}: at once if it is theirs, and otherwise
 * together as soon as it is. Until then they stand by. Thread-safe.
 */
public final class Takeover {

	final Turn turn;

	private final List<SessionEngine> sessions;

	private final String threadName;

	/**
	 * Held while sessions start or take over, so that a stop comes before or after. The
	 * contexts of this process share that of a directory.
	 */
	private final Mutex lock;

	private boolean watching;

	Takeover(Turn turn, List<SessionEngine> sessions, String threadName, Mutex lock) {
		this.turn = turn;
		this.sessions = List.copyOf(sessions);
		this.threadName = threadName;
		this.lock = lock;
	}

	/**
	 * Gives the sessions of a directory their owner, and a takeover if one of them waits
	 * for the directory. Begins to open the stores of those that start with the context,
	 * except in a {@link TrainingRun}.
	 */
	public static void arrange(EmbeddedStores.Use directory, StoreOwner owner, List<SessionEngine> sessions,
			Predicate<SessionEngine> automatic) {
		directory.store().ownedBy(owner);
		Takeover takeover = sessions.stream()
			.filter((engine) -> engine.settings().stores().onLocked() == OnLocked.WAIT)
			.findFirst()
			.filter((engine) -> sessions.stream().anyMatch(Takeover::needsDirectory))
			.map((engine) -> share(directory, owner, sessions, SessionSettings.prefix(engine.session().name())))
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
			starting.forEach((engine) -> engine.assembly().store.beginToOpen());
		}
	}

	private static Takeover share(EmbeddedStores.Use directory, StoreOwner owner, List<SessionEngine> sessions,
			String keys) {
		Set<Path> inboxes = new HashSet<>();
		sessions.forEach((engine) -> inboxes
			.add(directory.path().resolve(engine.settings().stores().path().relativize(inboxOf(engine)))));
		Turn turn = new DirectoryTurn(directory.store(), new DirectoryClaim(directory.store(), owner, inboxes, keys));
		return new Takeover(turn, sessions, "gobridge-mqtt-standby", directory.takeovers());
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
		try {
			return this.lock.get(() -> this.turn.take() != null);
		}
		catch (StoreException ex) {
			// The start tries again, and reports it.
			return false;
		}
	}

	/**
	 * Leaves work on the stores to the takeover of a directory, unless that is ours
	 * already or is never waited for.
	 * @param work gets the sessions of the directory, before they open their stores
	 * @return whether it was deferred
	 */
	public boolean defer(Consumer<List<SessionEngine>> work) {
		return this.turn instanceof DirectoryTurn directory
				&& this.lock.get(() -> directory.defer(() -> work.accept(this.sessions)));
	}

	/** Starts a session, or lets it stand by. */
	void start(SessionEngine engine) {
		this.lock.run(() -> {
			if (engine.state() != EngineState.STOPPED) {
				return;
			}
			// Unless a session is open, another context may have opened their inboxes.
			Grant grant = !waiting().isEmpty() ? null
					: this.sessions.stream()
						.map(SessionEngine::grant)
						.filter(Objects::nonNull)
						.findAny()
						.orElseGet(this.turn::take);
			if (grant != null) {
				takeOver(List.of(engine), EngineState.STOPPED, grant);
			}
			else {
				standBy(engine, EngineState.STOPPED);
			}
		});
		if (engine.state() == EngineState.STANDING_BY && this.turn.isTakenByAnother()) {
			WarmUp.await(engine.settings());
		}
	}

	private List<SessionEngine> waiting() {
		return this.sessions.stream().filter((engine) -> engine.state() == EngineState.STANDING_BY).toList();
	}

	private void standBy(SessionEngine engine, EngineState from) {
		if (engine.standBy(from)) {
			this.turn.standBy(engine.session().name());
			if (!this.watching) {
				Threads.daemon(this.threadName, null, this::watch).start();
				this.watching = true;
			}
		}
	}

	/** Lets a session leave, once a start or takeover that is under way has ended. */
	void withdraw(Runnable leave) {
		this.lock.run(() -> {
			leave.run();
			if (waiting().isEmpty()) {
				this.turn.withdraw();
			}
		});
	}

	private void watch() {
		boolean waits = true;
		while (waits) {
			try {
				awaitTurnAndLock();
				List<SessionEngine> waiting = waiting();
				Grant grant = waiting.isEmpty() ? null : this.turn.take();
				if (grant != null) {
					takeOver(waiting, EngineState.STANDING_BY, grant);
				}
			}
			catch (RuntimeException | Error ex) {
				this.turn.giveUp(ex);
				waiting().forEach((engine) -> engine.fail(ex));
			}
			finally {
				waits = !waiting().isEmpty();
				this.watching = waits;
				this.lock.unlock();
			}
		}
	}

	private void awaitTurnAndLock() {
		try {
			this.turn.await();
		}
		finally {
			this.lock.lock();
		}
	}

	private void takeOver(List<SessionEngine> engines, EngineState from, Grant grant) {
		for (SessionEngine engine : SessionEngine.activate(engines, from, grant)) {
			engine.connect(from);
			follow(engine, grant);
		}
	}

	private void follow(SessionEngine engine, Grant grant) {
		grant.interrupted().thenRun(Threads.daemon(this.threadName, null, () -> {
			if (grant.isOver()) {
				returnToStandby(engine, grant);
			}
			else {
				engine.recover(grant);
				follow(engine, grant);
			}
		})::start);
	}

	private void returnToStandby(SessionEngine engine, Grant ended) {
		SessionEngine.await(this.lock.get(() -> engine.revoke(ended)));
		this.lock.run(() -> standBy(engine, EngineState.REVOKED));
	}

}
