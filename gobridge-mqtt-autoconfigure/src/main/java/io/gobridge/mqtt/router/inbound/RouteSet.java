package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.router.dispatch.BatchTiming;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.failure.DeliveryRecoverer;
import io.gobridge.mqtt.router.failure.FailureExaminer;
import io.gobridge.mqtt.router.failure.FailureLog;
import io.gobridge.mqtt.router.failure.FailurePolicy;
import io.gobridge.mqtt.router.failure.OutageReports;
import io.gobridge.mqtt.router.failure.Outages;
import io.gobridge.mqtt.router.failure.ProbeScheduler;
import io.gobridge.mqtt.router.failure.RedeliveryCounter;
import io.gobridge.mqtt.router.failure.ReplySender;
import io.gobridge.mqtt.router.failure.RouteScheduler;
import io.gobridge.mqtt.router.failure.StoredRetries;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.lane.LaneTurns;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.AnsweredRequests;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.router.traffic.Traffic;
import io.gobridge.mqtt.session.ConnectionEpoch;
import org.jspecify.annotations.Nullable;

/**
 * Assembles and holds the routes of a session: those that take deliveries, those of them
 * that are paused, and those that were removed and still have something to handle. The
 * dispatcher's lock guards the collections, and the change from one life to the next.
 */
final class RouteSet {

	private final RouterContext context;

	private final LaneSettings lanes;

	private final @Nullable DeadLetterWriter deadLetters;

	private final @Nullable StoredRetries retries;

	private final RedeliveryCounter redeliveries;

	private final DeliveryRecoverer recoverer;

	private final BatchTiming batches;

	private final FailureLog log;

	private final Traffic traffic;

	private final OutageReports outageReports;

	/**
	 * Sends the replies of routes that take turns, and decides about their stored
	 * retries.
	 */
	private final Executor limitedThreads;

	private final Map<RouteRegistration, RouteDispatch> dispatches = new LinkedHashMap<>();

	private final Set<RouteDispatch> paused = new HashSet<>();

	private final Map<RouteRegistration, RouteDispatch> draining = new HashMap<>();

	/** The versions of edited routes whose previous version has not ended. */
	private final Set<RouteDispatch> behindPrevious = new HashSet<>();

	private volatile Life life;

	/** The number of the epoch with which the broker's session began. */
	private volatile long sessionStart;

	RouteSet(RouterContext context, LaneSettings lanes, @Nullable DeadLetterWriter deadLetters,
			@Nullable StoredRetries retries, BatchTiming batches, FailureLog log, Traffic traffic) {
		this.context = context;
		this.lanes = lanes;
		this.deadLetters = deadLetters;
		this.retries = retries;
		this.batches = batches;
		this.log = log;
		this.traffic = traffic;
		this.outageReports = new OutageReports(context);
		LaneTurns.Share turns = lanes.turns();
		this.limitedThreads = (turns != null) ? turns.beside(lanes.executor()) : lanes.executor();
		this.life = newLife(null);
		this.redeliveries = new RedeliveryCounter(context.settings(), context.clock(), context.ports().degradations());
		this.recoverer = new DeliveryRecoverer(context, this.redeliveries, deadLetters, retries, log);
	}

	/** Begins a new life, without routes. */
	void start(@Nullable InboxRouting inbox) {
		beginLife(inbox);
		if (this.deadLetters != null) {
			this.deadLetters.start((inbox != null && inbox.isEnabled()) ? inbox::keep : null);
		}
	}

	/** Begins a new life with the same routes, once the handlers have been stopped. */
	void restart(InboxRouting inbox) {
		List<RouteRegistration> registrations = registrations();
		// The state of one that is being removed no longer says so.
		List<RouteRegistration> paused = this.paused.stream()
			.map((dispatch) -> dispatch.route().registration())
			.toList();
		// Those that were registered since the stop still have lanes.
		all().forEach((dispatch) -> dispatch.route().stopLanes());
		beginLife(inbox);
		if (this.deadLetters != null) {
			this.deadLetters.replace(inbox::keep);
		}
		update(registrations);
		paused.forEach(this::pause);
	}

	List<RouteRegistration> registrations() {
		return List.copyOf(this.dispatches.keySet());
	}

	private void beginLife(@Nullable InboxRouting inbox) {
		this.dispatches.clear();
		this.paused.clear();
		this.draining.clear();
		this.behindPrevious.clear();
		this.traffic.start();
		this.outageReports.reset();
		this.life = newLife(inbox);
	}

