package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.CauseChain;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.dispatch.OpenRedeliveries;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.settlement.Settlement.Participant;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.UnsettledDelivery;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * Watches what the routes have to do, and whether they make progress. Checks now and then
 * while there is a connection or an inbox; messages that pass record nothing for it.
 */
public final class HandlerWatch {

	private final RouterSettings settings;

	private final Supplier<List<RouteDispatch>> routes;

	private final Supplier<@Nullable AcknowledgmentTracker> connection;

	private final Supplier<@Nullable InboxRouting> inbox;

	private final OpenRedeliveries redeliveries;

	/** A skip makes a dead letter. */
	private final boolean canSkip;

	/** The message that is reported for each stuck route. */
	private final Map<String, Stuck> reported = new ConcurrentHashMap<>();

	private final RouterStatistics statistics;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final Degradations degradations;

	private final BrokerQueueCheck brokerQueue;

	/**
	 * Whether the next look is due; touched by the session's thread, like everything
	 * below.
	 */
	private boolean looking;

	/** When handlers were first seen with the delivery that they are working on. */
	private Map<Object, Work> begun = Map.of();

	/** The connection whose window is full, and since when with the same count. */
	private @Nullable AcknowledgmentTracker full;

	private long fullSince;

	private long written;

	/** The connection on which something was left to the broker, and since when. */
	private @Nullable AcknowledgmentTracker leaving;

	private long leftSince;

	HandlerWatch(RouterContext context, Supplier<List<RouteDispatch>> routes,
			Supplier<@Nullable AcknowledgmentTracker> connection, Supplier<@Nullable InboxRouting> inbox,
			OpenRedeliveries redeliveries) {
		this.redeliveries = redeliveries;
		this.canSkip = context.ports().deadLetters() != null;
		this.inbox = inbox;
		this.settings = context.settings();
		this.routes = routes;
		this.connection = connection;
		this.statistics = context.statistics();
		this.loop = context.loop();
		this.clock = context.clock();
		this.degradations = context.ports().degradations();
		this.brokerQueue = new BrokerQueueCheck(context, routes, this::oldest, this::oldestWaits);
	}

	/** Warns of messages that queue. */
	public BrokerQueueCheck brokerQueue() {
		return this.brokerQueue;
	}

	/**
	 * What a skip request has to name to end a problem.
	 * @return the id of a message of the route that is its subject, or {@code null}
	 */
	public @Nullable String skippable(Problem problem) {
		Stuck message = reported(problem);
		return (message != null) ? message.skippable() : null;
	}

	/**
	 * Where the handler of a problem is now. It is only shown, and decides nothing.
	 * @return the frames that a skip would keep; empty unless a stuck handler is on a
	 * thread
	 */
	public List<String> stack(Problem problem) {
		Stuck message = reported(problem);
		RoutedDelivery delivery = (message != null) ? message.delivery() : null;
		return (delivery != null) ? CauseChain.frames(delivery.stack()) : List.of();
	}

	private @Nullable Stuck reported(Problem problem) {
		return (problem.kind() == ProblemKind.STUCK_HANDLER) ? this.reported.get(problem.subject()) : null;
	}

	/** The session starts, and has no thread yet. */
	void reset() {
		this.looking = false;
		this.begun = Map.of();
	}

	/** There is a connection, or an inbox. */
	void begin() {
		AcknowledgmentTracker epoch = this.connection.get();
		if (epoch != null) {
			this.brokerQueue.begin(epoch);
		}
		keepLooking();
	}

	void keepLooking() {
		this.loop.execute(() -> {
			if (!this.looking) {
				this.looking = true;
				next();
			}
		});
	}

