package io.gobridge.mqtt.router.inbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import io.gobridge.mqtt.inbox.queue.RecordSorter;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.inbox.BacklogSuccession.Route;
import io.gobridge.mqtt.router.inbox.BacklogSuccession.Routes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides what becomes of the messages in the inbox that no route reads: they go to a
 * route, keep waiting, become dead letters or are dropped. An instance is a snapshot of
 * the routes and the known filters, and is used by the thread of the inbox.
 * <p>
 * Here, a backlog is the records under one {@link QueueKey}. Its owner is the route for
 * which it was stored. An heir is a route that takes the backlog over, by the rules in
 * {@link BacklogSuccession}.
 */
final class BacklogSorter implements RecordSorter {

	private static final Logger logger = LoggerFactory.getLogger(BacklogSorter.class);

	private final RouteTable table;

	private final Map<RouteDispatch, RouteFeed> feeds;

	private final Coverage coverage;

	private final boolean graceOver;

	private final WaitingKeyRegistry waiting;

	private final boolean deadLetters;

	private final Consumer<MqttDelivery> orphans;

	private final RouteHistory history;

	/**
	 * A snapshot of the route history, so that all records of a sweep are judged by the
	 * same history.
	 */
	private final PeriodIndex periods;

	private final Routes routes;

	private final Expectations expectations;

	private final Set<QueueKey> known = new HashSet<>();

	/**
	 * The keys of the routes that are being removed. These routes take over no further
	 * backlog.
	 */
	private final List<QueueKey> leaving = new ArrayList<>();

	private final Map<QueueKey, TakeoverPlan> plans = new HashMap<>();

	private final Set<List<String>> announced = new HashSet<>();

	BacklogSorter(RouteTable table, Map<RouteDispatch, RouteFeed> feeds, Coverage coverage, boolean graceOver,
			RouteHistory history, Expectations expectations, WaitingKeyRegistry waiting, boolean deadLetters,
			Consumer<MqttDelivery> orphans) {
		this.table = table;
		this.feeds = feeds;
		this.coverage = coverage;
		this.graceOver = graceOver;
		this.waiting = waiting;
		this.deadLetters = deadLetters;
		this.orphans = orphans;
		this.history = history;
		this.periods = new PeriodIndex(history.periods());
		this.expectations = expectations;
		List<Route> routes = new ArrayList<>();
		for (RouteFeed feed : feeds.values()) {
			this.known.add(feed.key);
			if (feed.isLeaving()) {
				this.leaving.add(feed.key);
			}
			else {
				RouteRegistration route = feed.dispatch.route().registration();
				routes.add(new Route(feed.key, route.backlogFilters(), route.formerly(),
						route.definition().deduplicateBy() != null, route.isProvided()));
			}
		}
		this.routes = new Routes(routes);
	}

	@Override
	public boolean concerns(QueueKey key) {
		return switch (key.kind()) {
			case ROUTE -> plan(key).isReady();
			case COVERED, UNMATCHED -> true;
			case GIVEN_UP, DEAD_LETTER -> false;
		};
	}

	/**
	 * Whether this snapshot includes a queue's key. The inbox starts a reader only once a
	 * sorter knows its key, so that it never calls back a {@link RouteFeed} or
	 * {@link DeadLetterFeed} that is still being constructed.
	 */
	@Override
	public boolean knows(QueueKey route) {
		return switch (route.kind()) {
			case ROUTE -> this.known.contains(route);
			case GIVEN_UP -> route.route().isEmpty() || this.expectations.givenUp.contains(route.route());
			case COVERED, UNMATCHED, DEAD_LETTER -> true;
		};
	}

	@Override
	public Set<QueueKey> takers(Collection<QueueKey> keys) {
		Set<QueueKey> takers = new HashSet<>();
		Set<String> covering = new HashSet<>();
		for (QueueKey key : keys) {
			if (key.kind() == Kind.UNMATCHED || (key.kind() == Kind.COVERED && key.filters().isEmpty())) {
				return this.known;
			}
			if (key.kind() == Kind.COVERED) {
				covering.addAll(key.filters());
			}
			else if (key.kind() == Kind.ROUTE) {
				takers.addAll(plan(key).takers);
				takers.addAll(leavingOnTopicsOf(key));
			}
		}
		if (!covering.isEmpty()) {
			takers.addAll(new FilterIndex<>(this.known, (route) -> RoutePeers.parse(route.filters()))
				.intersecting(RoutePeers.parse(List.copyOf(covering))));
		}
		return takers;
	}

