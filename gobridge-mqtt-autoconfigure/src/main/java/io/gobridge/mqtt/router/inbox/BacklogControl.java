package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOperator;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogOrder.Action;
import io.gobridge.mqtt.inbox.queue.BacklogScanner;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.inbox.queue.DiscardTokens;
import io.gobridge.mqtt.inbox.queue.OperatedRoutes;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.inbox.queue.ReplayOperator;
import io.gobridge.mqtt.inbox.queue.ReplayPlan;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.traffic.ArrivalOutcome;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator's actions on the backlogs in a session's open inbox. A {@link BacklogOrder}
 * discards a backlog, moves it, or turns it into dead letters, and each order is logged.
 * Safe for any thread, and nothing blocks.
 */
public final class BacklogControl {

	private static final Logger logger = LoggerFactory.getLogger(BacklogControl.class);

	private static final Duration FAILOVER_MARGIN = Duration.ofSeconds(10);

	private final RouterContext context;

	private final Inbox inbox;

	private final BacklogOperator operator;

	private final Collection<RouteFeed> feeds;

	private final Runnable sortAgain;

	private final LongAdder discarded;

	private final DiscardTokens tokens = new DiscardTokens();

	private final AtomicReference<@Nullable Instant> notedFailover = new AtomicReference<>();

	BacklogControl(RouterContext context, Inbox inbox, Collection<RouteFeed> feeds, Runnable sortAgain,
			LongAdder discarded) {
		this.context = context;
		this.inbox = inbox;
		this.operator = inbox.operator();
		this.feeds = feeds;
		this.sortAgain = sortAgain;
		this.discarded = discarded;
		for (BacklogOrder order : orders()) {
			if (order.outcome() == null) {
				logger.warn("Session '{}': continuing with {}, which an operator has asked for at {}", session(),
						describe(order), order.startedAt());
			}
		}
		this.operator.attach(new Feeds());
	}

	private String session() {
		return this.context.settings().session();
	}

	/** Lists and counts the backlogs. */
	public BacklogScanner scanner() {
		return this.inbox.scanner();
	}

	/** Issues and checks the tokens with which an operator confirms a discard. */
	public DiscardTokens tokens() {
		return this.tokens;
	}

	/** The running and the recently ended orders, oldest first. */
	public List<BacklogOrder> orders() {
		return this.operator.orders();
	}

	/**
	 * When the running handler calls of a route began, by the sequence number of their
	 * message.
	 */
	public Map<Long, Instant> running(String route) {
		Map<Long, Instant> running = new HashMap<>();
		feedsOf(route).forEach((feed) -> running.putAll(feed.runningSince()));
		return running;
	}

	private List<RouteFeed> feedsOf(String route) {
		return this.feeds.stream().filter((feed) -> feed.key.route().equals(route)).toList();
	}

	/**
	 * For each stranded backlog whose route id the predicate accepts, the sorted ids of
	 * the routes to which it could be moved. These are the routes whose filters overlap
	 * the backlog's filters.
	 */
	public Map<String, List<String>> candidates(Predicate<String> stranded) {
		Map<String, Set<TopicFilter>> backlogs = new HashMap<>();
		for (QueueBacklog backlog : this.inbox.backlogs()) {
			QueueKey key = backlog.key();
			if (!backlog.read() && key.kind() == QueueKey.Kind.ROUTE && stranded.test(key.route())) {
				backlogs.computeIfAbsent(key.route(), (absent) -> new HashSet<>())
					.addAll(RoutePeers.parse(key.filters()));
			}
		}
		if (backlogs.isEmpty()) {
			return Map.of();
		}
		List<Subscription> subscriptions = this.feeds.stream()
			.filter((feed) -> !feed.isLeaving())
			.flatMap((feed) -> feed.dispatch.route()
				.registration()
				.routedFilters()
				.stream()
				.map((filter) -> new Subscription(feed.key.route(), filter)))
			.toList();
		Map<String, List<String>> candidates = new HashMap<>();
		backlogs.forEach((route, filters) -> candidates.put(route, matching(route, filters, subscriptions)));
		return candidates;
	}

