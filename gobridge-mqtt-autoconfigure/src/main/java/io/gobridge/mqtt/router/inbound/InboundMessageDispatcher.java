package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.dispatch.BatchTiming;
import io.gobridge.mqtt.router.dispatch.Naming;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.failure.FailureLog;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSnapshot;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands each delivery to the lanes of its routes, either directly or through the inbox. A
 * delivery without a route waits for the grace window, or longer if a wanted filter
 * matches it. A route that is registered later gets the waiting deliveries in order,
 * before newer deliveries. A route counts as awaited while the application's route
 * providers may still register it.
 * <p>
 * If several subscriptions match a message, a packet may lack some of their Subscription
 * Identifiers. Either the broker sends a copy for each subscription, or it omits
 * identifiers from its only copy. {@link NamingEvidence} finds out which of the two this
 * broker does. Until then, a message with missing identifiers stays unacknowledged.
 * <p>
 * A look-up in the immutable {@link RouteTable} needs no lock. One lock guards the
 * routes, the waiting deliveries and the grace window.
 */
final class InboundMessageDispatcher {

	private static final Logger logger = LoggerFactory.getLogger(InboundMessageDispatcher.class);

	private final Mutex lock = new Mutex();

	private final String session;

	private final RouterStatistics statistics;

	private final ReplyIntake replies;

	private final SessionLoop loop;

	private final RouteSet routes;

	private final BatchTiming batches;

	private final GraceWindow grace;

	private final UnmatchedDeliveries unmatched;

	private final NamingEvidence evidence;

	private final MissedRetained retained;

	private final MessageCopies copies = new MessageCopies();

	/** The messages that arrive while the inbox is being reopened. */
	private final PendingBuffer postponed;

	private volatile boolean suspended;

	/**
	 * The routes that were last passed to {@link #routes(Collection, SubscriptionPlan)}.
	 * The next field has their subscriptions.
	 */
	private Set<RouteRegistration> wanted = Set.of();

	private SubscriptionPlan plan = SubscriptionPlan.of(List.of());

	private volatile @Nullable AcknowledgmentTracker connection;

	private volatile Coverage coverage = Coverage.unknown();

	private volatile RouteTable table = RouteTable.empty();

	private volatile boolean quiesced;

	/**
	 * Whether a check is scheduled for the messages that {@link NamingEvidence} keeps
	 * unacknowledged.
	 */
	private boolean looking;

	private boolean warned;

	InboundMessageDispatcher(RouterContext context, RouteSet routes, BatchTiming batches,
			@Nullable DeadLetterWriter deadLetters, FailureLog log) {
		this.session = context.settings().session();
		this.statistics = context.statistics();
		this.replies = context.ports().replies();
		this.loop = context.loop();
		this.routes = routes;
		this.batches = batches;
		this.postponed = new PendingBuffer(context.settings().memory().newAccount());
		this.grace = new GraceWindow(context.settings().unmatchedGrace(), context.clock(), this.loop);
		this.unmatched = new UnmatchedDeliveries(context, this.grace,
				(deadLetters != null)
						? new DisplacedDeadLetters(this.session, deadLetters, context.clock(), this::givenUp) : null,
				log);
		this.evidence = new NamingEvidence(context.settings(), context.clock(), this::connection);
		this.retained = new MissedRetained(context.settings(), routes::earlierRoutes);
	}

	void start(@Nullable InboxRouting inbox) {
		this.lock.run(() -> {
			this.routes.start(inbox);
			this.unmatched.waitIn(inbox);
			this.grace.reset();
			this.evidence.reset();
			this.looking = false;
			this.table = RouteTable.empty();
			this.quiesced = false;
			this.suspended = false;
			this.connection = null;
		});
	}

	/**
	 * Makes new messages wait in memory, unacknowledged, until {@link #continueWith} is
	 * called.
	 */
	void suspend() {
		this.suspended = true;
	}

	boolean isSuspended() {
		return this.suspended;
	}

	/**
	 * Restarts the routes on a reopened inbox, and routes the messages that have waited
	 * since {@link #suspend}.
	 */
	void continueWith(InboxRouting inbox) {
		this.lock.run(() -> {
			inbox.awaited().update(this.plan.awaited(), this.routes.registrations());
			this.routes.restart(inbox);
			this.unmatched.waitIn(inbox);
			swap(this.routes.table(this.table, this.plan));
			sortInbox();
			releasePostponed();
			this.suspended = false;
			routes(this.wanted, this.plan);
		});
	}

