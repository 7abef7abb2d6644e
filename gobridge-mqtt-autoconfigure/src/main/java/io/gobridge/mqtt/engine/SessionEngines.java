package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.ProvidedRoutes;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.MutableSessionSet;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.topology.SessionTarget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the set of sessions, and starts and stops them together.
 */
public final class SessionEngines implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SessionEngines.class);

	private final MutableSessionSet<SessionEngine> engines = new MutableSessionSet<>();

	private final List<SessionEngine> configured;

	private final Predicate<String> automatic;

	private volatile @Nullable ProvidedSessions provided;

	private volatile @Nullable ProvidedDirectory directory;

	private volatile boolean applicationReady;

	/**
	 * Creates the set with the configured sessions, which have not been started.
	 * @param automatic whether the session of a name starts with the context
	 */
	public SessionEngines(List<SessionEngine> configured, Predicate<String> automatic) {
		this.configured = configured;
		this.automatic = automatic;
		configured().filter((engine) -> !isAutomatic(engine)).forEach(SessionEngine::refusePublishing);
		configured.forEach(this::enter);
	}

	/** Adds a session that has not been started, in place of any with its name. */
	void enter(SessionEngine engine) {
		// Each message is compared with all linked sessions, so users' sessions stay
		// apart.
		Stream<SessionEngine> linked = Stream.concat(configured(), Stream.of(engine)).distinct();
		RequestReplies.link(engine.replies(), linked.flatMap(SessionEngine::replies));
		this.engines.put(engine.session().name(), engine);
		if (this.applicationReady) {
			engine.applicationReady();
		}
	}

	void remove(String session) {
		this.engines.put(session, null);
	}

	/**
	 * Lets topology providers add sessions. Call it once, before the start.
	 * @param blueprint the settings that those sessions inherit
	 */
	public SessionTarget provide(EngineSettings blueprint, SessionAdmission admission, ProvidedSessions.Factory factory,
			ProvidedRoutes routes, Supplier<CompletableFuture<Void>> freshAnswer, ApplicationThreads threads) {
		ProvidedSessions sessions = new ProvidedSessions(this, blueprint, admission, factory, routes, freshAnswer,
				threads);
		this.provided = sessions;
		return sessions;
	}

	/** Sets the directory of the provided sessions, and who shares it with them. */
	public void keep(ProvidedDirectory directory, List<SessionEngine> configured) {
		directory.arrange(configured, this::isAutomatic, areProvidedAutomatic());
		this.directory = directory;
	}

	Optional<ProvidedDirectory> directory() {
		return Optional.ofNullable(this.directory);
	}

	/** The provided sessions, if there is a provider. */
	public Optional<ProvidedSessions> provided() {
		return Optional.ofNullable(this.provided);
	}

	/** The sessions from the properties, which are never removed. */
	public Stream<SessionEngine> configured() {
		return this.configured.stream();
	}

	/** The configured sessions that replicas share. */
	public List<SessionEngine> replicated() {
		return configured().filter((engine) -> engine.settings().isReplicated()).toList();
	}

	/**
	 * The settings that all provided sessions inherit, including their stores. No session
	 * is built from them.
	 * @return {@code null} without a provider
	 */
	public @Nullable EngineSettings blueprint() {
		return provided().map(ProvidedSessions::blueprint).orElse(null);
	}

	/** Whether the providers have answered in this process, or there are none. */
	public boolean isAnswered() {
		return provided().map(ProvidedSessions::isAnswered).orElse(true);
	}

	/** Whether a session exists, has a refused entry, or may be in the first answer. */
	public boolean isDeclared(String name) {
		return this.engines.find(name) != null
				|| provided().filter((sessions) -> sessions.isDeclared(name)).isPresent();
	}

	/**
	 * Whether another instance may have the provided sessions, which this one would take.
	 */
	public boolean standsBy() {
		return provided().filter((sessions) -> sessions.isRunning() && (sessions.blueprint().isReplicated()
				? !leadsConfigured() : directory().map(ProvidedDirectory::refusal).isPresent()))
			.isPresent();
	}

	private boolean leadsConfigured() {
		return configured()
			.anyMatch((engine) -> engine.settings().isReplicated() && engine.state() == EngineState.ACTIVE);
	}

	private boolean areProvidedAutomatic() {
		return provided().filter((sessions) -> this.automatic.test(sessions.blueprint().session().name())).isPresent();
	}

	/** Tells the present sessions and all later ones that the application is ready. */
	public void applicationReady() {
		this.applicationReady = true;
		all().forEach(SessionEngine::applicationReady);
	}

	/** Whether messages may arrive, now or through a session that is provided later. */
	public boolean isConsuming() {
		return provided().filter(ProvidedSessions::isRunning).isPresent()
				|| all().stream().anyMatch(SessionEngine::isConsuming);
	}

	/** The sessions, for readers that outlive a change. */
	public SessionSet<SessionEngine> set() {
		return this.engines;
	}

	/** Whether a session starts with the context. */
	public boolean isAutomatic(SessionEngine engine) {
		return this.automatic.test(engine.session().name());
	}

	/**
	 * Whether any of them starts with the context.
	 */
	public boolean isAutoStartup() {
		return areProvidedAutomatic() || configured().anyMatch(this::isAutomatic);
	}

	/** Whether a session starts with the context, and has yet to open its stores. */
	boolean isAwaitingStart(SessionEngine engine) {
		return isAutomatic(engine) && !engine.wasStarted();
	}

	/**
	 * Whether nothing starts with the context, but a session was started by hand since
	 * and is still running.
	 */
	public boolean isStartedByHand() {
		return !isAutoStartup() && all().stream().anyMatch((engine) -> engine.state() != EngineState.STOPPED);
	}

	/**
	 * The configured sessions to start with the context. If none starts by itself, the
	 * context was started by hand, and that means all of them.
	 */
	private Collection<SessionEngine> toStart() {
		return configured().filter((engine) -> isAutomatic(engine) || !isAutoStartup()).toList();
	}

	/**
	 * The states that decide about readiness. A user's broker must not, so those of
	 * provided sessions are left out.
	 */
	public Stream<SessionState> states() {
		return configured().map((engine) -> engine.session().state());
	}

	/** Whether a deployment must not yet stop an older instance in favour of this one. */
	public boolean isUnproven() {
		return configured().anyMatch(SessionEngine::isUnproven) || (!isAnswered() && standsBy())
				|| provided().filter(ProvidedSessions::isUnproven).isPresent() || hasFailedTakeover();
	}

	/** Whether the store directory of the provided sessions could not be taken over. */
	public boolean hasFailedTakeover() {
		return directory().filter(ProvidedDirectory::hasFailed).isPresent();
	}

	public SessionEngine get(String session) {
		SessionEngine engine = this.engines.find(session);
		if (engine == null) {
			throw new IllegalArgumentException(
					"There is no session '" + LogText.escaped(session) + "'" + whyMissing(session));
		}
		return engine;
	}

	private String whyMissing(String session) {
		if (!isAnswered()) {
			return ". The topology providers have not answered yet: wait for MqttTopologyManager.refresh()";
		}
		return isDeclared(session) ? ". Its entry is not yet applied: wait for MqttTopologyManager.refresh()" : "";
	}

	public ManagedSession session(String name) {
		return get(name).session();
	}

	public MqttTemplate template(String name) {
		return get(name).template();
	}

	public Collection<SessionEngine> all() {
		return this.engines.all();
	}

	public void openPublishing() {
		toStart().forEach(SessionEngine::openPublishing);
	}

	/**
	 * Starts the sessions, and stops them again if one fails. Only then waits for the
	 * brokers of those that publish over a second connection, or have to fail fast.
	 */
	public void start() {
		List<SessionEngine> started = new ArrayList<>();
		try {
			for (SessionEngine engine : toStart()) {
				engine.begin();
				started.add(engine);
			}
			if (areProvidedAutomatic() || !isAutoStartup()) {
				// With configured sessions, the providers may only have routes for those.
				directory().filter((any) -> this.configured.isEmpty()).ifPresent(ProvidedDirectory::checkDisk);
				directory().ifPresent(ProvidedDirectory::start);
				provided().ifPresent(ProvidedSessions::resume);
			}
			started.forEach(SessionEngine::awaitBroker);
			started.forEach((engine) -> awaitFirstConnection(engine.session()));
		}
		catch (RuntimeException ex) {
			halt();
			all().stream().filter((engine) -> engine.settings().provided()).forEach(started::add);
			SessionEngine.await(inParallel(started, SessionEngine::stop));
			throw ex;
		}
	}

	private static void awaitFirstConnection(ManagedSession session) {
		SessionSettings settings = session.settings();
		if (!settings.failFast()) {
			return;
		}
		Duration timeout = settings.connectTimeout();
		try {
			session.awaitFirstConnection(timeout);
		}
		catch (ExecutionException ex) {
			throw new SessionStartException(session.snapshot(), ex.getCause());
		}
		catch (TimeoutException ex) {
			throw new SessionStartException(session.snapshot(), timeout);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new SessionStartException(session.snapshot(), ex);
		}
	}

	/** Lets the handlers of all sessions finish, each within its drain timeout. */
	public CompletableFuture<Void> quiesce() {
		halt();
		return inParallel(all(), SessionEngine::quiesce);
	}

	/** From now on, no provided session starts. */
	private void halt() {
		provided().ifPresent(ProvidedSessions::halt);
		directory().ifPresent(ProvidedDirectory::stopWaiting);
	}

	public CompletableFuture<Void> stop() {
		return stop((directory) -> {
		});
	}

	/**
	 * Stops all sessions.
	 * @param handedOver gets each canonical store directory in which a session kept
	 * receiving, once all its sessions have stopped; may block
	 */
	public CompletableFuture<Void> stop(Consumer<Path> handedOver) {
		halt();
		List<CompletableFuture<Void>> stops = new ArrayList<>();
		byDirectory(all()).forEach((directory, engines) -> {
			boolean keepsReceiving = engines.stream().anyMatch((engine) -> engine.router().keepsReceiving());
			stops.add(keepsReceiving ? handOver(engines, () -> handedOver.accept(directory))
					: inParallel(engines, SessionEngine::stop));
		});
		return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new))
			.thenRun(() -> directory().ifPresent(ProvidedDirectory::stopped));
	}

	/** Groups sessions by their canonical store directory, and keeps their order. */
	public static Map<Path, List<SessionEngine>> byDirectory(Collection<SessionEngine> engines) {
		return engines.stream()
			.collect(Collectors.groupingBy((engine) -> EmbeddedStores.canonical(engine.settings().stores().path()),
					LinkedHashMap::new, Collectors.toList()));
	}

	/**
	 * The next process connects only when the directory is free, so its sessions receive
	 * until the slowest is ready to disconnect.
	 */
	private CompletableFuture<Void> handOver(List<SessionEngine> engines, Runnable release) {
		// Both steps may block, which the threads of the sessions must not.
		Executor thread = (task) -> Threads.start("gobridge-mqtt-handover", null, task);
		return inParallel(engines, SessionEngines::windDown)
			.thenComposeAsync((none) -> inParallel(engines, SessionEngine::stop), thread)
			.thenRunAsync(() -> {
				// An inbox whose disk hangs still has a lock, on which a successor fails.
				if (engines.stream().allMatch((engine) -> engine.router().closeInbox().isDone())) {
					release.run();
				}
			}, thread)
			.exceptionally((failure) -> {
				logger.warn("The store directory could not be released early. It is released with the beans", failure);
				return null;
			});
	}

	static CompletableFuture<Void> windDown(SessionEngine engine) {
		return engine.router().keepsReceiving() ? engine.quiesce().thenCompose((none) -> engine.session().windDown())
				: engine.stop();
	}

	private CompletableFuture<Void> inParallel(Collection<SessionEngine> engines,
			Function<SessionEngine, CompletableFuture<Void>> action) {
		ProvidedSessions sessions = this.provided;
		return CompletableFuture.allOf(engines.stream()
			.map((engine) -> (sessions != null && engine.settings().provided()) ? sessions.inOrder(engine, action)
					: action.apply(engine))
			.toArray(CompletableFuture[]::new));
	}

	/**
	 * The parts that health, meters and the endpoint observe.
	 */
	public List<MqttSessionParts> parts() {
		return all().stream().map(SessionEngine::parts).toList();
	}

	/**
	 * First stops what is still running: a context that is refreshed again destroys its
	 * beans without stopping them.
	 */
	@Override
	public void close() {
		provided().ifPresent(ProvidedSessions::close);
		SessionEngine.await(stop());
		all().forEach(SessionEngine::close);
	}

}
