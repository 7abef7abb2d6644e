package io.gobridge.mqtt.router;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.InboundFlow;
import org.jspecify.annotations.Nullable;

/**
 * Hands the deliveries of a session to the routes that want them. Lives as long as the
 * session object; what belongs to one connection lives in its {@link EpochRouter}.
 * <p>
 * A delivery is looked up in an immutable {@link RouteTable} and handed to the lanes of
 * its routes by the wire thread. What no route wants yet waits in the
 * {@link PendingBuffer}, and a route that is registered later takes it from there, in
 * order, before anything newer.
 */
public final class Router implements InboundFlow {

	/** How many waiting topics are reported as problems. */
	private static final int NAMED_TOPICS = 5;

	private final RouterSettings settings;

	private final RouterStatistics statistics = new RouterStatistics();

	private final RouterPorts ports;

	private final BatchTiming batches;

	private final HandlerCalls handlers;

	private final @Nullable StoredRetries retries;

	private final Qos2Exchanges exchanges = new Qos2Exchanges();

	/** Guards the pending buffer, and changes of the routes against it. */
	private final ReentrantLock lock = new ReentrantLock();

	private final UnmatchedDeliveries unmatched;

	private final GraceWindow grace;

	private final SessionClock clock;

	private final SessionLoop loop;

	private final RouteSet routes;

	private final Surplus surplus;

	private final PoisonMessages poisons;

	private final Switchboard switchboard;

	private final HandlerWatch watch;

	private volatile @Nullable EpochRouter current;

	private volatile Coverage coverage = Coverage.unknown();

	/**
	 * Creates a router without routes.
	 * @param settings how to route and settle
	 * @param lanes what the lanes of the routes have in common
	 * @param loop the thread of the session
	 * @param clock the time
	 * @param ports what it is connected to
	 */
	public Router(RouterSettings settings, LaneSettings lanes, SessionLoop loop, SessionClock clock,
			RouterPorts ports) {
		this.settings = settings;
		FailureLog log = new FailureLog(settings.session(), new LogLimit(clock, loop::schedule));
		DeadLetterWrites writes = DeadLetterWrites.of(settings, ports, loop, clock, this.statistics,
				() -> this.current);
		this.ports = ports;
		this.batches = new BatchTiming(new BrokerWindow(settings.receiveMaximum(), clock), this::unacknowledged, loop);
		RetryLater later = ports.retryLater();
		this.retries = (later != null)
				? new StoredRetries(settings, later, ports, writes, this::table, loop, clock, this.statistics, log)
				: null;
		this.handlers = new HandlerCalls(settings, this.statistics, lanes.executor(), writes, this.retries, clock,
				ports, log, this.batches);
		this.poisons = new PoisonMessages(settings.session(), writes, clock, this.statistics, log.limit());
		InboundMemory memory = settings.memory();
		this.routes = new RouteSet(lanes, this.handlers, memory);
		this.surplus = new Surplus(settings, loop, clock, ports.recovery());
		this.clock = clock;
		this.loop = loop;
		this.grace = new GraceWindow(settings.unmatchedGrace(), clock, loop);
		this.unmatched = new UnmatchedDeliveries(settings, this.statistics, this.grace, ports, (writes != null)
				? new DisplacedDeadLetters(settings.session(), writes, clock, this::givenUp) : DisplacedDeliveries.KEEP,
				log, memory.newAccount());
		this.watch = new HandlerWatch(settings, this::running, () -> this.current, this.statistics, loop, clock);
		this.switchboard = new Switchboard(settings.session(), this.statistics, this.unmatched,
				new NamingEvidence(settings, clock, () -> this.current), ports.replies(), loop, this::hasRoom,
				this.lock);
	}

	/**
	 * Returns whether the reader has waited for room since the last call.
	 * @return whether packets of the broker may be unread for that reason
	 */
	public boolean pollReaderPaused() {
		return this.surplus.pollPaused();
	}

	private RouteTable table() {
		return this.switchboard.table();
	}

	private boolean hasRoom() {
		EpochRouter epoch = this.current;
		return epoch != null && !epoch.isFull();
	}

	/** Without a connection nothing more comes, as if the window were full. */
	private int unacknowledged() {
		EpochRouter epoch = this.current;
		return (epoch != null) ? epoch.unreleased() : Integer.MAX_VALUE;
	}

