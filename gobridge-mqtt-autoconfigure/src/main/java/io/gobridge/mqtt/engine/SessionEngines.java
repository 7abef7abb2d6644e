package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.runtime.MutableSessionSet;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the set of sessions, and starts and stops them together.
 */
public final class SessionEngines implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SessionEngines.class);

	private final MutableSessionSet<SessionEngine> engines = new MutableSessionSet<>();

	private final Predicate<String> automatic;

	/**
	 * Creates the set without sessions.
	 * @param automatic whether the session of a name starts with the context
	 */
	public SessionEngines(Predicate<String> automatic) {
		this.automatic = automatic;
	}

	/** Adds a session that has not been started. */
	public void enter(SessionEngine engine) {
		if (!isAutomatic(engine)) {
			engine.refusePublishing();
		}
		this.engines.put(engine.session().name(), engine);
		RequestReplies.link(all().stream().flatMap(SessionEngine::replies).toList());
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
		return all().stream().anyMatch(this::isAutomatic);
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
	 * The sessions to start with the context. If none starts by itself, the context was
	 * started by hand, and that means all of them.
	 */
	private Collection<SessionEngine> toStart() {
		return isAutoStartup() ? all().stream().filter(this::isAutomatic).toList() : all();
	}

	/**
	 * The states of all sessions.
	 */
	public Stream<SessionState> states() {
		return all().stream().map((engine) -> engine.session().state());
	}

	/** Whether a deployment must not yet stop an older instance in favour of this one. */
	public boolean isUnproven() {
		return all().stream().anyMatch(SessionEngine::isUnproven);
	}

	public SessionEngine get(String session) {
		SessionEngine engine = this.engines.find(session);
		if (engine == null) {
			throw new IllegalArgumentException("There is no session '" + session + "'");
		}
		return engine;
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
			started.forEach(SessionEngine::awaitBroker);
			started.forEach((engine) -> awaitFirstConnection(engine.session()));
		}
		catch (RuntimeException ex) {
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
		return inParallel(all(), SessionEngine::quiesce);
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
		List<CompletableFuture<Void>> stops = new ArrayList<>();
		byDirectory(all()).forEach((directory, engines) -> {
			boolean keepsReceiving = engines.stream().anyMatch((engine) -> engine.router().keepsReceiving());
			stops.add(keepsReceiving ? handOver(engines, () -> handedOver.accept(directory))
					: inParallel(engines, SessionEngine::stop));
		});
		return CompletableFuture.allOf(stops.toArray(CompletableFuture[]::new));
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
	private static CompletableFuture<Void> handOver(List<SessionEngine> engines, Runnable release) {
		// Both steps may block, which the threads of the sessions must not.
		Executor thread = (task) -> Threads.daemon("gobridge-mqtt-handover", null, task).start();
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

	private static CompletableFuture<Void> windDown(SessionEngine engine) {
		return engine.router().keepsReceiving() ? engine.quiesce().thenCompose((none) -> engine.session().windDown())
				: engine.stop();
	}

	private static CompletableFuture<Void> inParallel(Collection<SessionEngine> engines,
			Function<SessionEngine, CompletableFuture<Void>> action) {
		return CompletableFuture.allOf(engines.stream().map(action).toArray(CompletableFuture[]::new));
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
		SessionEngine.await(stop());
		all().forEach(SessionEngine::close);
	}

}
