package io.gobridge.mqtt.router.inbound;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.FailoverBuffer;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.router.dispatch.BatchTiming;
import io.gobridge.mqtt.router.dispatch.BrokerWindow;
import io.gobridge.mqtt.router.dispatch.OpenRedeliveries;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.failure.FailureLog;
import io.gobridge.mqtt.router.failure.PoisonMessages;
import io.gobridge.mqtt.router.failure.RouteSuccessor;
import io.gobridge.mqtt.router.failure.StoredRetries;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.MessageSkipper;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.router.settlement.Qos2Exchanges;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterSnapshot;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.UnsettledDelivery;
import io.gobridge.mqtt.router.support.WaitingTopic;
import io.gobridge.mqtt.router.traffic.Traffic;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ContinuedIntake;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the inbound side of a session, and starts and stops it. Lives as long as the
 * session object; each connection gets its own {@link InboundPacketHandler}.
 */
public final class Router implements InboundFlow, ContinuedIntake {

	/** How many waiting topics are reported as problems. */
	private static final int NAMED_TOPICS = 5;

	private final RouterContext context;

	private final Qos2Exchanges exchanges = new Qos2Exchanges();

	private final @Nullable DeadLetterWriter deadLetters;

	private final @Nullable StoredRetries retries;

	private final Traffic traffic;

	private final RouteSet routes;

	private final InboundMessageDispatcher dispatcher;

	private final Surplus surplus;

	private final SkippedMessages skipped;

	private final PoisonMessages poisons;

	private final HandlerWatch watch;

	private final RouteLagCheck lag;

	private final ScaleInDrain scaleIn;

	private final OpenRedeliveries redeliveries = new OpenRedeliveries();

	private final MessageSkipper skipper;

	private final BiFunction<Path, Executor, InboxRouting> inboxes;

	private final LongAdder discarded = new LongAdder();

	private final Losses losses;

	private final boolean countsBrokerDrops;

	/** Only a leader has one. */
	private volatile @Nullable FailoverBuffer failover;

	/** How far the stop has come, which a recovery repeats for its new routes. */
	private volatile Stop stop = Stop.NONE;

	/** Of the newest connection, if the session keeps receiving. */
	private volatile @Nullable IntakeGate gate;

	private volatile boolean intakeClosed;

	private volatile boolean inboxRefused;

	/** Completes when the last stop has logged the backlog that it leaves. */
	private final AtomicReference<CompletableFuture<Void>> reported = new AtomicReference<>(
			CompletableFuture.completedFuture(null));

	/** Whether the stop has left the inbox open. Used on the session's thread. */
	private boolean closeDeferred;

	/**
	 * Creates a router without routes.
	 * @param settings how to route and settle
	 * @param lanes what the lanes of the routes have in common
	 * @param loop the thread of the session
	 * @param clock the time
	 * @param ports what it is connected to
	 * @param losses is told of what is lost
	 * @param countsBrokerDrops whether the broker is Mosquitto, whose drops can be seen
	 */
	public Router(RouterSettings settings, LaneSettings lanes, SessionLoop loop, SessionClock clock, RouterPorts ports,
			Losses losses, boolean countsBrokerDrops) {
		this.context = new RouterContext(settings, ports, new RouterStatistics(losses), loop, clock);
		this.losses = losses;
		this.countsBrokerDrops = countsBrokerDrops;
		FailureLog log = new FailureLog(settings.session(), this.context.keys(),
				new LogLimit(clock, loop::scheduleAtLatestOnClose));
		DeadLetterStore store = ports.deadLetters();
		DeadLetterWriter deadLetters = (store != null) ? new DeadLetterWriter(this.context, store, this::connection)
				: null;
		this.deadLetters = deadLetters;
		RetryLater later = ports.retryLater();
		this.retries = (later != null) ? new StoredRetries(this.context, later, deadLetters, () -> dispatcher().table(),
				this.redeliveries, log) : null;
		BatchTiming batches = new BatchTiming(new BrokerWindow(settings.receiveMaximum(), clock), this::unacknowledged,
				loop);
		this.traffic = new Traffic(clock, settings.memory());
		this.routes = new RouteSet(this.context, lanes, deadLetters, this.retries, batches, log, this.traffic);
		this.dispatcher = new InboundMessageDispatcher(this.context, this.routes, batches, deadLetters, log);
		this.poisons = new PoisonMessages(settings.session(), this.context.keys(), deadLetters, this.dispatcher::table,
				clock, statistics(), log.limit());
		this.inboxes = (directory, executor) -> new InboxRouting(this.context, directory, isInboxEnabled(), executor,
				deadLetters, batches, log.limit(), this.discarded, this.failover);
		this.scaleIn = new ScaleInDrain(loop, this::activity, ports.replies());
		this.surplus = new Surplus(settings, loop, clock, ports.recovery(), this.routes::inbox);
		this.skipped = new SkippedMessages(this.context, this::repeatsRetained, log.limit());
		this.watch = new HandlerWatch(this.context, this.dispatcher::running, this::connection, this.routes::inbox,
				this.redeliveries);
		this.skipper = new MessageSkipper(this.context, deadLetters, this.redeliveries, this.watch::withdrawn);
		this.lag = new RouteLagCheck(this.context, this.dispatcher::running, this.watch::activities);
	}