	/**
	 * Routes the postponed messages. After {@link #quiesce}, they are refused instead.
	 */
	void releasePostponed() {
		this.lock.run(() -> this.postponed.takeIf((entry) -> true)
			.forEach((entry) -> route(entry.delivery, entry.receipt, entry.identifiers)));
	}

	/** The current connection, if there is one. */
	@Nullable AcknowledgmentTracker connection() {
		return this.connection;
	}

	/**
	 * Changes the routes. A new route gets the deliveries that have waited for it before
	 * any new arrival.
	 * @param routes all routes of the session
	 * @param plan the subscriptions of these routes
	 */
	void routes(Collection<RouteRegistration> routes, SubscriptionPlan plan) {
		this.lock.run(() -> {
			this.wanted = new LinkedHashSet<>(routes);
			this.plan = plan;
			this.retained.planned(routes, plan, this.connection != null);
			// While the dispatcher is suspended, a removed route is kept, since it must
			// still get the postponed messages.
			Set<RouteRegistration> next = new LinkedHashSet<>(this.suspended ? this.routes.registrations() : List.of());
			next.removeAll(RouteVersions.successors(next, routes).keySet());
			RouteVersions.returned(next, routes).forEach(next::remove);
			next.addAll(routes);
			InboxRouting inbox = this.routes.inbox();
			if (inbox != null) {
				inbox.awaited().update(plan.awaited(), next);
			}
			this.unmatched.planned(this.routes.registrations(), plan);
			boolean removed = this.routes.update(next);
			next.forEach((route) -> route.backlogIs(() -> this.lock.get(() -> this.routes.hasBacklog(route))));
			swap(this.routes.table(this.table, plan));
			if (removed && this.connection != null) {
				// Restarts the grace window, since another route may be about to replace
				// the removed route.
				this.grace.restart(this::graceTick);
			}
			sortInbox();
		});
	}

	SubscriptionPlan plan() {
		return this.lock.get(() -> this.plan);
	}

	void pause(RouteRegistration route) {
		this.lock.run(() -> {
			if (this.routes.pause(route)) {
				swap(this.routes.table(this.table));
			}
		});
	}

	/** Resumes a paused route, which gets its waiting messages before newer messages. */
	void resume(RouteRegistration route) {
		this.lock.run(() -> {
			RouteDispatch resumed = this.routes.unpause(route);
			if (resumed != null) {
				swap(this.routes.table(this.table));
				// The order is: messages already in the lanes, messages that waited, new
				// arrivals.
				this.routes.resume(resumed);
			}
		});
	}

	/**
	 * Whether a route was removed from the routing table and has no message left to
	 * handle.
	 */
	boolean isDrained(RouteRegistration route) {
		return this.lock.get(() -> !this.suspended && this.routes.isDrained(route));
	}

	/** All routes, including removed routes that are still finishing their messages. */
	List<RouteDispatch> running() {
		return this.lock.get(this.routes::all);
	}

	/**
	 * Returns the delivery under its original topic if the broker has rewritten the
	 * topic, and otherwise unchanged.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	MqttDelivery restoreTopic(MqttDelivery delivery, boolean rewriting) {
		String topic = this.coverage.restoredTopic(delivery.topic(), rewriting);
		return (topic != null) ? new RestoredTopicDelivery(topic, delivery) : delivery;
	}

	/**
	 * Tells {@link BatchTiming} that one more QoS 1 or 2 delivery counts against the
	 * Receive Maximum. Once the Receive Maximum is used up, the broker sends no further
	 * messages, so a batch cannot grow.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void accepted() {
		this.batches.accepted();
	}

	private void givenUp(PendingBuffer.Entry entry) {
		this.lock.run(() -> this.unmatched.givenUp(entry));
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void graceTick() {
		this.lock.run(() -> {
			if (this.grace.isOver(this::graceTick) && !this.quiesced) {
				this.unmatched.graceOver();
				sortInbox();
			}
		});
	}

	void coverage(Coverage coverage) {
		this.coverage = coverage;
		this.lock.run(() -> {
			this.copies.coverageChanged(coverage);
			if (this.table.awaited().any()) {
				// Routes the waiting messages again, since they may have waited because
				// of a filter that is gone now.
				swap(this.table);
			}
			this.unmatched.coverage(coverage);
			sortInbox();
		});
	}

	/**
	 * Makes the inbox look again for routes for the stored messages that no route reads.
	 * Called under the lock, so that the inbox misses no message that has found no route
	 * so far.
	 */
	private void sortInbox() {
		InboxRouting inbox = this.routes.inbox();
		if (inbox != null && this.table != RouteTable.empty()) {
			inbox.sort(this.table, this.coverage, this.grace.hasEnded(),
					(orphan) -> this.lock.run(() -> this.unmatched.droppedFromInbox(orphan)));
		}
	}