	/**
	 * The keys of the routes that are being removed, and whose filters overlap the
	 * filters of a backlog. Such a route may have taken over a part of the backlog, and
	 * may get the rest if it is registered again. Until then, the route's reader has to
	 * wait, or the route's newer records would overtake the rest.
	 */
	private Collection<QueueKey> leavingOnTopicsOf(QueueKey backlog) {
		if (this.leaving.isEmpty() || this.known.contains(backlog)) {
			return List.of();
		}
		return new FilterIndex<>(this.leaving, (route) -> RoutePeers.parse(route.filters()))
			.intersecting(RoutePeers.parse(backlog.filters()));
	}

	@Override
	public MoveResult resultOf(BacklogOrder move) {
		if (!this.expectations.moves.contains(move)) {
			return MoveResult.UNDECIDED;
		}
		String target = Objects.requireNonNull(move.target());
		if (this.routes.all().stream().anyMatch((route) -> route.id().equals(target))) {
			return MoveResult.MOVED;
		}
		return this.expectations.awaited.test(target) ? MoveResult.UNDECIDED : MoveResult.TARGET_MISSING;
	}

	/**
	 * Whether an operator is moving the backlog. During the move, no other route takes
	 * over records merely because its filters match. Such a route may take over the
	 * records that remain after the move.
	 */
	@Override
	public boolean defers(QueueKey key) {
		return key.kind() == Kind.ROUTE && this.expectations.targetOf(key.route()) != null;
	}

	@Override
	public boolean awaitsRoute(QueueKey key) {
		return key.kind() == Kind.ROUTE && plan(key).awaitsRoute;
	}

	private TakeoverPlan plan(QueueKey key) {
		return this.plans.computeIfAbsent(key, TakeoverPlan::new);
	}

	@Override
	public @Nullable List<QueueKey> sort(QueueKey key, MqttDelivery message, List<QueueKey> waiting) {
		return switch (key.kind()) {
			case ROUTE -> plan(key).sort(message.topic(), waiting);
			case COVERED, UNMATCHED -> sortWaiting(key, message);
			case GIVEN_UP, DEAD_LETTER -> null;
		};
	}

	private void announce(QueueKey backlog, Route heir) {
		String owner = backlog.route();
		if (heir.id().equals(this.expectations.targetOf(owner)) || !this.announced.add(List.of(owner, heir.id()))) {
			return;
		}
		if (heir.id().equals(owner)) {
			logger.info("Route '{}' keeps the part of its backlog that its filters {} match", owner,
					heir.key().filters());
		}
		else if (heir.claims(backlog)) {
			logger.info("Route '{}' takes over the backlog of route '{}', which it formerly was", heir.id(), owner);
		}
		else {
			logger.atLevel(heir.deduplicates() ? Level.WARN : Level.INFO)
				.log("Route '{}' takes over the backlog of route '{}', as the only new route for its topics{}",
						heir.id(), owner,
						heir.deduplicates()
								? ". It does not know that route's de-duplication keys, so what was repeated "
										+ "after a crash is handled again. To prevent that, set gobridge.mqtt.routes["
										+ heir.id() + "].formerly"
								: "");
		}
	}

	private @Nullable List<QueueKey> sortWaiting(QueueKey key, MqttDelivery message) {
		String topic = message.topic();
		int[] identifiers = message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray();
		List<QueueKey> routes = wanting(message, identifiers);
		boolean wanted = key.kind() == Kind.COVERED;
		if (!routes.isEmpty()) {
			return routes;
		}
		if (this.coverage == Coverage.unknown()) {
			return null;
		}
		if (this.coverage.covers(topic)) {
			return wanted ? null : this.waiting.of(Kind.COVERED, this.coverage.coveredBy(topic));
		}
		String displacedBy = this.coverage.displacedBy(topic, identifiers);
		if (displacedBy == null && !this.graceOver && !this.coverage.isRemoved(topic)) {
			return null;
		}
		if (displacedBy == null && !wanted) {
			return List.of();
		}
		return this.deadLetters
				? this.waiting.of(Kind.GIVEN_UP, (displacedBy != null) ? List.of(displacedBy) : key.filters()) : null;
	}

