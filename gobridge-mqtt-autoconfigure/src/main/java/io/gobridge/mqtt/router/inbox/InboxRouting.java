package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.FailoverBuffer;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RecordSorter;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.dispatch.BatchTiming;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.failure.StoreWriteQueue;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.WaitingTopic;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Connects the routes of a session to its inbox, from a start to the next stop. Each
 * route reads its backlog through a {@link RouteFeed}. {@link #sort} reassigns the stored
 * messages that no route reads. It uses the {@link RouteHistory}, which records when each
 * route ran. Routes that are registered at run time, for example by a route provider, get
 * the grace window to appear and claim their backlogs.
 * <p>
 * Changes are made under the lock of the {@code InboundMessageDispatcher}. This object's
 * monitor, taken inside that lock, guards the inputs of a sort and the changes of the
 * phase.
 * <p>
 * An inbox that was switched off is still opened if it has a backlog. Each route then
 * uses the inbox until it has caught up, so that its messages stay in order and the
 * broker drops none.
 */
public final class InboxRouting {

	private static final Duration STALL_CHECK = Duration.ofSeconds(1);

	private final RouterContext context;

	private final Inbox inbox;

	private final @Nullable DeadLetterWriter deadLetters;

	/**
	 * Limits the bytes of the dead letters that are being written to the inbox, since
	 * each write needs a copy of its dead letter on the heap.
	 */
	private final StoreWriteQueue letterWrites;

	private final BatchTiming batches;

	private final LogLimit limit;

	private final ClockSteps clock;

	private final boolean enabled;

	private final Map<RouteDispatch, RouteFeed> feeds = new ConcurrentHashMap<>();

	private final Set<DeadLetterFeed> deadLetterFeeds = ConcurrentHashMap.newKeySet();

	private final WaitingKeyRegistry waiting = new WaitingKeyRegistry();

	private final BacklogCheck backlogCheck;

	/**
	 * The heap budget for tracking the messages that wait on disk behind a failed
	 * message.
	 */
	private final MemoryBudget.Share holdPool;

	private final AtomicLong unstoredBytes = new AtomicLong();

	private final Qos0Intake qos0;

	private final BacklogControl control;

	private final AwaitedBacklogs awaited;

	/**
	 * The feeds whose backlog may still contain QoS 0 messages that an earlier run has
	 * stored.
	 */
	private final Set<RouteFeed> behindOnQos0 = ConcurrentHashMap.newKeySet();

	/**
	 * The routes that were unregistered before {@link #complete} was set, and so are not
	 * expected to appear.
	 */
	private final Set<String> unregistered = new HashSet<>();

	/**
	 * The ids of the routes of earlier starts, by filter. Never changed after the inbox
	 * has opened.
	 */
	private final Map<String, Set<String>> earlierRoutes = new HashMap<>();

	/**
	 * Caches the result of {@link #leaving()} until the next sort. It is {@code null}
	 * while not computed.
	 */
	private @Nullable Map<List<String>, List<QueueKey>> leaving;

	/**
	 * Whether the grace window after the opening of the inbox has passed. Until then, a
	 * missing route that is registered at run time is still expected, unless it is in
	 * {@link #unregistered}.
	 */
	private boolean complete;

	private @Nullable Supplier<RecordSorter> sorter;

	/**
	 * Whether the route history contains provided routes that no checkpoint has stored
	 * yet.
	 */
	private boolean routesUnstored;

	private volatile CompletableFuture<Void> routesStored = CompletableFuture.completedFuture(null);

	private volatile boolean graceOver;

	private volatile Phase phase = Phase.RUNNING;

	/**
	 * Opens the inbox.
	 * @param enabled whether it takes new messages, or is only drained
	 * @param discarded counts the messages that an operator discards
	 * @throws io.gobridge.mqtt.store.StoreException if the inbox is in use or cannot be
	 * read
	 */
	public InboxRouting(RouterContext context, Path directory, boolean enabled, Executor executor,
			@Nullable DeadLetterWriter deadLetters, BatchTiming batches, LogLimit limit, LongAdder discarded,
			@Nullable FailoverBuffer failover) {
		RouterSettings settings = context.settings();
		this.context = context;
		this.deadLetters = deadLetters;
		this.letterWrites = new StoreWriteQueue(settings.memory()::copyLimit);
		this.batches = batches;
		this.limit = limit;
		this.clock = new ClockSteps(context.clock());
		this.enabled = enabled;
		this.backlogCheck = new BacklogCheck(context);
		this.holdPool = settings.memory().heldKeys().newShare();
		this.inbox = Inbox.open(
				new InboxSettings(settings.session(), directory, settings.inbox().maxSize(),
						settings.memory().routeWindows(), settings.memory()::frameLimit,
						(time) -> LockSupport.parkNanos(context.clock().realTime(time).toNanos()), failover,
						context.statistics()::damaged, enabled ? settings.inbox().retention() : null, this.clock::ago),
				executor, context.loop(), context.ports().degradations(), this::changed);
		for (RouteHistory.Period period : this.inbox.history().periods()) {
			for (String filter : period.filters()) {
				this.earlierRoutes.computeIfAbsent(filter, (absent) -> new HashSet<>(2)).add(period.id());
			}
		}
		this.awaited = new AwaitedBacklogs(this.inbox.history());
		this.qos0 = new Qos0Intake(context, this.inbox);
		this.control = new BacklogControl(context, this.inbox, this.feeds.values(), this::sortAgain, discarded);
		if (deadLetters != null) {
			this.deadLetterFeeds.add(new DeadLetterFeed(context, this,
					this.waiting.of(QueueKey.Kind.DEAD_LETTER, List.of()).get(0), deadLetters, limit));
		}
		context.loop().schedule(() -> {
			expectNoMoreRoutes();
			resumeDeadLetters();
		}, settings.unmatchedGrace());
	}

	private synchronized void expectNoMoreRoutes() {
		this.complete = true;
		this.unregistered.clear();
		sortAgain();
	}

	private void changed() {
		if (isOpen()) {
			List<QueueBacklog> backlogs = this.inbox.backlogs();
			this.backlogCheck.update(backlogs, this.graceOver, this.inbox::awaitsRoute);
			RoutePeers.prune(this.inbox.history(), backlogs);
			this.control.noteFailovers();
		}
	}

	/** Called for each connection, before its first message. */
	public void connected(boolean sessionPresent) {
		ReplayNotes notes = this.inbox.replayNotes();
		if (notes != null && !sessionPresent && this.context.settings().durable()) {
			notes.sessionIsNew();
		}
	}

	Inbox inbox() {
		return this.inbox;
	}

	/**
	 * The feeds of a route id. There are two if the route was registered again while its
	 * old registration still finishes.
	 */
	List<RouteFeed> feedsOf(String route) {
		return this.feeds.values().stream().filter((feed) -> feed.key.route().equals(route)).toList();
	}

	/** Whether the backlog of a missing route is becoming dead letters. */
	boolean isGivingUp(String route) {
		return this.deadLetterFeeds.stream().anyMatch((feed) -> feed.route().equals(route));
	}

	boolean isOpen() {
		return this.phase != Phase.CLOSED;
	}

	boolean isStopping() {
		return this.phase != Phase.RUNNING;
	}

	/**
	 * Whether the inbox is switched on. Otherwise a route uses it only until its backlog
	 * is empty.
	 */
	public boolean isEnabled() {
		return this.enabled;
	}

	/** Whether a message with this QoS is stored in the inbox if it has no route yet. */
	public boolean holds(int qos) {
		return this.enabled && qos >= this.context.settings().inbox().minQos();
	}

	/** Whether one of these routes gets its QoS 0 messages through the inbox. */
	public boolean storesQos0(List<RouteDispatch> routes) {
		for (int i = 0; i < routes.size(); i++) {
			if (storesQos0(routes.get(i))) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Whether a route gets its QoS 0 messages through the inbox. If the session has
	 * stopped storing QoS 0 since an earlier run, a route still uses the inbox until its
	 * backlog is empty. New messages thus cannot overtake stored messages.
	 */
	public boolean storesQos0(RouteDispatch route) {
		Integer own = route.route().registration().inboxMinQos();
		if (own != null) {
			return this.enabled && own == 0;
		}
		if (holds(0)) {
			return true;
		}
		RouteFeed feed = this.behindOnQos0.isEmpty() ? null : this.feeds.get(route);
		if (feed == null || !this.behindOnQos0.contains(feed)) {
			return false;
		}
		if (feed.isEmpty()) {
			this.behindOnQos0.remove(feed);
			return false;
		}
		return true;
	}

	/**
	 * Creates the feed of a new route, which begins to read after the next {@link #sort}.
	 */
	public void add(RouteDispatch route) {
		RouteRegistration registration = route.route().registration();
		List<String> filters = registration.definition().filters().stream().map(TopicFilter::value).toList();
		// The new route replaces the routes with the same filters that are being removed.
		// End those routes in the history first, since a route does not inherit the
		// backlog of a route that ran at the same time. Until the change is complete, a
		// message may be stored for both the old and the new route. Such a message is
		// still read only once.
		leaving().getOrDefault(filters, List.of()).forEach(this.inbox.history()::end);
		List<String> formerly = registration.formerly();
		QueueKey key = this.inbox.history()
			.begin(registration.id(), filters, registration.isDeclared(), (older) -> hasPeerAmong(older, formerly));
		RouteFeed feed = new RouteFeed(this.context, this.inbox, route, key, this.limit, this.clock, this::isOpen,
				this.holdPool);
		if (this.inbox.beganWithQos0()) {
			this.behindOnQos0.add(feed);
		}
		this.feeds.put(route, feed);
		this.routesUnstored |= registration.isProvided();
		if (isStopping()) {
			feed.stop();
		}
	}

	/** The ids of the routes that had a filter before the inbox was opened. */
	public Set<String> earlierRoutes(String filter) {
		return this.earlierRoutes.getOrDefault(filter, Set.of());
	}

	/**
	 * The keys of the routes that are being removed, by their filters. The result is
	 * computed once for each change of the routes. It cannot miss a route, since a route
	 * is marked for removal before its successor is added.
	 */
	private Map<List<String>, List<QueueKey>> leaving() {
		Map<List<String>, List<QueueKey>> known = this.leaving;
		if (known == null) {
			known = this.feeds.values()
				.stream()
				.filter(RouteFeed::isLeaving)
				.map((feed) -> feed.key)
				.collect(Collectors.groupingBy(QueueKey::filters));
			this.leaving = known;
		}
		return known;
	}

	/**
	 * Whether a route with one of these ids ran at the same time as the backlog's route,
	 * on the same topics. If so, a renamed route may have handled part of its backlog
	 * under a former id.
	 */
	private boolean hasPeerAmong(QueueKey backlog, List<String> ids) {
		if (ids.isEmpty()) {
			return false;
		}
		Set<String> involved = new HashSet<>(ids);
		involved.add(backlog.route());
		involved.addAll(backlog.earlierOwners());
		return !new RoutePeers(backlog, new PeriodIndex(this.inbox.history().periodsOf(involved))).onAnyTopic()
			.isEmpty();
	}

	/**
	 * Called when a route is paused, to flush the journal of settled messages. Normally
	 * the next handler call flushes the journal, but a paused route makes no further
	 * call.
	 */
	public void pause() {
		this.inbox.flushJournalSoon();
	}

	/** Continues feeding a route that was resumed. */
	public void resume(RouteDispatch route) {
		feed(route).pump();
	}

	/**
	 * Begins to end the feed of a removed or edited route. If the route is paused, the
	 * caller must not resume it first, or the route would get more of its backlog.
	 */
	public void finish(RouteDispatch route) {
		if (route.route().isReplaced()) {
			feed(route).yieldToNextVersion();
		}
		else {
			feed(route).finish();
		}
		this.inbox.history().end(feed(route).key);
		synchronized (this) {
			if (!this.complete) {
				this.unregistered.add(route.route().id());
			}
		}
	}

	/** Whether the open inbox may have a message for a route. */
	public boolean hasBacklog(RouteDispatch route) {
		return isOpen() && !feed(route).isEmpty();
	}

	/**
	 * Whether a removed route gets no more messages, and has none that are still being
	 * settled.
	 */
	public boolean isFinished(RouteDispatch route) {
		return feed(route).isFinished(this.inbox.isBlocked());
	}

	/**
	 * Closes the feed of a removed route that has finished. Its unread messages stay in
	 * the inbox.
	 */
	public void remove(RouteDispatch route) {
		feed(route).close();
		this.behindOnQos0.remove(feed(route));
		this.feeds.remove(route);
	}

	private RouteFeed feed(RouteDispatch route) {
		return Objects.requireNonNull(this.feeds.get(route));
	}

	/**
	 * Reassigns the messages that no route reads, after the routes, the known filters or
	 * the grace window have changed.
	 * @param orphans gets the messages that are dropped, on the thread of the inbox
	 */
	public synchronized void sort(RouteTable table, Coverage coverage, boolean graceOver,
			Consumer<MqttDelivery> orphans) {
		this.graceOver = graceOver;
		this.leaving = null;
		// The checkpoint that was written when the inbox opened lists all earlier routes
		// as ended. If a provider may still supply some of those routes, the first sort
		// stores the history again, with those routes as running. Otherwise the next
		// process would not keep messages for them.
		this.routesUnstored |= this.sorter == null && table.awaited().any();
		Map<RouteDispatch, RouteFeed> feeds = new HashMap<>(this.feeds);
		feeds.values().forEach(this::recordDroppedFilters);
		this.sorter = () -> new BacklogSorter(table, feeds, coverage, graceOver, this.inbox.history(),
				expectations(table.awaited()), this.waiting, this.deadLetters != null, orphans);
		sortAgain();
		if (this.routesUnstored) {
			this.routesUnstored = false;
			// A failure is ignored here. The inbox's timer retries the write, and reports
			// a failure of its own.
			this.routesStored = this.inbox.withRecordsDurably((records) -> true).handle((done, failure) -> null);
			endIfStalled(this.routesStored);
		}
	}

	/**
	 * Completes the future early if the disk hangs. The session waits for this future
	 * before it subscribes. A hanging disk should not delay the subscriptions, since the
	 * broker can keep the messages meanwhile.
	 */
	private void endIfStalled(CompletableFuture<Void> wait) {
		if (wait.isDone() || isStalled()) {
			wait.complete(null);
		}
		else {
			this.context.loop().schedule(() -> endIfStalled(wait), STALL_CHECK);
		}
	}

	/**
	 * Completes when the provided routes are recorded in the inbox, or the write fails or
	 * hangs. The next process can keep messages only for recorded routes.
	 */
	public CompletableFuture<Void> routesStored() {
		return this.routesStored;
	}

	/**
	 * Records which filters a route no longer has, so that the next process stores no
	 * messages for them.
	 */
	private void recordDroppedFilters(RouteFeed feed) {
		List<TopicFilter> routed = feed.dispatch.route().registration().routedFilters();
		if (routed.size() < feed.key.filters().size()) {
			this.inbox.history().narrow(feed.key, routed.stream().map(TopicFilter::value).toList());
		}
	}

	private synchronized void sortAgain() {
		Supplier<RecordSorter> sorter = this.sorter;
		if (sorter != null && isOpen()) {
			this.inbox.sort(sorter.get());
		}
	}

	/**
	 * Takes a snapshot of the missing routes, so that the decisions of one sort do not
	 * change halfway.
	 */
	private BacklogSorter.Expectations expectations(AwaitedRoutes provided) {
		boolean complete = this.complete;
		Set<String> unregistered = Set.copyOf(this.unregistered);
		return new BacklogSorter.Expectations(
				(id) -> provided.includes(id) || (!complete && !unregistered.contains(id)), provided,
				Set.copyOf(this.deadLetterFeeds.stream().map(DeadLetterFeed::route).toList()),
				this.inbox.operator().running(BacklogOrder.Action.MOVE));
	}

	/**
	 * Stores a message for its routes. Once the message is synced to disk, its
	 * acknowledgement no longer waits for those routes. Routes that bypass the inbox get
	 * the message directly.
	 * @param receipt {@code null} at QoS 0
	 * @return how many of the routes did not accept the message, because they have ended
	 */
	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	public int offer(List<RouteDispatch> routes, MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		List<QueueKey> keys = List.of();
		List<LongConsumer> arrivals = new ArrayList<>(routes.size());
		int gone = 0;
		for (int i = 0; i < routes.size(); i++) {
			RouteFeed feed = currentFeed(routes.get(i));
			if (feed == null || (receipt == null && !storesQos0(routes.get(i)))
					|| (!this.enabled && feed.isBypassed(this.batches))) {
				gone += RouteDispatch.offer(List.of(routes.get(i)), delivery, receipt);
				continue;
			}
			arrivals.add(feed.dispatch.traffic().arrivedForInbox(delivery));
			if (keys.isEmpty()) {
				keys = feed.keys;
			}
			else {
				keys = (keys.size() == 1) ? new ArrayList<>(keys) : keys;
				keys.add(feed.key);
			}
		}
		if (!keys.isEmpty()) {
			append(delivery, receipt, identifiers, keys, arrivals);
		}
		return gone;
	}

	/**
	 * The feed of a route's latest version. The route may have been edited since the
	 * reader thread looked it up.
	 */
	private @Nullable RouteFeed currentFeed(RouteDispatch route) {
		RouteFeed feed = this.feeds.get(route);
		RouteDispatch next = route.successor();
		return (next != null) ? currentFeed(next) : feed;
	}

	public AwaitedBacklogs awaited() {
		return this.awaited;
	}

	/**
	 * Stores a message for routes that a provider may still supply. Once the message is
	 * synced to disk, its acknowledgement no longer waits for those routes.
	 */
	public void storeForAwaited(List<QueueKey> keys, MqttDelivery delivery, @Nullable Receipt receipt,
			int[] identifiers) {
		append(delivery, receipt, identifiers, keys, List.of());
	}

	private void append(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, List<QueueKey> keys,
			List<LongConsumer> arrivals) {
		if (receipt != null) {
			this.inbox.append(delivery, identifiers, keys, new BrokerIntake(receipt, keys.size(), arrivals,
					InboundMemory.weight(delivery), this.unstoredBytes));
		}
		else {
			this.qos0.append(delivery, identifiers, keys, arrivals);
		}
	}

	/**
	 * Stores a message that has no route yet.
	 * @param coveredBy the known filters that match it, or {@code null} if there are none
	 */
	public void hold(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers,
			@Nullable List<String> coveredBy) {
		if (receipt != null) {
			receipt.expect(1);
		}
		// If the caller passes fewer Subscription Identifiers than the delivery has,
		// remove the identifiers from the delivery too. Until the message is on disk, a
		// sort reads the identifiers from the delivery, and not from the argument.
		boolean unnamed = identifiers.length < delivery.subscriptionIdentifiers().size();
		append(unnamed ? StoredDelivery.of(delivery).withoutIdentifiers() : delivery, receipt, identifiers,
				(coveredBy != null) ? this.waiting.of(QueueKey.Kind.COVERED, coveredBy)
						: this.waiting.of(QueueKey.Kind.UNMATCHED, List.of()),
				List.of());
	}

	/**
	 * Buffers a dead letter in the inbox, from where a {@link DeadLetterFeed} writes it
	 * to the dead-letter store.
	 */
	public CompletableFuture<Void> keep(DeadLetter record, BooleanSupplier owed) {
		return this.letterWrites.submit(InboundMemory.weight(record.delivery()), owed, () -> {
			LetterIntake intake = new LetterIntake(owed, new CompletableFuture<>());
			if (!intake.isStale()) {
				this.inbox.append(DeadLetterFeed.wrap(record, this.context.clock().now()), new int[0],
						this.waiting.of(QueueKey.Kind.DEAD_LETTER, List.of()), intake);
			}
			return intake.kept();
		});
	}

	/** How many stored messages have no route yet. */
	public long waitingCount() {
		return BacklogCheck.count(this.inbox.backlogs(), QueueKey.Kind.COVERED, QueueKey.Kind.UNMATCHED);
	}

	/**
	 * The messages that match a known filter but have no route yet, grouped by the
	 * filters that match.
	 */
	public List<WaitingTopic> waiting() {
		Map<List<String>, WaitingTopic> waiting = new LinkedHashMap<>();
		for (QueueBacklog backlog : this.inbox.backlogs()) {
			List<String> filters = backlog.key().filters();
			if (backlog.key().kind() == QueueKey.Kind.COVERED) {
				waiting.merge(filters,
						new WaitingTopic(filters.isEmpty() ? "#" : filters.get(0), (int) backlog.messages(),
								backlog.oldest(), filters),
						(one, other) -> new WaitingTopic(one.topic(), one.deliveries() + other.deliveries(),
								Collections.min(List.of(one.since(), other.since())), filters));
			}
		}
		return List.copyOf(waiting.values());
	}

	/**
	 * Whether messages that match a known filter still have no route after the grace
	 * window.
	 */
	public boolean hasWaiting() {
		return this.graceOver && isOpen() && !waiting().isEmpty();
	}

	/**
	 * The earliest arrival time of the stored messages that may still reach a handler.
	 */
	public Optional<Instant> oldestArrival() {
		return QueueBacklog.oldestArrival(this.inbox.backlogs());
	}

	public BacklogControl control() {
		return this.control;
	}

	public InboxSnapshot snapshot() {
		List<QueueBacklog> backlogs = this.inbox.backlogs();
		return new InboxSnapshot(this.inbox.bytes(), this.context.settings().inbox().maxSize(),
				BacklogCheck.count(backlogs, QueueKey.Kind.COVERED, QueueKey.Kind.UNMATCHED, QueueKey.Kind.GIVEN_UP,
						QueueKey.Kind.DEAD_LETTER),
				this.backlogCheck.byRoute(backlogs), this.context.settings().inbox().retention(),
				this.inbox.oldestKept());
	}

	/**
	 * Turns the backlog of a missing route into dead letters.
	 * @return completes with their number, on the session's thread
	 * @throws IllegalStateException if that is not possible; the message says why
	 */
	public CompletableFuture<Long> deadLetter(String route) {
		RouteBacklog backlog = snapshot().routes().get(route);
		if (isStopping()) {
			throw new IllegalStateException("The session is stopped. Start it first");
		}
		if (backlog == null || !backlog.missing()) {
			throw new IllegalStateException((backlog == null) ? "The inbox has no backlog for this route"
					: "The backlog is being read. Only that of a route that does not exist becomes dead letters");
		}
		if (this.deadLetters == null) {
			throw new IllegalStateException(
					"There is no store for dead letters. Set " + this.context.keys().common() + "dead-letter.store");
		}
		BacklogOrder order = this.control.deadLetter(route);
		DeadLetterFeed feed = new DeadLetterFeed(this.context, this, QueueKey.givingUp(route), this.deadLetters,
				this.limit);
		this.deadLetterFeeds.add(feed);
		sortAgain();
		return feed.done().whenComplete((count, failure) -> {
			// If a stop has caused the failure, the order stays open, so that the next
			// start continues it.
			if (failure == null || !isStopping()) {
				this.inbox.operator()
					.end(order, failure == null, (failure != null)
							? Futures.unwrap(failure).getMessage() + ". The rest stays in the inbox; ask again" : null);
			}
			feed.close();
			this.deadLetterFeeds.remove(feed);
			sortAgain();
		});
	}

	/**
	 * Resumes an operator's unfinished orders to turn backlogs into dead letters. Runs
	 * only after the grace window, since a missing route may be back by then.
	 */
	private void resumeDeadLetters() {
		for (BacklogOrder order : this.inbox.operator().running(BacklogOrder.Action.DEAD_LETTER)) {
			String route = order.route();
			if (isStopping() || isGivingUp(route)) {
				continue;
			}
			try {
				deadLetter(route);
			}
			catch (IllegalStateException ex) {
				boolean empty = !snapshot().routes().containsKey(route);
				this.inbox.operator().end(order, empty, empty ? null : ex.getMessage());
			}
		}
	}

	/** The deliveries whose handler call has begun, and that are not settled yet. */
	public List<Settlement.Participant> claimed() {
		return this.feeds.values().stream().flatMap((feed) -> feed.claimed().stream()).toList();
	}

	/**
	 * Lets no further handler call begin. If a handler has caused the stop, as with
	 * {@code System.exit}, the journal records its call as if the process had crashed in
	 * it.
	 */
	public void quiesce() {
		for (Settlement.Participant participant : claimed()) {
			if (participant instanceof RoutedDelivery delivery && delivery.isExiting()
					&& delivery.settlement() instanceof InboxReceipt receipt) {
				this.inbox.journal().exits(receipt.entry);
			}
		}
		stopAt(Phase.STOPPING);
	}

	private void stopAt(Phase next) {
		synchronized (this) {
			if (isOpen()) {
				this.phase = next;
			}
		}
		this.feeds.values().forEach(RouteFeed::stop);
		this.inbox.flushJournalSoon();
	}

	/**
	 * Whether the inbox cannot store messages now, so that waiting for a write is futile.
	 */
	public boolean isBlocked() {
		return this.inbox.isBlocked();
	}

	/**
	 * Whether the inbox's disk hangs, or the lease of an inbox in a database has lapsed.
	 * No handler call can begin then, since each call is first recorded in the inbox's
	 * journal.
	 */
	public boolean isStalled() {
		return this.inbox.isStalled();
	}

	/**
	 * The heap bytes of the QoS 1 and QoS 2 messages that are not stored yet. While the
	 * disk hangs, these include the messages of connections that have ended.
	 */
	public long unstoredBytes() {
		return this.unstoredBytes.get();
	}

	/** Whether no message is waiting to be written to disk before its acknowledgement. */
	public boolean isStored() {
		return this.inbox.isIdle();
	}

	/**
	 * Whether all begun deliveries are settled and the dead-letter feeds are idle. A
	 * handler that has caused the stop, as with {@code System.exit}, is ignored, since it
	 * waits for the stop to end.
	 */
	public boolean isSettled() {
		ReplayNotes notes = this.inbox.replayNotes();
		return claimed().stream()
			.allMatch((participant) -> participant instanceof RoutedDelivery delivery && delivery.lane().isExiting())
				&& this.deadLetterFeeds.stream().allMatch(DeadLetterFeed::isIdle)
				&& (notes == null || notes.isIdle() || isStalled());
	}

	/** Stores the progress and closes the files. May be called again. */
	public CompletableFuture<Void> close() {
		stopAt(Phase.CLOSED);
		this.holdPool.close();
		this.deadLetterFeeds
			.forEach((feed) -> feed.done().completeExceptionally(new IllegalStateException("The session was stopped")));
		return this.inbox.close().thenRun(() -> {
			this.backlogCheck.update(List.of(), false, (key) -> false);
			this.qos0.close();
		});
	}

	private enum Phase {

		RUNNING, STOPPING, CLOSED

	}

}