	private static List<String> matching(String route, Set<TopicFilter> filters, List<Subscription> subscriptions) {
		Set<String> ids = new TreeSet<>();
		for (TopicFilter filter : filters) {
			for (Subscription subscription : subscriptions) {
				if (filter.intersects(subscription.filter)) {
					ids.add(subscription.route);
				}
			}
		}
		ids.remove(route);
		return List.copyOf(ids);
	}

	/**
	 * Orders that the messages selected by an earlier count are discarded.
	 * @throws IllegalStateException if another order for the route has not ended
	 */
	public BacklogOrder discard(BacklogCount count) {
		return submit(Action.DISCARD, count.selection(), null, count.messages());
	}

	/**
	 * Prepares one {@link #count} or {@link #replay} of kept messages.
	 * @throws IllegalStateException if no messages are kept, or the route is not running
	 */
	public ReplayPlan plan(BacklogSelection selection) {
		if (this.context.settings().inbox().retention() == null) {
			throw new IllegalStateException("The inbox keeps no handled messages. Set " + this.context.keys().common()
					+ "inbox.retention, so that later messages can be replayed");
		}
		RouteFeed feed = feedsOf(selection.route()).stream()
			.filter((any) -> !any.isLeaving())
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("The route does not exist, so it cannot get a replay"));
		noteFailovers();
		RouteRegistration route = feed.dispatch.route().registration();
		Set<String> ids = new HashSet<>(route.formerly());
		ids.add(route.id());
		Stream<RouteRegistration> keepingFlag = this.feeds.stream()
			.map((any) -> any.dispatch.route().registration())
			.filter((any) -> any.definition().retainAsPublished());
		return this.inbox.replays()
			.plan(selection, new ReplayPlan.Target(feed.key, ids, topicsOf(Stream.of(route)), topicsOf(keepingFlag)));
	}

	/** Tells replays of the messages that the inbox's database has lost. */
	void noteFailovers() {
		ReplayNotes notes = this.inbox.replayNotes();
		Instant last = (notes != null) ? this.context.statistics().lastFailoverLoss() : null;
		if (notes != null && last != null && !last.equals(this.notedFailover.getAndSet(last))) {
			// The time is that of a renewal of the lease, which messages have followed.
			notes.lostUntil(last.plus(FAILOVER_MARGIN));
		}
	}

	private static Predicate<String> topicsOf(Stream<RouteRegistration> routes) {
		TopicTrie.Builder<Boolean> builder = TopicTrie.builder();
		routes.forEach((route) -> route.routedFilters().forEach((filter) -> builder.add(filter, true)));
		TopicTrie<Boolean> filters = builder.build();
		return (topic) -> !filters.match(topic).isEmpty();
	}

	/** See {@link ReplayOperator#count}. */
	public CompletableFuture<BacklogCount> count(ReplayPlan plan) {
		return this.inbox.replays().count(plan);
	}

	/** See {@link ReplayOperator#start}. */
	public CompletableFuture<BacklogOrder> replay(ReplayPlan plan) {
		CompletableFuture<BacklogOrder> started = this.inbox.replays().start(plan);
		started.thenAccept(this::announce);
		return started;
	}

	/** See {@link ReplayOperator#stop}. */
	public CompletableFuture<BacklogOrder> stopReplay(String route) {
		return this.inbox.replays().stop(route);
	}

	private void announce(BacklogOrder order) {
		logger.warn("Session '{}': an operator has asked for {}", session(), describe(order));
	}

	/**
	 * Orders that a stranded backlog goes to another route.
	 * @throws IllegalStateException if another order for the route has not ended
	 */
	public BacklogOrder move(String route, String target) {
		return submit(Action.MOVE, BacklogSelection.of(route, null, null), target, this.operator.stranded(route));
	}

	/**
	 * Orders that a stranded backlog becomes dead letters. If such an order is already
	 * running for the route, that order is returned.
	 */
	BacklogOrder deadLetter(String route) {
		return this.operator.running(Action.DEAD_LETTER)
			.stream()
			.filter((order) -> order.route().equals(route))
			.findFirst()
			.orElseGet(() -> submit(Action.DEAD_LETTER, BacklogSelection.of(route, null, null), null,
					this.operator.stranded(route)));
	}

	private BacklogOrder submit(Action action, BacklogSelection selection, @Nullable String target, long total) {
		BacklogOrder order = new BacklogOrder(action, selection, target, total, this.context.clock().now());
		order.stored().thenRun(() -> {
			announce(order);
			if (action == Action.MOVE) {
				this.context.loop().execute(this.sortAgain);
			}
		});
		this.operator.submit(order);
		return order;
	}

	private static String describe(BacklogOrder order) {
		String messages = order.total() + " messages of route '" + order.route() + "'";
		TopicFilter filter = order.selection().topicFilter();
		Instant olderThan = order.selection().olderThan();
		Instant from = order.selection().from();
		return switch (order.action()) {
			case DISCARD,
					REPLAY ->
				((order.action() == Action.DISCARD) ? "discarding " : "replaying ") + messages
						+ ((filter != null) ? " on " + LogText.escaped(filter.value()) : "")
						+ ((from != null) ? " since " + from : "")
						+ ((olderThan != null) ? " from before " + olderThan : "");
			case MOVE -> "moving " + messages + " to route '" + order.target() + "'";
			case DEAD_LETTER -> "turning " + messages + " into dead letters";
		};
	}

	private void report(BacklogOrder order, BacklogOrder.Outcome outcome) {
		String done = switch (order.action()) {
			case DISCARD -> "were discarded";
			case MOVE -> "were moved to route '" + order.target() + "'";
			case DEAD_LETTER -> "have become dead letters";
			case REPLAY -> "were replayed";
		};
		if (outcome.message() == null) {
			logger.info("Session '{}': {} messages for route '{}' {}", session(), order.done(), order.route(), done);
		}
		else {
			logger.warn("Session '{}': {} of {} messages for route '{}' {}. {}. docs/backlogs.md#progress", session(),
					order.done(), order.total(), order.route(), done, outcome.message());
		}
	}

	private record Subscription(String route, TopicFilter filter) {

	}

	private final class Feeds implements OperatedRoutes {

		/**
		 * For each route with a running discard, the sequence numbers of the messages
		 * that were not discarded because a handler had them.
		 */
		private final Map<String, Set<Long>> spared = new ConcurrentHashMap<>();

		@Override
		public Instant now() {
			return BacklogControl.this.context.clock().now();
		}

		@Override
		public Set<Long> withdraw(String route, LongPredicate chosen) {
			Set<Long> kept = withdraw(route, chosen, ArrivalOutcome.DISCARDED);
			this.spared.computeIfAbsent(route, (absent) -> ConcurrentHashMap.newKeySet()).addAll(kept);
			return kept;
		}

		@Override
		public Set<Long> takeBack(String route, LongPredicate chosen) {
			return withdraw(route, chosen, ArrivalOutcome.PENDING);
		}

		private Set<Long> withdraw(String route, LongPredicate chosen, ArrivalOutcome outcome) {
			Set<Long> kept = new HashSet<>();
			feedsOf(route).forEach((feed) -> kept.addAll(feed.withdraw(chosen, outcome).kept()));
			return kept;
		}

		@Override
		public boolean finishesRedrives(String route) {
			return feedsOf(route).stream()
				.anyMatch((feed) -> feed.dispatch.route().isPaused() && feed.dispatch.hasBegunRedelivery());
		}

		@Override
		public void discarded(long messages) {
			BacklogControl.this.discarded.add(messages);
		}

		@Override
		public void ended(BacklogOrder order) {
			BacklogOrder.Outcome outcome = Objects.requireNonNull(order.outcome());
			report(order, outcome);
			if (order.action() == Action.DISCARD) {
				Set<Long> kept = Objects.requireNonNullElse(this.spared.remove(order.route()), Set.of());
				feedsOf(order.route()).forEach((feed) -> feed.dispatch.traffic()
					.withdrawn(
							(sequence, topic, receivedAt) -> !kept.contains(sequence)
									&& order.selection().includes(sequence, topic, receivedAt),
							ArrivalOutcome.DISCARDED));
			}
			if (order.action() == Action.MOVE) {
				BacklogControl.this.context.loop().execute(BacklogControl.this.sortAgain);
			}
		}

	}

}
