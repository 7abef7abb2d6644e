package io.gobridge.mqtt.engine;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.SessionAdmission.Version;
import io.gobridge.mqtt.route.ProvidedRoutes;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.topology.SessionTarget;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, starts and stops sessions to match the answer of the topology providers. An
 * answer lists all sessions that the providers want. A changed session is removed, and
 * added again once its old engine has stopped. Starts and stops run side by side, so that
 * no session waits for another. Thread-safe.
 */
public final class ProvidedSessions implements SessionTarget {

	private static final Logger logger = LoggerFactory.getLogger(ProvidedSessions.class);

	private final SessionEngines engines;

	private final EngineSettings blueprint;

	private final SessionAdmission admission;

	private final Factory factory;

	private final ProvidedRoutes routes;

	/** Asks the providers, and completes when their answer is applied. */
	private final Supplier<CompletableFuture<Void>> freshAnswer;

	private final ApplicationThreads threads;

	/** Runs the steps of the context's shutdown, of which each session has several. */
	private final Executor shutdown;

	private final Rivals rivals = new Rivals();

	private volatile @Nullable AcceptedClients accepted;

	private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

	/** Guards all changes to the fields below, and to each {@link Slot}. */
	private final Mutex lock = new Mutex();

	private final Map<String, Slot> slots = new ConcurrentHashMap<>();

	/**
	 * For each new or changed session that has yet to start, by name, a future that
	 * completes when it has started or is no longer wanted.
	 */
	private final Map<String, CompletableFuture<Void>> unstarted = new HashMap<>();

	/**
	 * For each session that restarts with changed settings, the {@link Leadership} of its
	 * stopped engine. The new engine inherits its record of lease renewals, if any.
	 */
	private final Map<String, Leadership> predecessors = new HashMap<>();

	private volatile Map<String, Version> wanted = Map.of();

	/**
	 * The session names in the latest answer, including the names of sessions that were
	 * refused.
	 */
	private Set<String> entered = Set.of();

	/**
	 * The sessions whose data is being deleted, and which must not be created meanwhile.
	 */
	private final Set<String> erasing = new HashSet<>();

	/**
	 * The names of the sessions that are in the latest answer or are still stopping.
	 * Updated once the sessions of an answer have their routes, and {@code null} before
	 * the first answer.
	 */
	private volatile @Nullable Set<String> declared;

	private volatile Runnable progress = () -> {
	};

	private volatile boolean running;

	private boolean closed;

	ProvidedSessions(SessionEngines engines, EngineSettings blueprint, SessionAdmission admission, Factory factory,
			ProvidedRoutes routes, Supplier<CompletableFuture<Void>> freshAnswer, ApplicationThreads threads) {
		this.threads = threads;
		this.shutdown = threads.pooled("gobridge-mqtt-shutdown-", this.loader);
		this.engines = engines;
		this.blueprint = blueprint;
		this.admission = admission;
		this.factory = factory;
		this.routes = routes;
		this.freshAnswer = freshAnswer;
	}

	/**
	 * Sets the stored records that decide which of two sessions may keep a client
	 * identifier or name that both want. Called before the providers' first answer.
	 */
	public void decideBy(AcceptedClients accepted) {
		this.accepted = accepted;
	}

	@Override
	public Outcome prepare(Map<String, Map<String, String>> entries, Set<String> invalid, Runnable progress) {
		// Admission runs outside the lock, since it calls the application's beans.
		SessionAdmission.Result admitted = this.admission.admit(this.wanted, entries, invalid, this.rivals.records());
		return this.lock.get(() -> {
			this.progress = progress;
			this.wanted = admitted.wanted();
			Map<String, Cause> refused = new HashMap<>(admitted.refused());
			if (!this.closed) {
				change(refused);
				Optional.ofNullable(this.accepted)
					.ifPresent((store) -> this.rivals.lookUp(admitted, store, this::applyAgain));
			}
			this.entered = Stream.concat(entries.keySet().stream(), invalid.stream()).collect(Collectors.toSet());
			Set<String> changing = new HashSet<>(this.wanted.keySet());
			changing.addAll(this.slots.keySet());
			this.slots.values()
				.stream()
				.filter((slot) -> !slot.engine.isLeaving())
				.forEach((slot) -> changing.remove(slot.name));
			return new Outcome(refused, this.wanted.keySet(), changing);
		});
	}

	private void applyAgain() {
		this.threads.start("gobridge-mqtt-topology-change", this.loader, this.progress);
	}