	private Life newLife(@Nullable InboxRouting inbox) {
		HandlerLife handlers = new HandlerLife(this.context.ports().ours(), this.context.clock());
		LaneTurns.Share turns = this.lanes.turns();
		if (turns != null) {
			handlers.whenStopping(() -> turns.widestRoute(0));
		}
		return new Life(handlers, new ProbeScheduler(this.lanes.executor(), handlers,
				(turns != null) ? turns::allowance : () -> Integer.MAX_VALUE), inbox);
	}

	/** The inbox of this life, if there is one. */
	@Nullable InboxRouting inbox() {
		return this.life.inbox();
	}

	/** See {@link InboxRouting#earlierRoutes}. Only an inbox remembers routes. */
	Set<String> earlierRoutes(String filter) {
		InboxRouting inbox = inbox();
		return (inbox != null) ? inbox.earlierRoutes(filter) : Set.of();
	}

	HandlerLife life() {
		return this.life.handlers();
	}

	/** The broker has begun a new session, and redelivers nothing from before it. */
	void newSession(ConnectionEpoch epoch) {
		this.sessionStart = epoch.number();
	}

	void forgetOldRedeliveries() {
		this.redeliveries.forget();
	}

	/**
	 * Makes these the routes.
	 * @return whether one was removed
	 */
	boolean update(Collection<RouteRegistration> registrations) {
		List<RouteRegistration> gone = registrations().stream()
			.filter((route) -> !registrations.contains(route))
			.toList();
		Map<RouteRegistration, RouteRegistration> successors = RouteVersions.successors(gone, registrations);
		gone.forEach((route) -> retire(route, successors.containsKey(route)));
		successors.forEach((previous, next) -> addVersion(Objects.requireNonNull(this.draining.get(previous)), next));
		for (RouteRegistration registration : registrations) {
			this.dispatches.computeIfAbsent(registration, (route) -> add(route, this.traffic.add(route.id())));
		}
		this.batches.of(all());
		LaneTurns.Share turns = this.lanes.turns();
		if (turns != null && !life().isStopping()) {
			turns.widestRoute(this.dispatches.values()
				.stream()
				.map(RouteDispatch::route)
				.filter(Route::takesTurns)
				.mapToInt(Route::lanes)
				.max()
				.orElse(0));
		}
		return gone.size() > successors.size();
	}

	private void retire(RouteRegistration registration, boolean edited) {
		RouteDispatch dispatch = Objects.requireNonNull(this.dispatches.remove(registration));
		Route route = dispatch.route();
		this.paused.remove(dispatch);
		this.draining.put(registration, dispatch);
		if (edited) {
			route.replace();
			withInbox(InboxRouting::finish, dispatch);
			return;
		}
		// What it has taken is still handled, even if it was paused.
		route.remove();
		this.traffic.remove(route.id());
		withInbox(InboxRouting::finish, dispatch);
		route.resumeLanes();
		dispatch.finish();
	}

	/** The new version's lanes wait for the calls of the previous one, for the order. */
	private void addVersion(RouteDispatch previous, RouteRegistration registration) {
		RouteDispatch next = add(registration, previous.traffic());
		next.route().allLanes().forEach(Lane::hold);
		this.dispatches.put(registration, next);
		this.behindPrevious.add(next);
		previous.handOverTo(next);
		previous.purge();
		previous.finish();
	}

	private RouteDispatch add(RouteRegistration registration, RouteTraffic traffic) {
		Route route = new Route(registration, this.lanes, this.context.settings().memory());
		FailureExaminer examiner = new FailureExaminer(route, this.context.settings(), this.log);
		if (this.retries != null && examiner.end() == MqttFailureDecision.RETRY_LATER) {
			this.retries.expect();
		}
		Executor executor = route.context().on(route.takesTurns() ? this.limitedThreads : this.lanes.executor());
		HandlerLife life = life();
		ProbeScheduler probes = this.life.probes();
		Outages outages = new Outages(this.context, route, examiner.end(), life, this.log);
		RouteScheduler scheduler = new RouteScheduler(this.context, route, examiner, outages, this.outageReports,
				probes, life, this.log);
		RouteDispatch dispatch = new RouteDispatch(this.context, route, life,
				new FailurePolicy(route, examiner, outages, scheduler, this.recoverer, executor, life, this.log),
				new ReplySender(this.context, route, examiner.retry(), outages, scheduler, life, executor,
						this.deadLetters, this.log),
				new AnsweredRequests(() -> this.sessionStart), this.batches, traffic);
		if (registration.state() == RouteState.PAUSED) {
			this.paused.add(dispatch);
			route.pauseLanes();
		}
		withInbox(InboxRouting::add, dispatch);
		return dispatch;
	}