	/**
	 * Runs a query, under the lock, on the deliveries that wait because their route is
	 * missing or paused.
	 */
	<T> T unmatched(Function<UnmatchedDeliveries, T> query) {
		return this.lock.get(() -> query.apply(this.unmatched));
	}

	/** Whether QoS 1 or QoS 2 deliveries wait for a route past the grace window. */
	boolean hasBacklog() {
		InboxRouting inbox = this.routes.inbox();
		return this.unmatched.backlog() > 0 || (inbox != null && inbox.hasWaiting());
	}

	RouterSnapshot snapshot() {
		AcknowledgmentTracker connection = this.connection;
		RouterSnapshot idle = this.lock
			.get(() -> new RouterSnapshot(this.unmatched.size() + this.unmatched.sizeInInbox(), this.grace.remaining(),
					0, null, 0.0));
		return (connection != null) ? connection.snapshot(idle) : idle;
	}

	/** Stops handing new messages to routes. */
	void quiesce() {
		this.quiesced = true;
	}

	boolean isQuiesced() {
		return this.quiesced;
	}

	RouteTable table() {
		return this.table;
	}

	/**
	 * Hands the waiting messages to their routes, and only then installs the new table.
	 * In this order, no new arrival can overtake them.
	 */
	private void swap(RouteTable next) {
		handOver(next, this.unmatched.anyMatch((entry) -> next.isAnyPaused(takers(next, entry, false))));
		this.table = next;
	}

	/**
	 * Hands the waiting messages to the routes that want them.
	 * @param toPaused whether paused routes get their messages too. That is needed when a
	 * message goes to both a running and a paused route. Otherwise that message would
	 * overtake the older messages that wait for the paused route
	 */
	private void handOver(RouteTable to, boolean toPaused) {
		for (PendingBuffer.Entry entry : this.unmatched.takeIf((entry) -> !takers(to, entry, toPaused).isEmpty())) {
			place(to, entry, takers(to, entry, toPaused), 0);
		}
	}

	private List<RouteDispatch> takers(RouteTable to, PendingBuffer.Entry entry, boolean toPaused) {
		List<RouteDispatch> wanting = entry.unserved(wanting(to, entry));
		return toPaused ? wanting : to.running(wanting);
	}

	/**
	 * The routes that get a message now. The list is empty if a QoS 1 or 2 message
	 * matches a subscription whose route a provider may yet register, and no inbox can
	 * keep the message for that route. Otherwise the running routes would acknowledge the
	 * message, and the route that is registered later would miss it.
	 */
	private List<RouteDispatch> wanting(RouteTable by, PendingBuffer.Entry entry) {
		boolean waits = by.awaited().any() && entry.receipt != null && inboxFor(entry) == null
				&& !this.coverage.coveredBy(entry.topic()).stream().allMatch(by::knows);
		if (waits) {
			return List.of();
		}
		List<RouteDispatch> routes = by.wanting(entry.delivery, entry.identifiers);
		if (routes.isEmpty() && entry.identifiers.length == 0 && !this.coverage.covers(entry.topic())) {
			// If a matching filter was removed a moment ago, the message goes to the
			// routes that had that filter. Older removals are ignored, since the message
			// may then be meant for a future route on this topic.
			return by.reading(entry.topic(), this.coverage.removedOn(entry.topic()));
		}
		return routes;
	}

	/**
	 * Whether a message matches no wanted filter, but does match a filter that an edit
	 * has removed from one of these routes. Such a message cannot wait here for a paused
	 * route, and has to wait in that route's lanes.
	 */
	private boolean isOfDroppedFilter(String topic, List<RouteDispatch> routes) {
		return !this.coverage.covers(topic) && routes.stream()
			.flatMap((route) -> route.route().registration().droppedFilters().stream())
			.anyMatch((filter) -> filter.matches(topic));
	}

