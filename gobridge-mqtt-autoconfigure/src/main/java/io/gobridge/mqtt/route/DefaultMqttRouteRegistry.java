package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.plan.ConflictingDemandsException;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routes and notifies the listener of each session of changes. Until a listener
 * is attached, the routes of its session are only collected.
 */
public final class DefaultMqttRouteRegistry implements MqttRouteRegistry {

	private static final Logger logger = LoggerFactory.getLogger(DefaultMqttRouteRegistry.class);

	private final RegistrationFactory factory;

	private final ProvidedRoutes provided;

	// Held while a listener is notified, so that it learns of changes in order.
	private final Mutex lock = new Mutex();

	private final RouteBook book = new RouteBook();

	private final Map<String, RouteRegistryListener> listeners = new HashMap<>();

	private final Map<String, RouteHold> holds = new HashMap<>();

	private final List<RouteWatcher> watchers = new CopyOnWriteArrayList<>();

	// Futures of routes that no listener knows of yet.
	private final Map<String, CompletableFuture<Void>> collected = new HashMap<>();

	private volatile Consumer<String> localChange = (session) -> {
	};

	/**
	 * Creates a registry of routes whose handlers need no conversion.
	 * @param sessions the names of all sessions
	 * @param defaultSession the session of routes that do not name one
	 */
	public DefaultMqttRouteRegistry(Collection<String> sessions, String defaultSession) {
		this(sessions, defaultSession, () -> {
			throw new IllegalStateException("This registry has no converters");
		});
	}

	/**
	 * Creates a registry without configuration for its routes.
	 * @param sessions the names of all sessions
	 * @param defaultSession the session of routes that do not name one
	 * @param settings the converters of handlers, requested when a handler needs them
	 */
	public DefaultMqttRouteRegistry(Collection<String> sessions, String defaultSession,
			Supplier<HandlerMethodSettings> settings) {
		this(sessions, defaultSession, settings, RouteConfiguration.NONE);
	}

	/**
	 * Creates a registry.
	 * @param sessions the names of all sessions
	 * @param defaultSession the session of routes that do not name one
	 * @param settings the converters of handlers, requested when a handler needs them
	 * @param configuration what the application configures for routes
	 */
	public DefaultMqttRouteRegistry(Collection<String> sessions, String defaultSession,
			Supplier<HandlerMethodSettings> settings, RouteConfiguration configuration) {
		this.factory = new RegistrationFactory(List.copyOf(sessions), ConcurrentHashMap.newKeySet(), defaultSession,
				settings, configuration);
		this.provided = new ProvidedRoutes(this, this.lock, this.book, this.factory);
	}

	/**
	 * Returns the access of the topology providers.
	 * @return always the same object
	 */
	public ProvidedRoutes provided() {
		return this.provided;
	}

	/**
	 * Sets who is told when the application changes a route on this instance only.
	 * @param listener gets the name of the route's session, on the calling thread
	 */
	public void onLocalChange(Consumer<String> listener) {
		this.localChange = listener;
	}

	@Override
	public CompletableFuture<Void> register(MqttRouteDefinition definition) {
		RouteRegistration route = this.factory.create(definition.configured(this.factory.configuration()),
				RouteOrigin.REGISTERED);
		this.localChange.accept(route.session());
		return register(route);
	}

	/**
	 * Registers a route found in the classes of the application, which therefore exists
	 * at every start.
	 * @param definition the route
	 * @return as {@link #register(MqttRouteDefinition)}
	 */
	public CompletableFuture<Void> declare(MqttRouteDefinition definition) {
		return register(this.factory.create(definition, RouteOrigin.DECLARED));
	}

	private CompletableFuture<Void> register(RouteRegistration route) {
		CompletableFuture<Void> registered = enter(route);
		changed(route.session(), route.id());
		return registered;
	}

	private CompletableFuture<Void> enter(RouteRegistration route) {
		return this.lock.get(() -> {
			RouteRegistryListener listener = this.listeners.get(route.session());
			if (listener == null) {
				add(route);
				return collect(route);
			}
			return tell(listener, route).copy();
		});
	}

	private void add(RouteRegistration route) {
		this.book.add(route);
		route.hold(isHeld(route));
	}