	private void withInbox(BiConsumer<InboxRouting, RouteDispatch> action, RouteDispatch dispatch) {
		InboxRouting inbox = inbox();
		if (inbox != null) {
			action.accept(inbox, dispatch);
		}
	}

	RouteTable table(RouteTable before, SubscriptionPlan plan) {
		return table(before.next(this.dispatches.values(), plan));
	}

	/**
	 * The same table for what is paused now.
	 */
	RouteTable table(RouteTable before) {
		return before.withPaused(this.paused.stream().filter((route) -> !isDroppingFilters(route)).toList());
	}

	/**
	 * Such a route takes its messages into its paused lanes. Among the deliveries without
	 * a route, they would lose their coverage with the filter.
	 */
	private static boolean isDroppingFilters(RouteDispatch dispatch) {
		RouteRegistration route = dispatch.route().registration();
		return !Collections.disjoint(route.droppedFilters(), route.routedFilters());
	}

	/**
	 * Pauses a route.
	 * @return whether it is one that was running
	 */
	boolean pause(RouteRegistration registration) {
		RouteDispatch dispatch = this.dispatches.get(registration);
		if (dispatch == null || !this.paused.add(dispatch)) {
			return false;
		}
		dispatch.route().pauseLanes();
		withInbox((inbox, route) -> inbox.pause(), dispatch);
		return true;
	}

	/**
	 * Takes a route out of those that are paused; the caller has to {@link #resume} it.
	 * @return the route, or {@code null} if it was not paused
	 */
	@Nullable RouteDispatch unpause(RouteRegistration registration) {
		RouteDispatch dispatch = this.dispatches.get(registration);
		return (dispatch != null && this.paused.remove(dispatch)) ? dispatch : null;
	}

	void resume(RouteDispatch dispatch) {
		dispatch.route().resumeLanes();
		withInbox(InboxRouting::resume, dispatch);
	}

	/**
	 * Whether a route has left the table and handles nothing any more. Asked until it
	 * has.
	 */
	boolean isDrained(RouteRegistration registration) {
		if (this.dispatches.containsKey(registration)) {
			return false;
		}
		RouteDispatch dispatch = this.draining.get(registration);
		if (dispatch == null) {
			return true;
		}
		RouteDispatch next = dispatch.successor();
		if (next != null) {
			followNewestVersion(dispatch);
		}
		InboxRouting inbox = inbox();
		if (this.behindPrevious.contains(dispatch) || (inbox != null && !inbox.isFinished(dispatch))
				|| !dispatch.stopIfIdle()) {
			return false;
		}
		this.draining.remove(registration);
		withInbox(InboxRouting::remove, dispatch);
		if (next != null && this.behindPrevious.remove(next)) {
			next.route().allLanes().forEach(Lane::release);
		}
		return true;
	}

	/**
	 * A previous version may still have messages, such as a batch that it had collected.
	 */
	private static void followNewestVersion(RouteDispatch previous) {
		RouteDispatch newest = previous;
		for (RouteDispatch next = previous.successor(); next != null; next = next.successor()) {
			newest = next;
		}
		if (newest.route().isPaused() && previous.queued() + previous.active() > 0) {
			previous.route().pauseLanes();
		}
		else {
			previous.route().resumeLanes();
		}
		if (newest.route().isRemoved()) {
			previous.route().remove();
		}
	}

	/**
	 * Whether messages may wait for a route, in the inbox or in the lanes of any version.
	 */
	boolean hasBacklog(RouteRegistration registration) {
		RouteDispatch dispatch = this.dispatches.get(registration);
		if (dispatch == null) {
			return this.draining.containsKey(registration);
		}
		InboxRouting inbox = inbox();
		return this.behindPrevious.contains(dispatch) || dispatch.queued() > 0
				|| (inbox != null && inbox.hasBacklog(dispatch));
	}

	/** All routes, including those that are only draining. */
	List<RouteDispatch> all() {
		List<RouteDispatch> all = new ArrayList<>(this.draining.values());
		all.addAll(this.dispatches.values());
		return all;
	}

	/** What the routes share from one start to the next. */
	private record Life(HandlerLife handlers, ProbeScheduler probes, @Nullable InboxRouting inbox) {
	}

}