	private void change(Map<String, Cause> refused) {
		List<Slot> stopped = this.slots.values()
			.stream()
			.filter((slot) -> slot.engine.isLeaving() && slot.work.isDone())
			.toList();
		stopped.forEach(this::discard);
		this.slots.values().stream().filter((slot) -> slot.version != this.wanted.get(slot.name)).forEach(Slot::leave);
		Map<String, Version> viable = new LinkedHashMap<>(this.wanted);
		this.wanted.forEach((name, version) -> {
			Slot slot = this.slots.get(name);
			if (slot == null || slot.engine.isLeaving()) {
				this.unstarted.computeIfAbsent(name, (absent) -> new CompletableFuture<>());
				try {
					createUnlessBlocked(name, version);
				}
				catch (RuntimeException ex) {
					release(version.settings());
					viable.remove(name);
					// The failure may name one of the application's stores, so its text
					// is shown to operators but not to the customer.
					refused.put(name, SessionAdmission.cause(name, ex));
				}
			}
		});
		this.wanted = viable;
		this.predecessors.keySet().retainAll(viable.keySet());
		stopped.stream()
			.map((slot) -> slot.name)
			.filter((name) -> !this.slots.containsKey(name))
			.forEach(this.engines::remove);
	}

	/**
	 * Creates a session, unless it is being erased, or a session with the same name or
	 * client identifier is still stopping.
	 */
	private void createUnlessBlocked(String name, Version version) {
		if (this.erasing.contains(name) || this.slots.values()
			.stream()
			.anyMatch((slot) -> slot.engine.isLeaving()
					&& SessionAdmission.clash(version.settings(), slot.engine.settings()) != null)) {
			return;
		}
		this.routes.addSession(name);
		SessionEngine engine = this.factory.create(version.settings());
		engine.leadership()
			.provided(this.predecessors.remove(name),
					() -> this.freshAnswer.get().thenApply((none) -> this.wanted.containsKey(name)));
		this.engines.directory().ifPresent((directory) -> directory.admit(engine));
		if (this.running) {
			engine.openPublishing();
		}
		else {
			engine.refusePublishing();
		}
		this.slots.put(name, new Slot(version, engine));
		this.engines.enter(engine);
	}

	private void discard(Slot slot) {
		this.slots.remove(slot.name);
		this.predecessors.put(slot.name, slot.engine.leadership());
		slot.engine.close();
		release(slot.engine.settings());
	}

	private void release(EngineSettings settings) {
		this.routes.removeSession(settings.session().name());
		this.factory.release(settings);
	}

	@Override
	public void start() {
		this.lock.run(() -> {
			this.slots.values().forEach((slot) -> slot.routed = true);
			this.slots.values().forEach(Slot::begin);
			List.copyOf(this.unstarted.keySet())
				.stream()
				.filter(this::isSettled)
				.forEach((name) -> Objects.requireNonNull(this.unstarted.remove(name)).complete(null));
			this.declared = Stream.concat(this.entered.stream(), this.slots.keySet().stream())
				.collect(Collectors.toSet());
		});
	}

	private boolean isSettled(String name) {
		Slot slot = this.slots.get(name);
		return !this.wanted.containsKey(name) || (slot != null && !slot.engine.isLeaving() && !slot.starting);
	}

	@Override
	public CompletableFuture<Void> started() {
		CompletableFuture<Void> decided = this.rivals.decided();
		return decided.isDone() ? admittedStarted()
				: decided.thenComposeAsync((none) -> admittedStarted(), CallerThreads.SHARED);
	}

	private CompletableFuture<Void> admittedStarted() {
		return this.lock.get(() -> CompletableFuture.allOf(this.unstarted.values().toArray(CompletableFuture[]::new)));
	}

	/**
	 * Runs a step of a session's erasure, and keeps that session from being created
	 * meanwhile.
	 * @return the step's result, or {@code false} if the session is still stopping
	 * @throws IllegalArgumentException if no provided session can have the name
	 * @throws IllegalStateException if the providers' latest answer lists the session
	 */
	public boolean whileRemoved(String name, BooleanSupplier step) {
		if (this.admission.refusalOfName(name) != null) {
			throw new IllegalArgumentException("Only a provided session can be erased, and '" + LogText.escaped(name)
					+ "' is reserved for a configured session, or no valid name");
		}
		boolean stopped = this.lock.get(() -> {
			if (this.entered.contains(name)) {
				throw notErasable(name, "a provider still declares it. Remove it there first");
			}
			return !this.slots.containsKey(name) && this.erasing.add(name);
		});
		try {
			return stopped && step.getAsBoolean();
		}
		finally {
			if (stopped && this.lock.get(() -> this.erasing.remove(name) && this.entered.contains(name))) {
				applyAgain();
			}
		}
	}

	public static IllegalStateException notErasable(String name, String reason) {
		return new IllegalStateException(
				"The session '" + LogText.escaped(name) + "' cannot be erased, since " + reason);
	}

	/**
	 * Called when the context starts. Starts the existing sessions, and lets later
	 * sessions start as soon as they are added.
	 */
	void resume() {
		this.lock.run(() -> {
			this.running = true;
			this.slots.values().forEach(Slot::begin);
		});
	}