	private CompletableFuture<Void> tell(RouteRegistryListener listener, RouteRegistration route) {
		try {
			add(route);
		}
		catch (ConflictingDemandsException ex) {
			logger.error("MQTT route {} is not registered: {}", route.definition().description(), ex.getMessage());
			return CompletableFuture.failedFuture(ex);
		}
		try {
			return listener.registered(route);
		}
		catch (RuntimeException ex) {
			// All or nothing: a route that the listener refuses was never registered.
			this.book.remove(route);
			throw ex;
		}
	}

	private CompletableFuture<Void> collect(RouteRegistration route) {
		return this.collected.computeIfAbsent(route.id(), (id) -> new CompletableFuture<>()).copy();
	}

	/**
	 * Notifies a watcher of routes that come and go from now on.
	 * @param watcher the watcher
	 */
	public void watch(RouteWatcher watcher) {
		this.watchers.add(watcher);
	}

	private void changed(String session, String id) {
		this.watchers.forEach((watcher) -> watcher.changed(session, id));
	}

	@Override
	public CompletableFuture<Void> unregister(String id) {
		RouteRegistration route;
		CompletableFuture<Void> gone;
		this.lock.lock();
		try {
			route = changeable(id);
			stop(route);
			this.book.remove(route);
			CompletableFuture<Void> registration = this.collected.remove(id);
			if (registration != null) {
				registration.cancel(false);
			}
			gone = tell(route, RouteRegistryListener::unregistered);
		}
		finally {
			this.lock.unlock();
		}
		changed(route.session(), id);
		// Its last handlers may have finished in the meantime.
		gone.whenComplete((none, failure) -> changed(route.session(), id));
		this.localChange.accept(route.session());
		return gone;
	}

	/** The next answer of the providers would undo a change to one of their routes. */
	private RouteRegistration changeable(String id) {
		RouteRegistration route = this.book.get(id);
		if (route.isProvided()) {
			throw new InvalidRouteException(route.definition().description(), "it comes from an MqttTopologyProvider",
					"Change the provider's data, and call MqttTopologyManager.refresh().", null);
		}
		return route;
	}

	private static void stop(RouteRegistration route) {
		if (route.isHeld()) {
			logger.warn(
					"Route '{}' is unregistered while an operator has it paused. It handles the messages that "
							+ "it has already taken, and is paused again when it is registered",
					LogText.escaped(route.id()));
		}
		route.moveTo(RouteState.STOPPED);
	}

	@Override
	public CompletableFuture<Void> replace(MqttRouteDefinition definition) {
		MqttRouteDefinition edited = definition.configured(this.factory.configuration());
		RouteRegistration known = this.lock.get(() -> changeable(edited.id()));
		this.localChange.accept(known.session());
		if (known.values().hasSameValues(edited.values())) {
			known.definition().reference().swap(edited.values());
			return CompletableFuture.completedFuture(null);
		}
		RouteRegistration next = this.factory.nextVersion(known, edited);
		Map<String, RouteExchange> exchanges = new HashMap<>();
		CompletableFuture<Void> replaced = this.lock.get(() -> {
			RouteRegistration previous = changeable(next.id());
			this.book.replace(List.of(next));
			exchange(previous, next, exchanges);
			CompletableFuture<Void> told = tell(exchanges);
			return this.listeners.containsKey(next.session()) ? told : collect(next);
		});
		notifyWatchers(exchanges, replaced);
		return replaced;
	}

	/**
	 * Gives the routes of a change in the book their states, and adds them to the
	 * exchanges of their sessions.
	 * @param previous {@code null} for an addition
	 * @param next {@code null} for a removal
	 */
	void exchange(@Nullable RouteRegistration previous, @Nullable RouteRegistration next,
			Map<String, RouteExchange> exchanges) {
		Function<String, RouteExchange> empty = (session) -> new RouteExchange(this.provided.awaitedBy(session));
		if (previous != null) {
			if (next != null && next.session().equals(previous.session())) {
				succeed(previous, next);
			}
			else {
				stop(previous);
			}
			exchanges.computeIfAbsent(previous.session(), empty).removed().add(previous);
		}
		if (next != null) {
			next.hold(isHeld(next));
			exchanges.computeIfAbsent(next.session(), empty).added().add(next);
		}
	}