	/**
	 * Returns whether the reader has waited for room since the last call.
	 * @return whether packets of the broker may be unread for that reason
	 */
	public boolean pollReaderPaused() {
		return this.surplus.pollPaused();
	}

	private boolean repeatsRetained() {
		return this.dispatcher.running()
			.stream()
			.anyMatch(
					(dispatch) -> dispatch.route().registration().definition().retainHandling() == RetainHandling.SEND);
	}

	/** Whether it has its routes, while another instance may have the session. */
	boolean isStandby() {
		return connection() == null && this.routes.inbox() == null && !this.context.ports().ours().getAsBoolean();
	}

	InboundMessageDispatcher dispatcher() {
		return this.dispatcher;
	}

	private @Nullable AcknowledgmentTracker connection() {
		return this.dispatcher.connection();
	}

	/** Without a connection nothing more comes, as if the window were full. */
	private int unacknowledged() {
		AcknowledgmentTracker epoch = connection();
		return (epoch != null) ? epoch.unreleased() : Integer.MAX_VALUE;
	}

	/**
	 * Begins, or begins again after a stop: without routes and with what is known about
	 * unfinished QoS 2 exchanges, as the broker may have kept the session.
	 */
	public void start() {
		this.dispatcher.start(null);
		this.watch.reset();
	}

	/**
	 * The same with an inbox, if it is enabled or still has a backlog or a loss to
	 * report.
	 * @param directory the directory of the inbox
	 * @param executor works on its files
	 * @throws io.gobridge.mqtt.store.StoreException if it is in use or cannot be read
	 */
	public void start(Path directory, Executor executor) {
		boolean needed = isInboxEnabled() || Inbox.needsOpening(directory);
		if (isInboxEnabled()) {
			this.watch.brokerQueue().storedIn(directory);
		}
		RouterSettings settings = this.context.settings();
		// A takeover that was undone has left its buffer in the common memory.
		endTenure();
		this.failover = Inbox.isShared(directory)
				? new FailoverBuffer(settings.session(), settings.failoverBuffer(), this.losses, this.context.clock())
				: null;
		this.stop = Stop.NONE;
		this.intakeClosed = false;
		this.dispatcher.start(needed ? this.inboxes.apply(directory, executor) : null);
		this.watch.reset();
		if (needed) {
			this.watch.begin();
		}
	}

	/**
	 * Stops the handlers and closes the inbox, whose database has lost commits. The
	 * connection stays, and its messages wait for {@link #reopenInbox}.
	 * @return completes when the inbox is closed
	 */
	public synchronized CompletableFuture<Void> suspendInbox() {
		this.dispatcher.suspend();
		Objects.requireNonNull(this.failover).beginRecovery();
		InboxRouting inbox = Objects.requireNonNull(this.routes.inbox());
		CompletableFuture<Void> closed = inbox.close();
		interruptHandlers();
		return closed;
	}