	/** A delivery that needs an acknowledgement has arrived and been given its place. */
	@RunsOn(RunsOn.Kind.WIRE)
	void accepted() {
		this.batches.accepted();
	}

	private void givenUp(PendingBuffer.Entry entry) {
		locked(() -> this.unmatched.givenUp(entry));
	}

	/**
	 * Begins, or begins again after a stop: without routes and with what is known about
	 * unfinished QoS 2 exchanges, as the broker may have kept the session.
	 */
	public void start() {
		locked(() -> {
			this.routes.clear();
			this.grace.reset();
			this.switchboard.reset();
			this.current = null;
			this.watch.reset();
			this.handlers.start();
		});
	}

	/**
	 * Changes the routes. Deliveries that wait for one of the new routes go to it before
	 * anything that comes from now on.
	 * @param routes all routes of the session
	 * @param plan the subscriptions of these routes
	 */
	public void routes(Collection<RouteRegistration> routes, SubscriptionPlan plan) {
		locked(() -> {
			boolean removed = this.routes.update(routes);
			this.batches.of(this.routes.all());
			this.switchboard.swap(this.routes.table(this.switchboard.table(), plan));
			if (removed && this.current != null) {
				// Another handler may be about to take over.
				this.grace.restart(this::graceTick);
			}
		});
	}

	void pause(RouteRegistration route) {
		locked(() -> {
			if (this.routes.pause(route)) {
				this.switchboard.swap(this.routes.table(this.switchboard.table()));
			}
		});
	}

	/** What waited for a route goes to it before anything newer. */
	void resume(RouteRegistration route) {
		locked(() -> {
			Route resumed = this.routes.unpause(route);
			if (resumed != null) {
				this.switchboard.swap(this.routes.table(this.switchboard.table()));
				// What its lanes held goes first, then what waited, then what comes.
				resumed.resumeLanes();
			}
		});
	}

	/** Whether a route has left the table and has nothing left to handle. */
	boolean isDrained(RouteRegistration route) {
		return locked(() -> this.routes.isDrained(route));
	}

	/**
	 * Changes what is wanted. Waiting deliveries that are no longer wanted are settled at
	 * once.
	 * @param coverage what is wanted from now on
	 */
	public void coverage(Coverage coverage) {
		this.coverage = coverage;
		locked(() -> this.unmatched.coverage(coverage));
	}

	/** Returns the delivery itself unless the broker has rewritten its topic. */
	@RunsOn(RunsOn.Kind.WIRE)
	MqttDelivery restoreTopic(MqttDelivery delivery, boolean rewriting) {
		String topic = this.coverage.restoredTopic(delivery.topic(), rewriting);
		return (topic != null) ? new RestoredTopicDelivery(topic, delivery) : delivery;
	}

	/**
	 * The broker has answered for a subscription of the plan.
	 * @param subscription what it was asked for
	 * @param asAsked whether it granted exactly that
	 * @param before whether it may have had the subscription already
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		locked(() -> this.switchboard.answered(subscription, asAsked, before));
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void graceTick() {
		locked(() -> {
			if (this.grace.isOver(this::graceTick) && !this.switchboard.isQuiesced()) {
				this.unmatched.graceOver();
			}
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public OfEpoch open(ConnectionEpoch epoch) {
		if (!epoch.isResumed()) {
			this.exchanges.clear();
			this.handlers.newSession(epoch);
		}
		EpochRouter opened = new EpochRouter(this, epoch, this.settings, this.statistics, this.exchanges, this.surplus,
				this.poisons, this.ports, this.clock,
				new InboundActivityMonitor(this.settings.receiveMaximum(), this.clock));
		locked(() -> {
			this.current = opened;
			this.switchboard.connected(epoch.connAck().sessionPresent());
			this.grace.restart(this::graceTick);
		});
		this.watch.begin();
		if (this.retries != null) {
			this.retries.begin();
		}
		return opened;
	}

	SessionLoop loop() {
		return this.loop;
	}

	Switchboard switchboard() {
		return this.switchboard;
	}

	/** A connection takes no more. */
	@RunsOn(RunsOn.Kind.SESSION)
	void quiesced() {
		locked(this.switchboard::leaveDoubtful);
	}