	private void succeed(RouteRegistration previous, RouteRegistration next) {
		next.succeed(previous);
		RouteHold hold = this.holds.get(next.session());
		if (hold != null && previous.state() == RouteState.PAUSED && next.state() == RouteState.RUNNING) {
			hold.resumed(next);
		}
	}

	CompletableFuture<Void> tell(Map<String, RouteExchange> exchanges) {
		List<CompletableFuture<Void>> told = new ArrayList<>();
		exchanges.forEach((session, exchange) -> told.add(tell(session, exchange)));
		return CompletableFuture.allOf(told.toArray(CompletableFuture[]::new));
	}

	CompletableFuture<Void> tell(String session, RouteExchange exchange) {
		RouteRegistryListener listener = this.listeners.get(session);
		if (listener != null) {
			return listener.exchanged(exchange);
		}
		exchange.routed().complete(null);
		return exchange.routed();
	}

	/** The last calls of a removed route may create meters, so it is announced twice. */
	void notifyWatchers(Map<String, RouteExchange> exchanges, CompletableFuture<Void> carriedOut) {
		exchanges.forEach((session, exchange) -> {
			Runnable removals = () -> exchange.removed().forEach((route) -> changed(session, route.id()));
			removals.run();
			exchange.added().forEach((route) -> changed(session, route.id()));
			carriedOut.whenComplete((none, failure) -> removals.run());
		});
	}

	/**
	 * Takes filters from a route. It keeps its lanes and its backlog in the inbox, so the
	 * messages of the other filters are neither repeated nor reordered.
	 * @param narrowed the route as it was registered, without some of its filters
	 * @return completes after the filters that no other route wants have been
	 * unsubscribed
	 */
	public CompletableFuture<Void> narrow(MqttRouteDefinition narrowed) {
		MqttRouteDefinition definition = narrowed.configured(this.factory.configuration());
		String id = definition.id();
		String session = this.lock.get(() -> this.book.get(id).session());
		CompletableFuture<Void> unsubscribed = this.lock.get(() -> {
			RouteRegistration route = this.book.get(id);
			this.book.demands(session).remove(route);
			route.narrow(definition);
			this.book.demands(session).add(route);
			return tell(route, RouteRegistryListener::narrowed);
		});
		changed(session, id);
		return unsubscribed;
	}

	@Override
	public CompletableFuture<Void> pause(String id) {
		return this.lock.get(() -> {
			RouteRegistration route = this.book.get(id);
			return change(route, () -> route.moveTo(RouteState.PAUSED));
		});
	}

	@Override
	public CompletableFuture<Void> resume(String id) {
		return this.lock.get(() -> {
			RouteRegistration route = this.book.get(id);
			RouteHold hold = this.holds.get(route.session());
			if (hold != null) {
				hold.resumed(route);
			}
			if (route.isHeld()) {
				logger.info("Route '{}' does not run before an operator has ended its pause", LogText.escaped(id));
			}
			return change(route, () -> route.moveTo(RouteState.RUNNING));
		});
	}

	private CompletableFuture<Void> change(RouteRegistration route, Runnable change) {
		RouteState before = route.state();
		change.run();
		if (route.state() == before) {
			return CompletableFuture.completedFuture(null);
		}
		boolean paused = route.state() == RouteState.PAUSED;
		logger.info("Route '{}' is {}", LogText.escaped(route.id()), paused ? "paused" : "resumed");
		return tell(route, paused ? RouteRegistryListener::paused : RouteRegistryListener::resumed);
	}

	/**
	 * Sets what may keep the routes of a session paused. Routes that exist already have
	 * to be {@link #reconsider reconsidered}.
	 * @param session the name of the session
	 * @param hold decides about each route
	 */
	public void holdWith(String session, RouteHold hold) {
		this.lock.run(() -> this.holds.put(session, hold));
	}

	/**
	 * Asks the {@link RouteHold} of its session about a route again.
	 * @param route the route
	 */
	public void reconsider(RouteRegistration route) {
		this.lock.run(() -> hold(route, isHeld(route)));
	}