	/**
	 * The keys of the routes that want a message, including routes that are being
	 * removed. A route that is being removed and its successor may have the same id. Only
	 * the key of the old route is returned then, since the old route reads first. The
	 * successor gets the messages that the old route leaves unread.
	 */
	private List<QueueKey> wanting(MqttDelivery message, int[] identifiers) {
		Map<String, QueueKey> byId = new LinkedHashMap<>();
		for (RouteDispatch route : this.table.wanting(message, identifiers)) {
			RouteFeed feed = this.feeds.get(route);
			if (feed != null) {
				byId.merge(feed.key.route(), feed.key, (other, own) -> feed.isLeaving() ? own : other);
			}
		}
		return List.copyOf(byId.values());
	}

	@Override
	public void dropped(MqttDelivery message) {
		this.orphans.accept(message);
	}

	/**
	 * What is known about the routes that are missing.
	 *
	 * @param awaited whether the route with a given id may still be registered at run
	 * time
	 * @param provided the routes that the application's route providers may still
	 * register
	 * @param givenUp the ids of the routes whose stranded records are becoming dead
	 * letters
	 * @param moves the running orders to move a stranded backlog to another route
	 */
	record Expectations(Predicate<String> awaited, AwaitedRoutes provided, Set<String> givenUp,
			List<BacklogOrder> moves) {

		/**
		 * The id of the route to which an operator is moving this route's backlog, or
		 * {@code null}.
		 */
		@Nullable String targetOf(String route) {
			for (BacklogOrder move : this.moves) {
				if (move.route().equals(route)) {
					return move.target();
				}
			}
			return null;
		}

	}

	/** The backlog under one queue key, and the routes that may take it over. */
	private final class TakeoverPlan {

		private final QueueKey key;

		/**
		 * The keys of the routes that may get these records. Their readers have to wait
		 * until the records are reassigned.
		 */
		private final Set<QueueKey> takers = new HashSet<>();

		private final Map<QueueKey, QueueKey> targets = new HashMap<>();

		/**
		 * Finds the heirs. It is {@code null} if nothing is to be decided, as for the
		 * backlog of a running route.
		 */
		private final @Nullable BacklogSuccession succession;

		private final boolean mayInfer;

		/**
		 * Whether the decision waits for a route that may still be registered: the owner,
		 * or a route that shared its topics.
		 */
		private final boolean awaitsRoute;

		TakeoverPlan(QueueKey key) {
			this.key = key;
			Expectations expectations = BacklogSorter.this.expectations;
			List<Route> claimants = BacklogSorter.this.routes.knownAs(key.route());
			boolean givenUp = expectations.givenUp.contains(key.route());
			for (Route route : claimants) {
				if (!givenUp && route.id().equals(key.route()) && route.key().continues(key)) {
					this.takers.add(route.key());
				}
			}
			if (givenUp || !this.takers.isEmpty()) {
				this.succession = null;
				this.mayInfer = false;
				this.awaitsRoute = false;
				return;
			}
			// If an operator moves this backlog, treat the target route as if it named
			// the owner in "formerly". This applies only to this backlog.
			String target = expectations.targetOf(key.route());
			Routes routes = (target != null) ? BacklogSorter.this.routes.withFormerId(target, key.route())
					: BacklogSorter.this.routes;
			this.succession = new BacklogSuccession(key, BacklogSorter.this.history, BacklogSorter.this.periods,
					routes);
			this.succession.candidates().forEach((route) -> this.takers.add(route.key()));
			boolean ownerMayReturn = expectations.provided.includes(key.route())
					|| (!key.isDeclared() && claimants.isEmpty() && expectations.awaited.test(key.route()));
			this.mayInfer = target == null && !ownerMayReturn && !this.takers.isEmpty()
					&& this.succession.absentRuntimePeers().noneMatch(expectations.awaited);
			this.awaitsRoute = ownerMayReturn || (target == null && !this.mayInfer && !this.takers.isEmpty());
		}

		/** Whether any route could take records of this backlog now. */
		boolean isReady() {
			return this.succession != null && this.succession.candidates()
				.stream()
				.anyMatch((route) -> this.mayInfer || route.claims(this.key));
		}

		@Nullable List<QueueKey> sort(String topic, List<QueueKey> waiting) {
			List<Route> heirs = (this.succession != null) ? this.succession.heirs(topic, waiting, this.mayInfer)
					: List.of();
			return heirs.isEmpty() ? null : heirs.stream().map(this::target).toList();
		}

		private QueueKey target(Route heir) {
			announce(this.key, heir);
			return this.targets.computeIfAbsent(heir.key(),
					(route) -> BacklogSorter.this.history.takeOver(this.key, route, heir.formerly()));
		}

	}

}