	/** Prevents further sessions from starting. The caller stops the running sessions. */
	void halt() {
		this.lock.run(() -> {
			this.running = false;
			this.slots.values().forEach((slot) -> slot.begun = false);
		});
	}

	/** Keeps later answers of the providers from creating or removing sessions. */
	void close() {
		this.lock.run(() -> this.closed = true);
	}

	/**
	 * Queues a step of the context's shutdown behind the session's pending start. If the
	 * session is already being removed, skips the step, and returns a future that
	 * completes when the session has stopped.
	 */
	CompletableFuture<Void> inOrder(SessionEngine engine, Function<SessionEngine, CompletableFuture<Void>> step) {
		return this.lock.get(() -> {
			Slot slot = this.slots.get(engine.session().name());
			if (slot == null || slot.engine != engine) {
				return CompletableFuture.completedFuture(null);
			}
			return slot.engine.isLeaving() ? slot.work : slot.then(step, this.shutdown);
		});
	}

	EngineSettings blueprint() {
		return this.blueprint;
	}

	boolean isRunning() {
		return this.running;
	}

	boolean isAnswered() {
		return this.declared != null;
	}

	boolean isDeclared(String name) {
		Set<String> known = this.declared;
		return known == null || known.contains(name);
	}

	/**
	 * Whether this replica is not ready because none of its replicated sessions has shown
	 * yet that it could lead (see {@link Leadership#isUnproven}). Only the sessions of
	 * the providers' first answer count. One working session suffices, so that a single
	 * faulty session does not make the replica unready.
	 */
	boolean isUnproven() {
		List<Slot> first = this.slots.values().stream().filter((slot) -> slot.first).toList();
		return !first.isEmpty()
				&& first.stream().allMatch((slot) -> slot.engine.leadership().isUnproven(slot.starting));
	}

	/** Creates the engines of all sessions. */
	public interface Factory {

		/** Creates a session's engine, without opening its stores or starting it. */
		SessionEngine create(EngineSettings settings);

		/**
		 * Frees the resources that {@link #create} has acquired, even if the creation has
		 * failed.
		 */
		void release(EngineSettings settings);

	}

	/**
	 * The engine that runs a session with one version of its settings, from the engine's
	 * creation until it is closed.
	 */
	private final class Slot {

		private final Version version;

		private final SessionEngine engine;

		private final String name;

		/** Whether the session was in the providers' first answer. */
		private final boolean first = !isAnswered();

		/**
		 * The last step in the session's chain of start and stop steps. Never completes
		 * exceptionally.
		 */
		private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

		private boolean routed;

		/** Whether the session has been started since the context last started. */
		private boolean begun;

		private volatile boolean starting;

		Slot(Version version, SessionEngine engine) {
			this.version = version;
			this.engine = engine;
			this.name = engine.session().name();
		}

		void begin() {
			if (isRunning() && this.routed && !this.begun && !this.engine.isLeaving()) {
				this.begun = true;
				this.starting = true;
				then((session) -> {
					session.openPublishing();
					session.beginOrFail();
					return CompletableFuture.completedFuture(null);
				}).thenRunAsync(() -> {
					this.starting = false;
					ProvidedSessions.this.progress.run();
				}, this::runAlone);
			}
		}

		/**
		 * Stops the session with the same steps as an application shutdown, so the broker
		 * keeps its subscriptions.
		 */
		void leave() {
			if (!this.engine.isLeaving()) {
				this.work = CompletableFuture.allOf(this.work, this.engine.leave());
				Version next = ProvidedSessions.this.wanted.get(this.name);
				if (next == null || !SessionAdmission.isSameClient(next.settings(), this.engine.settings())) {
					this.engine.leadership().expectNoSuccessor();
					Optional.ofNullable(ProvidedSessions.this.accepted)
						.ifPresent((store) -> store.release(this.name, BrokerClient.of(this.engine.settings())));
				}
				logger.info("Session '{}' stops, since the topology providers have {} it", this.name,
						(next != null) ? "changed" : "removed");
				then(SessionEngine::quiesce);
				then(SessionEngines::windDown);
				then(SessionEngine::stop).thenRunAsync(ProvidedSessions.this.progress, this::runAlone);
			}
		}

		CompletableFuture<Void> then(Function<SessionEngine, CompletableFuture<Void>> step) {
			return then(step, this::runAlone);
		}

		CompletableFuture<Void> then(Function<SessionEngine, CompletableFuture<Void>> step, Executor executor) {
			this.work = this.work.thenComposeAsync((none) -> step.apply(this.engine), executor)
				.exceptionally((failure) -> {
					logger.error("Session '{}': a step of its start or stop has failed", this.name, failure);
					return null;
				});
			return this.work;
		}

		private void runAlone(Runnable task) {
			ProvidedSessions.this.threads.start("gobridge-mqtt-" + this.name + "-lifecycle",
					ProvidedSessions.this.loader, task);
		}

	}

}
