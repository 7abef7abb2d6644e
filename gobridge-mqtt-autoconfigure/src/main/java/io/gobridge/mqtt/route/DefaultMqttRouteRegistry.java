package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.plan.ConflictingDemandsException;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Keeps the routes and notifies the listener of each session of changes. Until a listener
 * is attached, the routes of its session are only collected.
 */
public final class DefaultMqttRouteRegistry implements MqttRouteRegistry {

	private static final Logger logger = LoggerFactory.getLogger(DefaultMqttRouteRegistry.class);

	private final List<String> sessions;

	private final String defaultSession;

	private final Supplier<HandlerMethodSettings> settings;

	private final RouteConfiguration configuration;

	// Held while a listener is notified, so that it learns of changes in order.
	private final Mutex lock = new Mutex();

	private final Map<String, RouteRegistration> routes = new LinkedHashMap<>();

	// By their earlier ids, so that a new route is not checked against all.
	private final Map<String, List<RouteRegistration>> successors = new HashMap<>();

	private final Map<String, SessionDemands> demands = new HashMap<>();

	private final Map<String, List<RouteLimit>> limits = new HashMap<>();

	private final Map<String, RouteRegistryListener> listeners = new HashMap<>();

	private final Map<String, RouteHold> holds = new HashMap<>();

	private final List<RouteWatcher> watchers = new CopyOnWriteArrayList<>();

