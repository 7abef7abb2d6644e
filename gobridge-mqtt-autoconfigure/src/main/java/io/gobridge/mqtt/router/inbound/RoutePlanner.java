package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.RouteExchange;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteRegistryListener;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Turns the routes of a session, and the filters declared without a route, into the table
 * of the router and the plan of its subscriptions. The table takes effect before the
 * broker is asked to subscribe, so that no message arrives before its route.
 * <p>
 * One lock guards what is wanted. The session's thread carries out the changes.
 */
public final class RoutePlanner implements RouteRegistryListener {

	private static final Duration DRAIN_CHECK = Duration.ofMillis(10);

	private final InboundMessageDispatcher dispatcher;

	private final ScaleInDrain scaleIn;

	private final SessionLoop loop;

	private final BooleanSupplier standby;

	private final PlanTarget target;

	private final Executor callers;

	private final Executor shared;

	private final List<Demand> declared;

	private final boolean noLocal;

	private final Mutex lock = new Mutex();

	/** Guarded by the lock, like the fields down to {@link #subscribing}. */
	private final Set<RouteRegistration> routes = new LinkedHashSet<>();

	private @Nullable Demand replies;

	private @Nullable CompletableFuture<Void> scheduled;

	/** Changes whose callers still wait. */
	private final Set<CompletableFuture<Void>> unfinished = new HashSet<>();

	private boolean started;

	/** Whether the starting thread still uses what belongs to the session's thread. */
	private boolean starting;

	private AwaitedRoutes awaited = AwaitedRoutes.NONE;

	/** Whether the application has the future of the scheduled change. */
	private boolean promised;

	/** They complete when the scheduled change is in the table. */
	private final List<CompletableFuture<Void>> unrouted = new ArrayList<>();

	private Consumer<CompletableFuture<?>> subscribing = (answered) -> {
	};

	/** For what is registered before the start; completes with the first plan. */
	private final CompletableFuture<Void> first = new CompletableFuture<>();

	/**
	 * The routes of the table, including those that wait for their UNSUBACK. Touched by
	 * the session's thread only, once the session is started.
	 */
	private final Set<RouteRegistration> routed = new LinkedHashSet<>();

	/**
	 * Creates a planner.
	 * @param router gets the table
	 * @param loop the thread of the session, which changes are carried out on
	 * @param target gets the plan
	 * @param callers completes what the application waits for, on threads that its
	 * callbacks may block
	 * @param shared completes the futures that only the engine has, so that a takeover of
	 * many sessions starts no thread for them
	 * @param declared filters that are wanted without a route
	 * @param noLocal whether every route asks for No Local, except with a shared
	 * subscription
	 */
	public RoutePlanner(Router router, SessionLoop loop, PlanTarget target, Executor callers, Executor shared,
			List<Demand> declared, boolean noLocal) {
		this.dispatcher = router.dispatcher();
		this.scaleIn = router.scaleIn();
		this.loop = loop;
		this.standby = router::isStandby;
		this.target = target;
		this.callers = callers;
		this.shared = shared;
		this.declared = List.copyOf(declared);
		this.noLocal = noLocal;
	}

	/**
	 * Sets a listener for routes that are added after the start.
	 * @param listener gets the future of the broker's answer, on the registering thread
	 */
	public void onSubscribing(Consumer<CompletableFuture<?>> listener) {
		this.lock.run(() -> this.subscribing = listener);
	}

	/**
	 * Puts into effect what has been registered so far. Must be called before the session
	 * is started: routing is complete before CONNECT is sent.
	 * @throws io.gobridge.mqtt.plan.ConflictingDemandsException if two routes exclude
	 * each other
	 */
	public void start() {
		this.scaleIn.plannedBy(() -> change(() -> {
		}));
		Wanted wanted = this.lock.get(() -> {
			this.started = true;
			this.starting = true;
			track(this.first);
			return takeWanted();
		});
		try {
			start(wanted);
		}
		finally {
			wanted.unrouted().forEach(this::completeRouted);
			this.lock.run(() -> {
				this.starting = false;
				submit();
			});
		}
	}

	private Wanted takeWanted() {
		Wanted wanted = new Wanted(List.copyOf(this.routes), this.awaited, this.promised, List.copyOf(this.unrouted));
		this.promised = false;
		this.unrouted.clear();
		this.scheduled = null;
		return wanted;
	}

	private void start(Wanted wanted) {
		List<RouteRegistration> current = wanted.routes();
		leaving(current).forEach(RouteRegistration::unroute);
		SubscriptionPlan plan = plan(wanted);
		this.routed.clear();
		this.routed.addAll(current);
		this.dispatcher.routes(current, plan);
		this.target.plan(plan)
			.whenComplete((done, failure) -> answered(new LinkedHashSet<>(), Map.of(), completion(this.first, wanted),
					failure));
	}