	private void next() {
		this.loop.schedule(this::look, this.settings.stuckAfter().dividedBy(4));
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void look() {
		// Whatever fails here, the next connection starts over.
		this.looking = false;
		AcknowledgmentTracker epoch = this.connection.get();
		this.routes.get().forEach((dispatch) -> dispatch.route().tendLanes());
		reportStuck(epoch);
		windowFull(epoch);
		recoveryPending(epoch);
		if (epoch != null || this.inbox.get() != null || !this.reported.isEmpty()
				|| !this.redeliveries.all().isEmpty()) {
			this.looking = true;
			next();
		}
	}

	private void reportStuck(@Nullable AcknowledgmentTracker epoch) {
		Map<String, Stuck> stuck = stuck(epoch);
		this.degradations.endAllExcept(ProblemKind.STUCK_HANDLER, stuck.keySet());
		this.reported.keySet().retainAll(stuck.keySet());
		stuck.forEach(this::stuck);
	}

	/** A route has lost a redrive or a stored retry. */
	void abandoned() {
		this.loop.execute(() -> reportStuck(this.connection.get()));
	}

	/** A route has lost a delivery, which may have been the one that it was stuck on. */
	void withdrawn(RoutedDelivery delivery) {
		AbandonableCall call = delivery.call();
		if (call == null) {
			return;
		}
		Lane lane = lane(delivery);
		boolean endsBatch = call.isAbandoned() && (delivery.route().definition().batch() != null
				|| delivery.route().definition().transactionSize() > 0);
		this.loop.execute(() -> {
			if (endsBatch) {
				// The other messages of its batch begin anew.
				this.begun = new WeakHashMap<>(this.begun);
				this.begun.keySet().removeIf((begun) -> begun instanceof RoutedDelivery other && lane(other) == lane);
			}
			reportStuck(this.connection.get());
		});
	}

	private static Lane lane(RoutedDelivery delivery) {
		return delivery.route().lane(delivery.delivery().topic());
	}

	/** The delivery of each route that a handler has been working on for too long. */
	private Map<String, Stuck> stuck(@Nullable AcknowledgmentTracker epoch) {
		InboxRouting inbox = this.inbox.get();
		if (inbox != null && inbox.isStalled()) {
			// The lanes wait for the journal, and the disk is reported itself.
			this.begun = Map.of();
			return Map.of();
		}
		long now = this.clock.nanoTime();
		// Weak, so that a finished delivery and its payload do not stay until the next
		// look.
		Map<Object, Work> next = new WeakHashMap<>();
		Map<String, Stuck> stuck = new HashMap<>();
		BiPredicate<Object, Integer> overdue = (delivery, probe) -> {
			Work known = this.begun.get(delivery);
			Work work = (known != null && known.probe() == probe) ? known : new Work(probe, now);
			next.put(delivery, work);
			return now - work.since() >= this.settings.stuckAfter().toNanos();
		};
		Consumer<Participant> visitor = (delivery) -> {
			if (delivery instanceof RoutedDelivery routed && (routed.isWithdrawn() || routed.isRedriven()
					|| (routed.lane().awaitsTurn() && !routed.isRunning()))) {
				return;
			}
			int probe = (delivery instanceof RoutedDelivery routed) ? routed.runningProbe() : 0;
			if (probe == 0 && delivery instanceof RoutedDelivery routed && routed.route().waitsOutOutage()) {
				return;
			}
			if (overdue.test(delivery, probe)) {
				if (delivery instanceof RoutedDelivery routed) {
					routed.rollBackEarlierCalls();
				}
				stuck.merge(delivery.routeId(), describe(delivery), HandlerWatch::likelierCause);
			}
		};
		for (RouteDispatch dispatch : this.routes.get()) {
			for (LaneTask task : dispatch.route().running()) {
				if (task instanceof Participant delivery) {
					visitor.accept(delivery);
				}
			}
		}
		Consumer<Participant> ifBegun = (delivery) -> {
			if (delivery.attempts() > 0 && !waitsForStore(delivery)) {
				visitor.accept(delivery);
			}
		};
		forEachUnsettled(epoch, ifBegun);
		if (inbox != null) {
			inbox.claimed().forEach(ifBegun);
		}
		for (RedriveSource redelivery : this.redeliveries.all()) {
			if (redelivery.isWithHandler() && !redelivery.routed().route().waitsOutOutage()
					&& overdue.test(redelivery, 0)) {
				stuck.merge(redelivery.routed().routeId(), describe(redelivery), HandlerWatch::likelierCause);
			}
		}
		this.begun = next;
		return stuck;
	}

	/** The rest of a batch waits while one of its messages is called alone. */
	private static Stuck likelierCause(Stuck first, Stuck other) {
		if (first.inHandler() != other.inHandler()) {
			return first.inHandler() ? first : other;
		}
		return (!first.hasStack() && other.hasStack()) ? other : first;
	}

	private Stuck describe(Participant delivery) {
		String id = skippableId(delivery);
		return new Stuck(delivery.delivery().topic(), (id != null) ? " (id " + id + ")" : "", this.canSkip ? id : null,
				delivery instanceof RoutedDelivery routed && (routed.runningSince() != null || routed.isInSharedCall()),
				delivery instanceof RoutedDelivery routed && hasTransactionSize(routed.route()),
				(delivery instanceof RoutedDelivery routed) ? routed : null);
	}

	private static Stuck describe(RedriveSource redelivery) {
		return new Stuck(redelivery.routed().delivery().topic(),
				(redelivery.isStoredRetry() ? " (stored retry " : " (redrive of dead letter ") + redelivery.id() + ")",
				redelivery.routed().isSettled() ? null : redelivery.id(), true,
				hasTransactionSize(redelivery.routed().route()), redelivery.routed());
	}

	private static boolean hasTransactionSize(Route route) {
		return route.definition().transactionSize() > 0;
	}

	/** Whether its handler is done, and a store that is reported itself holds it up. */
	private boolean waitsForStore(Participant delivery) {
		if (!(delivery instanceof RoutedDelivery routed) || !routed.isSettled()) {
			return false;
		}
		InboxRouting inbox = this.inbox.get();
		return (inbox != null && inbox.isBlocked()) || !this.degradations.subjects(ProblemKind.DEAD_LETTERS).isEmpty();
	}

	private boolean waitsOutOutage(String route) {
		return this.routes.get()
			.stream()
			.map(RouteDispatch::route)
			.anyMatch((other) -> other.waitsOutOutage() && other.id().equals(route));
	}

	private void stuck(String route, Stuck message) {
		String prefix = this.degradations.keys().common();
		String id = message.skippable();
		this.reported.put(route, message);
		String skip = (id != null) ? " To continue and keep the message as a dead letter, skip it in the console, "
				+ "or POST {\"message\": \"" + id + "\"} to " + this.settings.session() + "/routes/" + route
				+ "/skip of the mqtt endpoint." : "";
		String likelyCause = message.transacted()
				? ". With transactionSize it runs in a transaction, whose locks its work in REQUIRES_NEW or on another "
						+ "connection must not wait for. A call to a database that is away needs a socket timeout"
				: ". If that is a service that is down, restore the service. Give each call a timeout, such as "
						+ "socketTimeout in a JDBC URL. With manual acknowledgement, the handler may have forgotten "
						+ "to acknowledge";
		likelyCause += ". If the log says that a statement still runs, end the block in the database instead";
		this.degradations.begin(ProblemKind.STUCK_HANDLER, route,
				"route '" + route + "' has not settled a message on " + TopicNames.printable(message.topic())
						+ message.name() + " that its handler began more than " + seconds(this.settings.stuckAfter())
						+ " ago",
				"The stack in the console or the mqtt endpoint shows what a running handler waits for" + likelyCause
						+ ". Raise " + prefix + "route.stuck-after if handlers may take that long." + skip);
	}

	private static @Nullable String skippableId(Participant delivery) {
		Settlement settlement = (delivery instanceof RoutedDelivery routed) ? routed.settlement() : null;
		return (settlement != null && !delivery.isSettled()) ? settlement.id() : null;
	}

	private void windowFull(@Nullable AcknowledgmentTracker epoch) {
		long written = this.statistics.resultCount(SettlementResult.WRITTEN);
		if (epoch == null || this.degradations.hasCauseOf(ProblemKind.WINDOW_FULL)
				|| !(epoch.isFull() || waitsWithoutHandler(oldest()))) {
			this.full = null;
		}
		else if (epoch != this.full || written != this.written) {
			this.full = epoch;
			this.fullSince = this.clock.nanoTime();
			this.written = written;
		}
		UnsettledDelivery oldest = (this.full != null) ? oldest() : null;
		if (epoch == null || oldest == null
				|| this.clock.nanoTime() - this.fullSince < this.settings.stuckAfter().toNanos()) {
			this.degradations.end(ProblemKind.WINDOW_FULL, "");
			return;
		}
		this.degradations.begin(ProblemKind.WINDOW_FULL, "",
				(epoch.isFull()
						? "the broker sends no more: " + epoch.receiveMaximum()
								+ " messages are unacknowledged, which is the Receive Maximum"
						: "unacknowledged messages hold up the session: the window is " + epoch.windowUse())
						+ ", and none was acknowledged for " + seconds(this.settings.stuckAfter()),
				"The oldest came on "
						+ TopicNames.printable(oldest.topic()) + " and waits for " + (oldest.routes().isEmpty()
								? "a route, or for its dead letter to be written" : "the routes " + oldest.routes())
						+ ".");
	}

	/**
	 * How much of the window is used, in words.
	 * @return {@code null} without a connection
	 */
	public @Nullable String windowUse() {
		AcknowledgmentTracker epoch = this.connection.get();
		return (epoch != null) ? epoch.windowUse() : null;
	}

	/**
	 * Whether the oldest message waits for something that is never reported as a stuck
	 * handler. The broker's window or the memory limit may be reached long before the
	 * Receive Maximum.
	 */
	private boolean waitsWithoutHandler(@Nullable UnsettledDelivery oldest) {
		return oldest != null && (oldest.routes().isEmpty() || this.routes.get()
			.stream()
			.map(RouteDispatch::route)
			.anyMatch((route) -> route.isPaused() && oldest.routes().contains(route.id())));
	}

	/** Whether the oldest message waits without a handler, or for an outage to end. */
	private boolean oldestWaits() {
		UnsettledDelivery oldest = oldest();
		return oldest != null
				&& (waitsWithoutHandler(oldest) || oldest.routes().stream().anyMatch(this::waitsOutOutage));
	}

	/** What is left to the broker is redelivered only on a new connection. */
	private void recoveryPending(@Nullable AcknowledgmentTracker epoch) {
		if (epoch == null || !epoch.hasLeftAny()) {
			this.leaving = null;
		}
		else if (epoch != this.leaving) {
			this.leaving = epoch;
			this.leftSince = this.clock.nanoTime();
		}
		Duration limit = this.settings.stuckAfter().plus(AcknowledgmentTracker.REDELIVERY_SPACING);
		if (this.leaving == null || this.clock.nanoTime() - this.leftSince < limit.toNanos()) {
			this.degradations.end(ProblemKind.RECOVERY_PENDING, "");
			return;
		}
		this.degradations.begin(ProblemKind.RECOVERY_PENDING, "",
				"messages that were left to the broker have waited for a new connection for more than "
						+ seconds(limit),
				"Ask for one with MqttSession.reconnect(). A handler that does not end may hold it up.");
	}

	/**
	 * The unacknowledged message that has waited longest.
	 * @return the message, or {@code null} if there is none
	 */
	public @Nullable UnsettledDelivery oldest() {
		AcknowledgmentTracker epoch = this.connection.get();
		return (epoch != null) ? oldest(unsettled(epoch)) : null;
	}

	/** The same in words. */
	@Nullable String waitsFor() {
		UnsettledDelivery oldest = oldest();
		return (oldest != null)
				? "the message on " + TopicNames.printable(oldest.topic()) + " in the routes " + oldest.routes() : null;
	}

	private static @Nullable UnsettledDelivery oldest(List<UnsettledDelivery> unsettled) {
		return unsettled.stream().min(Comparator.comparing(UnsettledDelivery::since)).orElse(null);
	}

	private static List<UnsettledDelivery> unsettled(AcknowledgmentTracker epoch) {
		List<UnsettledDelivery> unsettled = new ArrayList<>();
		epoch.forEachUnreleased((receipt) -> {
			MqttDelivery delivery = receipt.delivery();
			if (delivery != null) {
				List<String> routes = new ArrayList<>();
				receipt.forEachUnsettled((routed) -> routes.add(routed.routeId()));
				unsettled.add(new UnsettledDelivery(delivery.topic(), routes, delivery.receivedAt()));
			}
		});
		return unsettled;
	}

	private static void forEachUnsettled(@Nullable AcknowledgmentTracker epoch, Consumer<Participant> visitor) {
		if (epoch != null) {
			epoch.forEachUnreleased((receipt) -> receipt.forEachUnsettled(visitor));
		}
	}

	private static String seconds(Duration duration) {
		return duration.toSeconds() + " s";
	}

	/**
	 * What each route has to do now. The cost grows with the number of routes and
	 * unacknowledged messages.
	 * @return the activity of each route, by route id
	 */
	public Map<String, RouteActivity> activities() {
		Map<String, RouteActivity> activities = new HashMap<>();
		for (RouteDispatch dispatch : this.routes.get()) {
			activities.merge(dispatch.route().id(), new RouteActivity(dispatch.queued(), dispatch.active(), null,
					dispatch.failures().waits().heldKeyCount()), RouteActivity::and);
		}
		forEachUnsettled(this.connection.get(), (delivery) -> activities.merge(delivery.routeId(),
				new RouteActivity(0, 0, delivery.delivery().receivedAt()), RouteActivity::and));
		InboxRouting inbox = this.inbox.get();
		if (inbox != null) {
			inbox.snapshot()
				.routes()
				.forEach((id, backlog) -> activities.computeIfPresent(id,
						(same, activity) -> activity.and(new RouteActivity(0, 0, backlog.oldest()))));
		}
		return activities;
	}

	/**
	 * The failure handling of each route, which knows its held keys.
	 * @return by route id; of a route that still drains under the same id, the new one
	 */
	public Map<String, KeyWaits> failures() {
		Map<String, KeyWaits> failures = new HashMap<>();
		this.routes.get().forEach((dispatch) -> failures.put(dispatch.route().id(), dispatch.failures().waits()));
		return failures;
	}

	/** Each probe is timed by itself, since it may wait for a pool's timeout. */
	private record Work(int probe, long since) {
	}

	/**
	 * A message that a handler has had for too long.
	 *
	 * @param name follows its topic in the report
	 * @param skippable the id that a skip request takes, if there is one
	 * @param transacted whether its route has a transaction size
	 */
	private record Stuck(String topic, String name, @Nullable String skippable, boolean inHandler, boolean transacted,
			@Nullable RoutedDelivery delivery) {

		boolean hasStack() {
			return this.delivery != null && this.delivery.hasStack();
		}

	}

}