	/**
	 * Opens the inbox again after a failover, and stores the buffered messages that the
	 * database has lost. Unless the session stops, the routes continue from the progress
	 * that the database still has.
	 * @throws io.gobridge.mqtt.store.StoreException if the inbox cannot be read
	 */
	public CompletableFuture<Void> reopenInbox(Path directory, Executor executor) {
		if (this.stop == Stop.ENDED) {
			Objects.requireNonNull(this.failover).leaveUnacknowledged();
		}
		InboxRouting inbox = this.inboxes.apply(directory, executor);
		synchronized (this) {
			if (this.stop == Stop.ENDED || !this.dispatcher.isSuspended()) {
				return inbox.close();
			}
			if (this.stop == Stop.BEGUN) {
				inbox.quiesce();
			}
			this.dispatcher.continueWith(inbox);
			if (this.stop == Stop.BEGUN) {
				finishHandlers();
			}
			else if (this.retries != null && connection() != null) {
				this.retries.begin();
			}
		}
		return CompletableFuture.completedFuture(null);
	}

	/** The replica leads no longer, and reports what it could not store again. */
	public void endTenure() {
		FailoverBuffer buffer = this.failover;
		if (buffer != null) {
			buffer.close();
		}
	}

	public boolean isInboxEnabled() {
		return this.context.settings().inbox().enabled() && !this.inboxRefused;
	}

	/**
	 * Leaves all messages to the broker, since the inbox would not last. Called before
	 * the start of a session that takes no routes.
	 */
	public void refuseInbox() {
		this.inboxRefused = true;
	}