	@Override
	public CompletableFuture<Void> registered(RouteRegistration route) {
		return subscribing(change(!route.isProvided(), () -> this.routes.add(route)));
	}

	@Override
	public CompletableFuture<Void> exchanged(RouteExchange exchange) {
		boolean provided = Stream.concat(exchange.removed().stream(), exchange.added().stream())
			.allMatch(RouteRegistration::isProvided);
		CompletableFuture<Void> answered = change(!provided, () -> {
			exchange.removed().forEach(this.routes::remove);
			this.routes.addAll(exchange.added());
			this.awaited = exchange.awaited();
			this.unrouted.add(exchange.routed());
		});
		// Otherwise it also waits for handlers, which may wait for their own publishes.
		boolean onlyAdds = exchange.removed().isEmpty() && !exchange.added().isEmpty();
		return onlyAdds ? subscribing(answered) : answered;
	}

	private CompletableFuture<Void> subscribing(CompletableFuture<Void> answered) {
		if (answered != this.first) {
			this.lock.get(() -> this.subscribing).accept(answered);
		}
		return answered;
	}

	@Override
	public CompletableFuture<Void> unregistered(RouteRegistration route) {
		return change(() -> this.routes.remove(route));
	}

	@Override
	public CompletableFuture<Void> narrowed(RouteRegistration route) {
		// The next plan reads the demands from the route.
		return change(() -> {
		});
	}

	@Override
	public CompletableFuture<Void> paused(RouteRegistration route) {
		// A paused route is covered: it stays in the plan, and what comes for it waits.
		this.dispatcher.pause(route);
		return CompletableFuture.completedFuture(null);
	}