	// Futures of routes that no listener knows of yet.
	private final Map<String, CompletableFuture<Void>> collected = new HashMap<>();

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
		this.settings = settings;
		this.configuration = configuration;
		this.sessions = List.copyOf(sessions);
		this.defaultSession = defaultSession;
	}

	@Override
	public CompletableFuture<Void> register(MqttRouteDefinition definition) {
		return register(definition.configured(this.configuration).bind(this.settings), false);
	}

	/**
	 * Registers a route found in the classes of the application, which therefore exists
	 * at every start.
	 * @param definition the route
	 * @return as {@link #register(MqttRouteDefinition)}
	 */
	public CompletableFuture<Void> declare(MqttRouteDefinition definition) {
		return register(definition, true);
	}

	private CompletableFuture<Void> register(MqttRouteDefinition definition, boolean declared) {
		String session = definition.session().isEmpty() ? this.defaultSession
				: this.configuration.session(definition.session());
		if (!this.sessions.contains(session)) {
			throw new UnknownSessionException(definition.description(), session, this.sessions);
		}
		// Outside the lock, since it creates beans and reaches the database.

		TransactionalHandler transactional = TransactionalHandler.of(definition, session, this.configuration,
				this.settings);
		if (definition.handler() instanceof StagedHandler handler) {
			handler.methods()
				.forEach((transactional != null) ? HandlerMethod::warnIfRetryCommits
						: HandlerMethod::warnIfFailureCommits);
		}
		CompletableFuture<Void> registered = register(definition, session, declared, transactional);
		changed(session, definition.id());
		return registered;
	}

	private CompletableFuture<Void> register(MqttRouteDefinition definition, String session, boolean declared,
			@Nullable TransactionalHandler transactional) {
		return this.lock.get(() -> {
			RouteRegistration existing = this.routes.get(definition.id());
			if (existing != null) {
				throw new DuplicateRouteException(definition.id(), existing.definition().description(),
						definition.description());
			}
			RouteRegistration route = new RouteRegistration(definition, session, declared, this.configuration,
					transactional);
			RouteRegistryListener listener = this.listeners.get(session);
			if (listener == null) {
				add(route);
				return collect(route);
			}
			return tell(listener, route).copy();
		});
	}

	private void add(RouteRegistration route) {
		check(route);
		FormerIdCheck.check(route, this.routes, this.successors.getOrDefault(route.id(), List.of()));
		demands(route.session()).add(route);
		this.routes.put(route.id(), route);
		route.formerly()
			.forEach((id) -> this.successors.computeIfAbsent(id, (absent) -> new ArrayList<>(1)).add(route));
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
			forget(route);
			throw ex;
		}
	}

	private CompletableFuture<Void> collect(RouteRegistration route) {
		CompletableFuture<Void> future = new CompletableFuture<>();
		this.collected.put(route.id(), future);
		return future.copy();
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
			route = route(id);
			if (route.isHeld()) {
				logger.warn(
						"Route '{}' is unregistered while an operator has it paused. It handles the messages that "
								+ "it has already taken, and is paused again when it is registered",
						LogText.escaped(id));
			}
			route.moveTo(RouteState.STOPPED);
			forget(route);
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
		return gone;
	}

	/**
	 * Takes filters from a route. It keeps its lanes and its backlog in the inbox, so the
	 * messages of the other filters are neither repeated nor reordered.
	 * @param narrowed the route as it was registered, without some of its filters
	 * @return completes after the filters that no other route wants have been
	 * unsubscribed
	 */
	public CompletableFuture<Void> narrow(MqttRouteDefinition narrowed) {
		MqttRouteDefinition definition = narrowed.configured(this.configuration).bind(this.settings);
		String id = definition.id();
		String session = this.lock.get(() -> route(id).session());
		CompletableFuture<Void> unsubscribed = this.lock.get(() -> {
			RouteRegistration route = route(id);
			demands(session).remove(route);
			route.narrow(definition);
			demands(session).add(route);
			return tell(route, RouteRegistryListener::narrowed);
		});
		changed(session, id);
		return unsubscribed;
	}

	@Override
	public CompletableFuture<Void> pause(String id) {
		return this.lock.get(() -> {
			RouteRegistration route = route(id);
			return change(route, () -> route.moveTo(RouteState.PAUSED));
		});
	}

	@Override
	public CompletableFuture<Void> resume(String id) {
		return this.lock.get(() -> {
			RouteRegistration route = route(id);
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
		this.lock.run(() -> change(route, () -> route.hold(held)));
	}

	/**
	 * Makes several changes with no other in between.
	 * @param changes calls this registry, and must not wait
	 */
	public void atomically(Runnable changes) {
		this.lock.run(changes);
	}

	private void forget(RouteRegistration route) {
		this.routes.remove(route.id());
		for (String formerId : route.formerly()) {
			this.successors.computeIfPresent(formerId,
					(id, routes) -> (routes.remove(route) && routes.isEmpty()) ? null : routes);
		}
		demands(route.session()).remove(route);
	}

	private SessionDemands demands(String session) {
		return this.demands.computeIfAbsent(session, (name) -> new SessionDemands());
	}

	private RouteRegistration route(String id) {
		RouteRegistration route = this.routes.get(id);
		if (route == null) {
			throw new UnknownRouteException(id);
		}
		return route;
	}

	private CompletableFuture<Void> tell(RouteRegistration route,
			BiFunction<RouteRegistryListener, RouteRegistration, CompletableFuture<Void>> how) {
		RouteRegistryListener listener = this.listeners.get(route.session());
		// Callers may complete the future they get; that must not affect the engine.
		return (listener != null) ? how.apply(listener, route).copy() : CompletableFuture.completedFuture(null);
	}

	@Override
	public List<MqttRouteSnapshot> routes() {
		return this.lock.get(() -> this.routes.values().stream().map(RouteRegistration::snapshot).toList());
	}

	/**
	 * Returns a route.
	 * @param id the id of the route
	 * @return the route, or {@code null} if it is not registered
	 */
	public @Nullable RouteRegistration find(String id) {
		return this.lock.get(() -> this.routes.get(id));
	}

	/**
	 * Returns the routes of a session.
	 * @param session the name of the session
	 * @return the routes in the order of their registration
	 */
	public List<RouteRegistration> routes(String session) {
		return this.lock
			.get(() -> this.routes.values().stream().filter((route) -> route.session().equals(session)).toList());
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
		this.lock.run(() -> demands(session).configure(declared, noLocal, routes(session)));
	}

	/**
	 * Limits what the routes of a session may ask for. Call this before the session is
	 * attached.
	 * @param session the name of the session
	 * @param limit refuses routes
	 * @throws InvalidRouteException if a registered route is refused
	 */
	public void limit(String session, RouteLimit limit) {
		this.lock.run(() -> {
			this.limits.computeIfAbsent(session, (name) -> new ArrayList<>()).add(limit);
			routes(session).forEach(this::check);
		});
	}

	private void check(RouteRegistration route) {
		for (RouteLimit limit : this.limits.getOrDefault(route.session(), List.of())) {
			InvalidRouteException refusal = limit.refusal(route.definition());
			if (refusal != null) {
				throw refusal;
			}
		}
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
		if (!this.sessions.contains(session)) {
			throw new IllegalArgumentException("Session '" + session + "' is not one of " + this.sessions);
		}
		this.lock.run(() -> {
			if (this.listeners.putIfAbsent(session, listener) != null) {
				throw new IllegalStateException("Session '" + session + "' already has a listener");
			}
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

}