	private boolean isHeld(RouteRegistration route) {
		RouteHold hold = this.holds.get(route.session());
		return hold != null && hold.holds(route);
	}

	/**
	 * Carries out a decision of a {@link RouteHold}.
	 * @param route the route
	 * @param held whether it must not run
	 */
	public void hold(RouteRegistration route, boolean held) {
		this.lock.run(() -> {
			// The route may have been edited since the caller has found it.
			RouteRegistration newest = this.book.find(route.id());
			RouteRegistration target = (newest != null && newest.isVersionOf(route)) ? newest : route;
			change(target, () -> target.hold(held));
		});
	}

	/**
	 * Makes several changes with no other in between.
	 * @param changes calls this registry, and must not wait
	 */
	public void atomically(Runnable changes) {
		this.lock.run(changes);
	}

	private CompletableFuture<Void> tell(RouteRegistration route,
			BiFunction<RouteRegistryListener, RouteRegistration, CompletableFuture<Void>> how) {
		RouteRegistryListener listener = this.listeners.get(route.session());
		// Callers may complete the future they get; that must not affect the engine.
		return (listener != null) ? how.apply(listener, route).copy() : CompletableFuture.completedFuture(null);
	}

	@Override
	public List<MqttRouteSnapshot> routes() {
		return this.lock.get(() -> this.book.all().stream().map(RouteRegistration::snapshot).toList());
	}

	/**
	 * Returns a route.
	 * @param id the id of the route
	 * @return the route, or {@code null} if it is not registered
	 */
	public @Nullable RouteRegistration find(String id) {
		return this.lock.get(() -> this.book.find(id));
	}

	/**
	 * Returns the routes of a session.
	 * @param session the name of the session
	 * @return the routes in the order of their registration
	 */
	public List<RouteRegistration> routes(String session) {
		return this.lock
			.get(() -> this.book.all().stream().filter((route) -> route.session().equals(session)).toList());
	}

	/**
	 * Sets what the configuration of a session demands in addition to its routes. Call
	 * this once, before the session is attached.
	 * @param session the name of the session
	 * @param declared filters that are demanded without a route
	 * @param noLocal whether every route sets No Local, except on shared subscriptions
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if a registered route
	 * conflicts with the declared filters
	 */
	public void configure(String session, List<Demand> declared, boolean noLocal) {
		this.lock.run(() -> this.book.demands(session).configure(declared, noLocal, routes(session)));
	}

	/**
	 * Limits what the routes of a session may ask for. Call this before the session is
	 * attached.
	 * @param session the name of the session
	 * @param limit refuses routes
	 * @throws InvalidRouteException if a registered route is refused
	 */
	public void limit(String session, RouteLimit limit) {
		this.lock.run(() -> this.book.limit(session, limit));
	}

	/**
	 * Attaches the listener that carries out the changes of a session, and notifies it of
	 * all routes of the session before any later change.
	 * @param session the name of the session
	 * @param listener the listener
	 * @throws IllegalArgumentException if the session is not configured
	 * @throws IllegalStateException if the session already has a listener
	 */
	public void attach(String session, RouteRegistryListener listener) {
		if (!this.factory.sessions().contains(session) && !this.factory.providedSessions().contains(session)) {
			throw new IllegalArgumentException("Session '" + session + "' is not one of " + this.factory.sessions());
		}
		this.lock.run(() -> {
			if (this.listeners.putIfAbsent(session, listener) != null) {
				throw new IllegalStateException("Session '" + session + "' already has a listener");
			}
			this.provided.beginLead(session);
			for (RouteRegistration route : routes(session)) {
				CompletableFuture<Void> registration = listener.registered(route);
				CompletableFuture<Void> waiting = this.collected.remove(route.id());
				if (waiting != null) {
					registration.whenComplete((result, failure) -> Futures.complete(waiting, null, failure));
				}
			}
		});
	}

	/**
	 * Detaches the listener of a session. Its routes stay, and the next listener is
	 * notified of them.
	 * @param session the name of the session
	 */
	public void detach(String session) {
		this.lock.run(() -> this.listeners.remove(session));
	}

	/** Drops a session that has stopped, with its routes. Called under the lock. */
	void forget(String session) {
		this.book.removeSession(session);
		this.holds.remove(session);
	}

}