	/** The state of the inbox, or {@code null} without one. */
	public @Nullable InboxSnapshot inbox() {
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null) ? inbox.snapshot() : null;
	}

	/** How many messages operators have discarded from backlogs. */
	public long discarded() {
		return this.discarded.sum();
	}

	/** What an operator can do with the backlogs, or {@code null} without an inbox. */
	public @Nullable BacklogControl backlogs() {
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null) ? inbox.control() : null;
	}

	/**
	 * Turns the backlog of a missing route into dead letters.
	 * @return completes with their number, on the session's thread
	 * @throws IllegalStateException if that is not possible; the message says why
	 */
	public CompletableFuture<Long> deadLetterBacklog(String route) {
		InboxRouting inbox = this.routes.inbox();
		if (inbox == null) {
			throw new IllegalStateException("The session has no inbox");
		}
		return inbox.deadLetter(route);
	}

	/** See {@link MessageSkipper#skip}. */
	public CompletableFuture<SkipResult> skip(String route, long message) {
		return this.skipper.skip(this.routes.inbox(), route, message);
	}

	/** See {@link MessageSkipper#abandon}. */
	public SkipResult abandon(@Nullable String route, String id) {
		SkipResult result = this.skipper.abandon(route, id);
		if (result instanceof SkipResult.Skipped) {
			this.watch.abandoned();
		}
		return result;
	}

	/** See {@link MessageSkipper#hasSkippedFor}. */
	public boolean hasSkippedFor(String route) {
		return this.skipper.hasSkippedFor(route);
	}

	/**
	 * Completes when the progress is stored, the files are released, and a stop has
	 * logged its backlog. The process may end right afterwards.
	 */
	@Override
	public CompletableFuture<Void> closeInbox() {
		if (this.deadLetters != null) {
			this.deadLetters.stop();
		}
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null) ? CompletableFuture.allOf(inbox.close(), this.reported.get())
				: CompletableFuture.completedFuture(null);
	}

	/**
	 * Changes what is wanted. Waiting deliveries that are no longer wanted are settled at
	 * once.
	 * @param coverage what is wanted from now on
	 */
	public void coverage(Coverage coverage) {
		// A drain unsubscribes, but what the broker has queued is still wanted.
		if (!this.scaleIn.isRequested()) {
			this.dispatcher.coverage(coverage);
		}
	}

	/**
	 * The broker has answered for a subscription of the plan.
	 * @param subscription what it was asked for
	 * @param asAsked whether it granted exactly that
	 * @param before whether it may have had the subscription already
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		this.dispatcher.answered(subscription, asAsked, before);
	}

	/**
	 * The broker has added or removed a subscription, at this point among its packets.
	 */
	public void subscriptionChanged(TopicFilter filter, boolean subscribed) {
		this.dispatcher.subscriptionChanged(filter, subscribed);
	}

	/** See {@link InboxRouting#routesStored}. */
	public CompletableFuture<Void> routesStored() {
		InboxRouting inbox = this.routes.inbox();
		return (inbox != null) ? inbox.routesStored() : CompletableFuture.completedFuture(null);
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public OfEpoch open(ConnectionEpoch epoch) {
		if (!epoch.isResumed()) {
			this.exchanges.clear();
			this.routes.newSession(epoch);
		}
		AcknowledgmentTracker tracker = new AcknowledgmentTracker(this.context, epoch, this.exchanges,
				this.dispatcher::isQuiesced);
		InboxRouting inbox = this.routes.inbox();
		if (inbox != null) {
			inbox.connected(epoch.connAck().sessionPresent());
		}
		this.dispatcher.connected(tracker);
		this.watch.begin();
		if (this.retries != null && !isStopping()) {
			this.retries.begin();
		}
		InboundPacketHandler packets = new InboundPacketHandler(this.context, tracker, this.dispatcher, this.surplus,
				this.poisons, this.scaleIn, this::reportUnacknowledged,
				BrokerDropCheck.of(this.context, tracker, this.skipped, this.losses, this.countsBrokerDrops));
		if (!keepsReceiving()) {
			return packets;
		}
		IntakeGate gate = new IntakeGate(packets, () -> this.intakeClosed);
		this.gate = gate;
		return gate;
	}

	private boolean isStopping() {
		return this.dispatcher.isQuiesced() || this.routes.life().isStopping();
	}

	@Override
	public void quiesce() {
		this.dispatcher.quiesce();
		this.dispatcher.leaveDoubtful();
		finishHandlers();
	}

	@Override
	public boolean keepsReceiving() {
		return isInboxEnabled();
	}

	/**
	 * The calling thread stops the application's context. If it is in a handler, that
	 * counts like a call of {@code System.exit}, which usually follows.
	 */
	public void contextStops() {
		this.dispatcher.running()
			.stream()
			.flatMap((dispatch) -> dispatch.route().allLanes())
			.forEach((lane) -> lane.exitsOn(Thread.currentThread()));
	}

	@Override
	public synchronized void finishHandlers() {
		if (this.stop == Stop.NONE) {
			this.stop = Stop.BEGUN;
			this.dispatcher.running().forEach((dispatch) -> dispatch.route().findExits());
		}
		stopFeeding();
		this.routes.life().beginStop();
		this.dispatcher.running().forEach(RouteDispatch::finish);
	}

	private void stopFeeding() {
		InboxRouting inbox = this.routes.inbox();
		if (inbox != null) {
			inbox.quiesce();
		}
		if (this.retries != null) {
			this.retries.stop();
		}
	}

	@Override
	public boolean isIdle() {
		AcknowledgmentTracker epoch = connection();
		InboxRouting inbox = this.routes.inbox();
		boolean futile = inbox != null && inbox.isBlocked();
		if (epoch != null && !futile && !(epoch.isIdle() && (inbox == null || inbox.isStored()))) {
			return false;
		}
		if (inbox != null && !this.dispatcher.isQuiesced()) {
			// What comes from the inbox is settled there, whatever the connection.
			return true;
		}
		return areHandlersIdle();
	}

	@Override
	public boolean areHandlersIdle() {
		InboxRouting inbox = this.routes.inbox();
		if (this.dispatcher.isSuspended() && this.stop != Stop.ENDED) {
			// A stop waits as for handlers, since only this process has the messages.
			return false;
		}
		// The lanes first: a retry begins its next step before its lane is idle.
		return this.dispatcher.running().stream().allMatch(RouteDispatch::isIdle)
				&& (inbox == null || inbox.isSettled()) && areRetriesStored();
	}

	/** Stored retries need no connection, so only a stop waits for them. */
	private boolean areRetriesStored() {
		return this.retries == null || !isStopping() || this.retries.isIdle();
	}

	@Override
	public void interruptHandlers() {
		this.routes.life().stop();
		this.dispatcher.running().forEach((dispatch) -> dispatch.route().stopLanes());
	}

	@Override
	public void closeIntake() {
		this.intakeClosed = true;
		this.dispatcher.leaveDoubtful();
	}

	@Override
	public boolean isIntakeIdle() {
		if (this.dispatcher.isSuspended()) {
			// A recovery is about to store and acknowledge what waits.
			return false;
		}
		InboxRouting inbox = this.routes.inbox();
		IntakeGate gate = this.gate;
		if (inbox == null || inbox.isStalled()) {
			return true;
		}
		if (gate != null && gate.isPassing()) {
			return false;
		}
		AcknowledgmentTracker epoch = connection();
		return epoch == null || ((inbox.isStored() || inbox.isBlocked()) && epoch.isIdle());
	}

	@Override
	public @Nullable String waitsFor() {
		return this.watch.waitsFor();
	}

	@Override
	public synchronized void stop() {
		this.stop = Stop.ENDED;
		this.dispatcher.quiesce();
		this.dispatcher.releasePostponed();
		stopFeeding();
		interruptHandlers();
		this.traffic.stop();
		this.surplus.stop();
		this.watch.brokerQueue().stop();
		this.closeDeferred = holdsOnlyCopies();
		if (!this.closeDeferred) {
			closeAndReport();
		}
	}

	@Override
	public boolean holdsOnlyCopies() {
		// In the order in which a message moves, so that none is missed on its way.
		return mayStillReply() || (this.retries != null && this.retries.writer().holdsOnlyCopies())
				|| (this.deadLetters != null && this.deadLetters.holdsOnlyCopies());
	}

	/**
	 * An interrupted handler may still commit its key. With an inbox it was waited for
	 * before the DISCONNECT.
	 */
	private boolean mayStillReply() {
		return this.deadLetters != null && !keepsReceiving()
				&& this.dispatcher.running().stream().anyMatch((dispatch) -> {
					RouteRegistration route = dispatch.route().registration();
					TransactionalHandler handler = route.transactionalHandler();
					return handler != null && route.deduplicates() && !dispatch.isIdle() && handler.mayReply();
				});
	}

	@Override
	public void finishStop() {
		if (this.closeDeferred) {
			this.closeDeferred = false;
			closeAndReport();
		}
	}

	private void closeAndReport() {
		// What a deposed leader knows of the backlog is out of date.
		boolean deposed = this.context.settings().inbox().shared() && !this.context.ports().ours().getAsBoolean();
		CompletableFuture<Void> closed = closeInbox();
		this.reported.set((deposed ? closed : closed.thenRun(this::reportBacklog)).exceptionally((failure) -> null));
	}

	private void reportUnacknowledged(AcknowledgmentTracker ended) {
		boolean stops = this.dispatcher.isQuiesced() || this.intakeClosed;
		if (stops && ended.windowUsed() > 0 && !this.context.settings().emptying()) {
			StopBacklogLog.unacknowledged(this.context, ended.windowUsed(), keepsReceiving() && ended.unsettled() == 0);
		}
	}

	private void reportBacklog() {
		InboxSnapshot inbox = inbox();
		if (inbox != null && backlog(inbox) > 0) {
			StopBacklogLog.write(this.context, inbox, backlog(inbox));
		}
	}

	/** How many messages the inbox holds, counted once for each of their routes. */
	public long backlog() {
		InboxSnapshot inbox = inbox();
		return (inbox != null) ? backlog(inbox) : 0;
	}

	private static long backlog(InboxSnapshot inbox) {
		return inbox.unrouted() + inbox.routes().values().stream().mapToLong(RouteBacklog::messages).sum();
	}

	/** Tells the replies to requests from other messages. */
	public ReplyIntake replies() {
		return this.context.ports().replies();
	}

	public ScaleInDrain scaleIn() {
		return this.scaleIn;
	}

	public RouteLagCheck lag() {
		return this.lag;
	}

	/** Reports the routes' unsettled messages and stuck handlers. */
	public HandlerWatch watch() {
		return this.watch;
	}

	/** The routes' recent topics and messages, as recorded for operators. */
	public Traffic traffic() {
		return this.traffic;
	}

	/** The counters behind the session's inbound meters. */
	public RouterStatistics statistics() {
		return this.context.statistics();
	}

	/** A consistent view for health, meters and endpoints. */
	public RouterSnapshot snapshot() {
		return this.dispatcher.snapshot();
	}

	/** Samples the traffic on the connection, which takes a call every second or so. */
	@RunsOn(RunsOn.Kind.SESSION)
	public InboundActivity activity() {
		AcknowledgmentTracker epoch = connection();
		return (epoch != null) ? epoch.activity() : new InboundActivity(InboundActivity.Load.BLOCKED, 0, false, 0,
				this.context.settings().receiveMaximum());
	}

	/**
	 * How many messages wait in the store to be handled again.
	 * @return the known number, including those of other instances
	 */
	public long storedRetries() {
		return (this.retries != null) ? this.retries.records() : 0;
	}

	/** The stored retries that only this instance can handle. */
	public long embeddedRetries() {
		RetryLater later = this.context.ports().retryLater();
		return (later != null && later.store() instanceof EmbeddedRetryStore) ? storedRetries() : 0;
	}

	/**
	 * When the oldest message was received that is unacknowledged, in the inbox, or
	 * stored for a retry. Waits for the store.
	 */
	public Optional<Instant> oldestArrival() {
		// In the order in which a message moves, so that none is missed on its way.
		List<Instant> arrivals = new ArrayList<>();
		Optional.ofNullable(this.watch.oldest()).map(UnsettledDelivery::since).ifPresent(arrivals::add);
		Optional.ofNullable(this.routes.inbox()).flatMap(InboxRouting::oldestArrival).ifPresent(arrivals::add);
		Optional.ofNullable(this.retries).flatMap(StoredRetries::oldestArrival).ifPresent(arrivals::add);
		return arrivals.stream().min(Instant::compareTo);
	}

	/**
	 * What waits for a route, by topic.
	 * @param limit how many topics at most
	 * @return the topics, longest wait first
	 */
	public List<WaitingTopic> waiting(int limit) {
		return this.dispatcher.unmatched((unmatched) -> unmatched.waiting(limit));
	}

	/**
	 * The topics of deliveries that wait because their filters are being removed, and
	 * that are not dead letters yet.
	 * @return all topics, empty if nothing holds up the removal
	 */
	public List<String> displacedTopics() {
		return this.dispatcher.unmatched(UnmatchedDeliveries::displacedTopics);
	}

	/**
	 * How many deliveries of filters being removed became dead letters and were
	 * acknowledged.
	 * @return the count
	 */
	public long displacedSettled() {
		return this.dispatcher.unmatched(UnmatchedDeliveries::displacedSettled);
	}

	/**
	 * Hands a dead letter to the current handler of its route again, on its lane.
	 * @param id that of the dead letter
	 * @param delivery the message
	 * @param stored the message before any correction
	 * @param route the id of the route that could not handle it, or {@code null} if it
	 * had none: then every route whose filter matches the topic gets it
	 * @return completes when all of them have succeeded; fails with a
	 * {@code RedriveException} if there is none, one is paused or the session is stopped,
	 * and otherwise with what the handler threw
	 */
	public CompletableFuture<Void> redrive(String id, MqttDelivery delivery, MqttDelivery stored,
			@Nullable String route) {
		List<RouteDispatch> matching = this.dispatcher.table().matching(delivery.topic(), route);
		CompletableFuture<Void> handled = RedriveSource.begin(this.redeliveries, id, delivery, stored,
				RouteSuccessor.of(route, matching), isStopping() ? List.of() : matching);
		if (!handled.isDone()) {
			// A redrive needs no connection.
			this.watch.keepLooking();
		}
		return handled;
	}

	/** The refusal that {@link #redrive} would give now because a route is paused. */
	public Optional<RedriveException> pausedRefusal(String topic, @Nullable String route) {
		List<RouteDispatch> matching = this.dispatcher.table().matching(topic, route);
		return RedriveSource.pausedRefusal(RouteSuccessor.of(route, matching), matching);
	}

	/** How many dead letters a bulk run may give to {@link #redrive} at a time. */
	public int redriveWindow(String topic, @Nullable String route) {
		List<RouteDispatch> matching = this.dispatcher.table().matching(topic, route);
		return RedriveSource.window(RouteSuccessor.of(route, matching), matching);
	}

	@Override
	public boolean needsAttention() {
		this.routes.forgetOldRedeliveries();
		return this.dispatcher.hasBacklog();
	}

	/** Why the session is degraded as far as its messages go. */
	public List<Problem> problems() {
		return this.dispatcher.hasBacklog() ? waiting(NAMED_TOPICS).stream().map(WaitingTopic::problem).toList()
				: List.of();
	}

	private enum Stop {

		NONE, BEGUN, ENDED

	}

}