	@Override
	public CompletableFuture<Void> resumed(RouteRegistration route) {
		this.dispatcher.resume(route);
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Changes what is subscribed for replies, which have no route.
	 * @param demand what is wanted from now on, or {@code null}
	 * @return completes when the broker has answered
	 */
	public CompletableFuture<Void> replies(@Nullable Demand demand) {
		return change(() -> this.replies = demand);
	}

	private CompletableFuture<Void> change(Runnable change) {
		return change(true, change);
	}

	private CompletableFuture<Void> change(boolean promised, Runnable change) {
		return this.lock.get(() -> {
			this.promised |= promised;
			change.run();
			if (!this.started) {
				return this.first;
			}
			// Changes that come before the loop gets to this one are carried out with it.
			return (this.scheduled != null) ? this.scheduled : schedule();
		});
	}

	private CompletableFuture<Void> schedule() {
		CompletableFuture<Void> next = new CompletableFuture<>();
		this.scheduled = next;
		track(next);
		submit();
		return next;
	}

	private void submit() {
		CompletableFuture<Void> next = this.scheduled;
		if (next != null && !this.starting) {
			this.loop.execute(() -> apply(next));
		}
	}

	private void track(CompletableFuture<Void> future) {
		this.unfinished.add(future);
		future.whenComplete((done, failure) -> finished(future));
	}

	private void finished(CompletableFuture<Void> future) {
		this.lock.run(() -> this.unfinished.remove(future));
	}

	/**
	 * Routes first, subscriptions second: a new route is in the table before its filter
	 * is subscribed, and a removed route or filter stays in it until the broker has
	 * answered the UNSUBSCRIBE, so that messages still on their way find it.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	private void apply(CompletableFuture<Void> future) {
		Wanted wanted = this.lock.get(this::takeWanted);
		List<RouteRegistration> current = wanted.routes();
		try {
			// Before the plan, which must not have any of these filters.
			Map<RouteRegistration, List<TopicFilter>> leaving = leaving(current);
			SubscriptionPlan plan = plan(wanted);
			Set<RouteRegistration> removed = new LinkedHashSet<>(this.routed);
			current.forEach(removed::remove);
			// A provided route keeps a filter only while its UNSUBSCRIBE is under way.
			// Otherwise it would get the messages of the topic's next user.
			boolean standsBy = this.standby.getAsBoolean();
			Predicate<TopicFilter> atOnce = (filter) -> standsBy || plan.get(filter.value()) != null;
			leaving.forEach((route, filters) -> unrouteIfProvided(route, filters, atOnce));
			removed.forEach((route) -> unrouteIfProvided(route, route.routedFilters(), atOnce));
			Set<RouteRegistration> ended = new LinkedHashSet<>(RouteVersions.successors(removed, current).keySet());
			ended.addAll(RouteVersions.returned(removed, current));
			removed.stream().filter((route) -> route.routedFilters().isEmpty()).forEach(ended::add);
			this.routed.removeAll(ended);
			this.routed.addAll(current);
			this.dispatcher.routes(this.routed, plan);
			// Their successors begin when they have ended, which needs no broker.
			whenDrained(ended, () -> {
			});
			CompletableFuture<Void> applied = this.target.plan(subscribed(plan));
			applied.whenComplete((done, failure) -> answered(removed, leaving, completion(future, wanted), failure));
			if (standsBy && !wanted.promised()) {
				// Otherwise each answer would leave its futures, for months.
				applied.cancel(false);
			}
		}
		catch (RuntimeException ex) {
			completion(future, wanted).accept(ex);
		}
		finally {
			wanted.unrouted().forEach(this::completeRouted);
		}
	}

	private static void unrouteIfProvided(RouteRegistration route, List<TopicFilter> filters,
			Predicate<TopicFilter> chosen) {
		if (route.isProvided()) {
			route.unroute(filters.stream().filter(chosen).toList());
		}
	}

	/** A session that drains keeps only the subscription for its replies. */
	private SubscriptionPlan subscribed(SubscriptionPlan plan) {
		return this.scaleIn.isRequested() ? SubscriptionPlan.of(replyDemands()) : plan;
	}

	private List<Demand> replyDemands() {
		return this.lock.get(() -> Stream.ofNullable(this.replies).toList());
	}

	private static Map<RouteRegistration, List<TopicFilter>> leaving(List<RouteRegistration> routes) {
		Map<RouteRegistration, List<TopicFilter>> leaving = new HashMap<>();
		for (RouteRegistration route : routes) {
			List<TopicFilter> filters = route.leavingFilters();
			if (!filters.isEmpty()) {
				leaving.put(route, filters);
			}
		}
		return leaving;
	}

	private void answered(Set<RouteRegistration> removed, Map<RouteRegistration, List<TopicFilter>> leaving,
			Consumer<@Nullable Throwable> completion, @Nullable Throwable failure) {
		if (failure != null) {
			// The session was stopped, and its loop takes no tasks any more.
			completion.accept(failure);
			return;
		}
		this.loop.execute(() -> {
			if (!leaving.isEmpty() && this.dispatcher.isSuspended()) {
				// Messages of these filters may wait for the inbox to be opened again.
				this.loop.schedule(() -> answered(removed, leaving, completion, null), DRAIN_CHECK);
				return;
			}
			if (this.routed.removeAll(removed) || !leaving.isEmpty()) {
				leaving.forEach(RouteRegistration::unroute);
				// A newer plan may have followed the one that the broker has answered.
				this.dispatcher.routes(this.routed, this.dispatcher.plan());
			}
			whenDrained(removed, () -> completion.accept(null));
		});
	}

	/**
	 * Continues when the handlers of the removed routes have returned, so that whoever
	 * waits for the change can close what they use.
	 */
	private void whenDrained(Set<RouteRegistration> removed, Runnable then) {
		removed.removeIf(this.dispatcher::isDrained);
		if (removed.isEmpty()) {
			then.run();
		}
		else {
			this.loop.schedule(() -> whenDrained(removed, then), DRAIN_CHECK);
		}
	}

	/**
	 * The session has stopped: pending changes will never be carried out.
	 */
	public void stopped() {
		List<CompletableFuture<Void>> unfinished = this.lock.get(() -> List.copyOf(this.unfinished));
		ConnectionClosedException stopped = new ConnectionClosedException("The session was stopped");
		unfinished.forEach((future) -> this.callers.execute(() -> future.completeExceptionally(stopped)));
		this.lock.get(() -> List.copyOf(this.unrouted)).forEach(this::completeRouted);
	}

	private Consumer<@Nullable Throwable> completion(CompletableFuture<Void> future, Wanted wanted) {
		Executor executor = wanted.promised() ? this.callers : this.shared;
		return (failure) -> executor.execute(() -> Futures.complete(future, null, failure));
	}

	private void completeRouted(CompletableFuture<Void> routed) {
		this.shared.execute(() -> routed.complete(null));
	}

	private SubscriptionPlan plan(Wanted wanted) {
		List<Demand> demands = new ArrayList<>(this.declared);
		for (RouteRegistration route : wanted.routes()) {
			demands.addAll(route.demands(this.noLocal));
		}
		demands.addAll(replyDemands());
		return SubscriptionPlan.of(demands).awaiting(wanted.awaited());
	}

	private record Wanted(List<RouteRegistration> routes, AwaitedRoutes awaited, boolean promised,
			List<CompletableFuture<Void>> unrouted) {
	}

	/**
	 * Receives the plan.
	 */
	@FunctionalInterface
	public interface PlanTarget {

		/**
		 * Takes a plan and brings the broker in line with it if there is a connection.
		 * @param plan what is wanted from now on
		 * @return completes when the broker has answered
		 */
		CompletableFuture<Void> plan(SubscriptionPlan plan);

	}

}