	/** A connection has ended: what has not begun is given back to the broker. */
	@RunsOn(RunsOn.Kind.SESSION)
	void retired(EpochRouter epoch) {
		locked(() -> {
			if (this.current == epoch) {
				// It may hold many deliveries, and the next connection may take a long
				// time.
				this.current = null;
			}
			this.switchboard.purge();
			this.routes.all().forEach((dispatch) -> dispatch.purge());
		});
	}

	private void locked(Runnable action) {
		locked(() -> {
			action.run();
			return true;
		});
	}

	private <T> T locked(Supplier<T> action) {
		this.lock.lock();
		try {
			return action.get();
		}
		finally {
			this.lock.unlock();
		}
	}

	@Override
	public void quiesce() {
		this.switchboard.quiesce();
		quiesced();
		this.handlers.beginStop();
		running().forEach(RouteDispatch::finish);
	}

	@Override
	public boolean isIdle() {
		EpochRouter epoch = this.current;
		return running().stream().allMatch(RouteDispatch::isIdle) && (epoch == null || epoch.isIdle());
	}

	@Override
	public @Nullable String waitsFor() {
		return this.watch.waitsFor();
	}

	@Override
	public void stop() {
		this.switchboard.quiesce();
		this.handlers.stop();
		running().forEach((dispatch) -> dispatch.route().stopLanes());
	}

	/** All routes, including those that are only draining. */
	List<RouteDispatch> running() {
		return locked(this.routes::all);
	}

	/** What the routes have to do. */
	public HandlerWatch watch() {
		return this.watch;
	}

	/** What this router has counted. */
	public RouterStatistics statistics() {
		return this.statistics;
	}

	/** A consistent view for health, meters and endpoints. */
	public RouterSnapshot snapshot() {
		EpochRouter epoch = this.current;
		RouterSnapshot idle = locked(
				() -> new RouterSnapshot(this.unmatched.size(), this.grace.remaining(), 0, null, 0.0));
		return (epoch != null) ? epoch.snapshot(idle) : idle;
	}

	/** Samples the traffic on the connection, which takes a call every second or so. */
	@RunsOn(RunsOn.Kind.SESSION)
	public InboundActivity activity() {
		EpochRouter epoch = this.current;
		return (epoch != null) ? epoch.activity()
				: new InboundActivity(InboundActivity.Load.BLOCKED, 0, false, 0, this.settings.receiveMaximum());
	}

	/**
	 * How many messages wait in the store to be handled again.
	 * @return the known number, including those of other instances
	 */
	public long storedRetries() {
		return (this.retries != null) ? this.retries.records() : 0;
	}

	/**
	 * What waits for a route, by topic.
	 * @param limit how many topics at most
	 * @return the topics, longest wait first
	 */
	public List<WaitingTopic> waiting(int limit) {
		return locked(() -> this.unmatched.waiting(limit));
	}

	/**
	 * The topics of deliveries that wait because their filters are being removed, and
	 * that are not dead letters yet.
	 * @return all topics, empty if nothing holds up the removal
	 */
	public List<String> displacedTopics() {
		return locked(this.unmatched::displacedTopics);
	}

	/**
	 * How many deliveries of filters being removed became dead letters and were
	 * acknowledged.
	 * @return the count
	 */
	public long displacedSettled() {
		return locked(this.unmatched::displacedSettled);
	}

	/**
	 * Hands a dead letter to the current handler of its route again, on its lane.
	 * @param delivery the message
	 * @param route the id of the route that could not handle it, or {@code null} if it
	 * had none: then every running route whose filter matches the topic gets it
	 * @return completes when all of them have succeeded; fails with a
	 * {@code RedriveException} if there is none, it is paused or the session is stopped,
	 * and otherwise with what the handler threw
	 */
	public CompletableFuture<Void> redrive(MqttDelivery delivery, @Nullable String route) {
		return Redelivery.begin(delivery, route,
				this.switchboard.isQuiesced() ? List.of() : this.switchboard.table().running(delivery.topic()));
	}

	@Override
	public boolean needsAttention() {
		this.handlers.forgetRedeliveries();
		return this.unmatched.backlog() > 0;
	}

	/** Why the session is degraded as far as its messages go. */
	public List<Degradation> problems() {
		return (this.unmatched.backlog() > 0) ? waiting(NAMED_TOPICS).stream().map(WaitingTopic::problem).toList()
				: List.of();
	}

}