	/** The inbox, if the message can wait there for its route; otherwise {@code null}. */
	private @Nullable InboxRouting inboxFor(PendingBuffer.Entry entry) {
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null && inbox.holds(entry.delivery.qos())) ? inbox : null;
	}

	/**
	 * Finds the routes that have no copy of the packet's message yet, and records that
	 * they get this copy.
	 */
	private Recipients recipients(PendingBuffer.Entry packet) {
		boolean oneCopy = this.evidence.naming() == Naming.PARTIAL;
		InboxRouting inbox = inboxFor(packet);
		return Recipients.of(packet,
				this.copies.arrived(packet.delivery, packet.identifiers,
						oneCopy ? List.of() : this.coverage.overlappingOn(packet.topic())),
				wanting(this.table, packet), (inbox != null) ? inbox.awaited().matching(packet.topic()) : List.of());
	}

	/**
	 * Whether a look-up in the table is not enough to find a packet's routes, because a
	 * provider may yet register routes, or because overlapping subscriptions may bring
	 * several copies of the message.
	 */
	private boolean needsRecipients(RouteTable table, String topic) {
		List<TopicFilter> overlapping = this.coverage.overlappingOn(topic);
		return table.awaited().any()
				|| (!overlapping.isEmpty() && (this.copies.isExpecting() || table.mayRepeat(overlapping)));
	}

	/**
	 * Notes that the broker has added or removed a subscription. See
	 * {@link MessageCopies#subscriptionChanged}.
	 */
	void subscriptionChanged(TopicFilter filter, boolean subscribed) {
		this.lock.run(() -> this.copies.subscriptionChanged(filter, subscribed));
	}

	/** Hands a delivery to its routes, or lets it wait for one. */
	void dispatch(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		if (!this.suspended || !postpone(new PendingBuffer.Entry(delivery, receipt, identifiers))) {
			route(delivery, receipt, identifiers);
		}
	}

	private boolean postpone(PendingBuffer.Entry entry) {
		return this.lock.get(() -> {
			boolean waits = this.suspended && !this.quiesced;
			if (waits && !this.postponed.add(entry)) {
				this.statistics.shed(RouterStatistics.Shed.INBOX_QUEUE_FULL);
			}
			return waits;
		});
	}

	private void route(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		boolean taken = this.replies.take(delivery);
		if (this.quiesced && !taken) {
			storeOrRefuse(delivery, identifiers);
			return;
		}
		RouteTable table = this.table;
		List<RouteDispatch> routes = this.quiesced ? List.of() : table.certainTakers(delivery, identifiers);
		if (routes.isEmpty() && taken) {
			Receipt.settle(receipt);
		}
		else if (routes.isEmpty() || table.isAnyPaused(routes) || needsRecipients(table, delivery.topic())) {
			decide(delivery, receipt, identifiers);
		}
		else {
			offer(delivery, receipt, identifiers, routes, 0);
		}
	}

	/**
	 * Refuses a message that arrives while the connection or the session ends. The broker
	 * does not redeliver a QoS 0 message, so such a message is stored instead, for each
	 * matching route that keeps QoS 0 messages in the inbox.
	 */
	void storeOrRefuse(MqttDelivery delivery, int[] identifiers) {
		InboxRouting inbox = this.routes.inbox();
		if (delivery.qos() > 0 || inbox == null || !this.lock.get(() -> storesForAll(inbox, delivery, identifiers))) {
			refuse(delivery.qos());
		}
	}

	private boolean storesForAll(InboxRouting inbox, MqttDelivery delivery, int[] identifiers) {
		Recipients to = recipients(new PendingBuffer.Entry(delivery, null, identifiers));
		if (to.waits()) {
			return !this.replies.isReply(delivery) && this.unmatched.holdWantedInInbox(to.packet());
		}
		storeForAwaited(to);
		List<RouteDispatch> routes = withoutAskers(delivery, to.routes());
		List<RouteDispatch> stored = routes.stream().filter(inbox::storesQos0).toList();
		return inbox.offer(stored, delivery, null, identifiers) == 0 && stored.size() == routes.size();
	}

	/**
	 * Counts a message that is not taken: as dropped at QoS 0, and otherwise as left to
	 * the broker.
	 */
	void refuse(int qos) {
		if (qos == 0) {
			this.statistics.shed(RouterStatistics.Shed.CLOSING);
		}
		else {
			this.statistics.add(Event.STALE_PURGED);
		}
	}

	private void decide(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		// Locks without a lambda, which would allocate an object for each message.
		this.lock.lock();
		try {
			// Uses the current table, since a route may have been registered since the
			// look-up without the lock.
			if (this.table.isDoubtful(delivery.topic(), identifiers)
					&& this.evidence.isProofOfAll(this.table, delivery, identifiers)) {
				everyFilterIsNamed();
			}
			Recipients to = recipients(new PendingBuffer.Entry(delivery, receipt, identifiers));
			// If all routes of a message are paused, the message waits in memory. A
			// message that goes through the inbox need not wait in memory, since the
			// inbox keeps the backlog of paused routes.
			boolean paused = !to.routes().isEmpty() && to.awaited().isEmpty() && inboxOf(to.routes(), receipt) == null
					&& this.table.running(to.routes()).isEmpty() && !isOfDroppedFilter(delivery.topic(), to.routes());
			if (to.waits() || paused) {
				this.unmatched.take(to.packet(), paused);
				return;
			}
			if (this.table.isAnyPaused(to.routes())) {
				handOver(this.table, true);
			}
			place(this.table, to.packet(), to.routes(), to.awaited().size());
			storeForAwaited(to);
		}
		finally {
			this.lock.unlock();
		}
	}

	private void storeForAwaited(Recipients to) {
		if (!to.awaited().isEmpty()) {
			PendingBuffer.Entry packet = to.packet();
			Objects.requireNonNull(this.routes.inbox())
				.storeForAwaited(to.awaited(), packet.delivery, packet.receipt, packet.identifiers);
		}
	}

	private void place(RouteTable by, PendingBuffer.Entry packet, List<RouteDispatch> routes, int awaited) {
		MqttDelivery delivery = packet.delivery;
		Receipt receipt = packet.receipt;
		int[] identifiers = packet.identifiers;
		// Only a message's first copy waits to see whether other matching subscriptions
		// send a copy. If a later copy waited too, it might wait for copies that have
		// already arrived.
		List<WantedSubscription> missed = packet.served.isEmpty() ? this.evidence.missed(by, delivery, identifiers)
				: List.of();
		CompletableFuture<Boolean> earlier = packet.earlierCopies;
		offer(delivery, receipt, identifiers, routes,
				awaited + (missed.isEmpty() ? 0 : 1) + ((earlier != null) ? 1 : 0));
		if (earlier != null && receipt != null) {
			receipt.follow(earlier);
		}
		if (!missed.isEmpty()) {
			this.evidence.hold(delivery, receipt, identifiers, routes, missed);
			if (this.evidence.isFull()) {
				look();
			}
			lookLater();
		}
		else if (by.isDoubtful(delivery.topic(), identifiers)) {
			this.evidence.spread(delivery, identifiers);
		}
	}

	private void lookLater() {
		if (!this.looking && this.evidence.isWaiting()) {
			this.looking = true;
			this.loop.schedule(this::lookAgain, NamingEvidence.PATIENCE);
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void lookAgain() {
		this.lock.run(() -> {
			this.looking = false;
			if (!this.quiesced) {
				look();
				lookLater();
			}
		});
	}

	private void look() {
		AcknowledgmentTracker connection = this.connection;
		if (this.evidence.isProofOfGap(connection != null && !connection.isFull())) {
			filtersAreLeftOut();
		}
	}

	private void everyFilterIsNamed() {
		if (this.evidence.naming() == Naming.PARTIAL) {
			logger.info("Session '{}': the broker names every filter of a message again, so each copy goes to the "
					+ "routes that it names", this.session);
		}
		this.evidence.decide(Naming.COMPLETE).forEach(NamingEvidence.Held::release);
		this.table = this.table.withNaming(Naming.COMPLETE);
	}

	private void filtersAreLeftOut() {
		RouteTable next = this.table.withNaming(Naming.PARTIAL);
		List<NamingEvidence.Held> held = this.evidence.decide(Naming.PARTIAL);
		if (!this.warned) {
			this.warned = true;
			NamingEvidence.Held first = held.get(0);
			logger.warn(
					"Session '{}': the broker sends one copy of a message that several filters match, "
							+ "and leaves some of them out: one on {} did not name {}. From now on such messages "
							+ "go to every route whose filter matches the topic. If the broker can be set to "
							+ "name all filters, or to send a copy for each, do so",
					this.session, TopicNames.printable(first.delivery.topic()),
					first.missed.stream().map((missed) -> "'" + missed.filter() + "'").toList());
		}
		// The messages that NamingEvidence has kept are delivered first, then the
		// messages that waited for a route, and then new arrivals.
		held.forEach((message) -> deliverLate(next, message));
		swap(next);
	}

	private void deliverLate(RouteTable next, NamingEvidence.Held message) {
		if (message.isLeft()) {
			return;
		}
		List<RouteDispatch> routes = new ArrayList<>(
				withoutAskers(message.delivery, next.wanting(message.delivery, message.identifiers)));
		routes.removeAll(message.given);
		Receipt receipt = message.unsettled();
		if (receipt != null) {
			receipt.expectMore(routes.size());
		}
		int gone = deliver(routes, message.delivery, receipt, message.identifiers);
		for (int i = 0; receipt != null && i < gone; i++) {
			receipt.settledByRoute();
		}
		message.release();
	}

	private List<RouteDispatch> withoutAskers(MqttDelivery delivery, List<RouteDispatch> routes) {
		return this.replies.isReply(delivery)
				? routes.stream().filter((route) -> !this.replies.isWithheld(delivery, route.route().id())).toList()
				: routes;
	}

	private void offer(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers,
			List<RouteDispatch> matching, int others) {
		List<RouteDispatch> routes = withoutAskers(delivery, matching);
		if (routes.isEmpty() && others == 0) {
			Receipt.settle(receipt);
			return;
		}
		if (receipt != null) {
			receipt.expect(routes.size() + others);
		}
		int gone = deliver(routes, delivery, receipt, identifiers);
		if (gone > 0) {
			refused(delivery, receipt, identifiers, gone, routes.size());
		}
	}

	/**
	 * Offers a delivery to routes, and returns how many have refused it because they were
	 * stopped.
	 */
	private int deliver(List<RouteDispatch> routes, MqttDelivery delivery, @Nullable Receipt receipt,
			int[] identifiers) {
		InboxRouting inbox = inboxOf(routes, receipt);
		return (inbox != null) ? inbox.offer(routes, delivery, receipt, identifiers)
				: RouteDispatch.offer(routes, delivery, receipt);
	}

	/**
	 * The inbox, or {@code null} if there is none or the delivery bypasses it for all of
	 * these routes.
	 */
	private @Nullable InboxRouting inboxOf(List<RouteDispatch> routes, @Nullable Receipt receipt) {
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null && (receipt != null || inbox.storesQos0(routes))) ? inbox : null;
	}

	/**
	 * Handles a delivery that some routes have refused, because they were removed or
	 * stopped since the look-up. If other routes have accepted it, the refusing routes
	 * count as having settled it. Otherwise it is routed again, or left to the broker.
	 */
	private void refused(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, int gone, int all) {
		if (gone < all) {
			for (int i = 0; receipt != null && i < gone; i++) {
				receipt.settledByRoute();
			}
		}
		else if (this.quiesced || this.lock.isHeldByCurrentThread()) {
			// Routing the message again would not help. Either the session stops, or
			// these routes were chosen under the lock, from the current table.
			refuse(delivery.qos());
			if (receipt != null) {
				receipt.leave();
			}
		}
		else {
			decide(delivery, receipt, identifiers);
		}
	}

	void connected(AcknowledgmentTracker connection) {
		this.lock.run(() -> {
			this.connection = connection;
			this.copies.clear();
			this.evidence.connected(connection.epoch().connAck().sessionPresent());
			this.retained.connected(connection.epoch().connAck().protocol());
			this.table = this.table.withNaming(this.evidence.naming());
			boolean ended = this.grace.hasEnded();
			this.grace.restart(this::graceTick);
			if (ended) {
				sortInbox();
			}
		});
	}

	void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		this.lock.run(() -> {
			this.evidence.answered(subscription, asAsked, before);
			if (asAsked) {
				this.retained.subscribed(subscription, before);
			}
		});
	}

	/**
	 * Leaves to the broker the messages that {@link NamingEvidence} keeps unacknowledged.
	 * Called when the connection stops accepting deliveries.
	 */
	void leaveDoubtful() {
		this.lock.run(this.evidence::leave);
	}

	/**
	 * Called when a connection has ended. Removes its deliveries that have not reached a
	 * handler, and leaves them to the broker.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void retired(AcknowledgmentTracker connection) {
		this.lock.run(() -> {
			if (this.connection == connection) {
				// Drops the reference now, so that the tracker's deliveries can be
				// garbage collected. The next connection may be a long time away.
				this.connection = null;
			}
			this.unmatched.purge();
			this.postponed.takeIf(PendingBuffer.Entry::isStale)
				.forEach((entry) -> Objects.requireNonNull(entry.receipt).purge());
			this.evidence.purge();
			this.routes.all().forEach(RouteDispatch::purge);
		});
	}

}
