package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.AnsweredRequests;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.traffic.Arrival;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;

/**
 * Takes the messages of one route into its lanes, and from there to a call of their own,
 * a batch or a shared transaction.
 */
public final class RouteDispatch {

	private final Route route;

	private final List<Lane> lanes;

	private final FailureHandling failures;

	private final RouterStatistics statistics;

	/** One for each lane of a batch route, so that a topic never spans two. */
	private final List<LaneBatch> batches = new ArrayList<>(0);

	/**
	 * One for each lane of a batch route, if a failure undoes its batch. Dead letters
	 * often fail again, and repeating any other batch in parts would double rows.
	 */
	private final List<RedriveBatch> redrives = new ArrayList<>(0);

	/**
	 * Those batches and then those redrives, or one for each lane of a route that shares
	 * transactions.
	 */
	private final List<LaneCollector> collectors = new ArrayList<>(0);

	private final HandlerLife life;

	private final AnsweredRequests answered;

	private final CallRunner runner;

	private final RouteTraffic traffic;

	private final Consumer<RoutedDelivery> turn = this::begin;

	/** Keeps a live message from passing those that move to the successor. */
	private final Mutex handOver = new Mutex();

	/** The dead letters and stored retries that the route has yet to finish. */
	final OpenRedeliveries redeliveries = new OpenRedeliveries();

	private volatile ReplayRecorder replays = ReplayRecorder.NONE;

	private volatile @Nullable RouteDispatch successor;

	public RouteDispatch(RouterContext context, Route route, HandlerLife life, FailureHandling failures,
			ReplyHandling replies, AnsweredRequests answered, BatchTiming timing, RouteTraffic traffic) {
		this.route = route;
		this.lanes = route.allLanes().toList();
		this.traffic = traffic;
		this.failures = failures;
		this.statistics = context.statistics();
		this.life = life;
		this.answered = answered;
		this.runner = new CallRunner(context, route, life, replies, answered);
		TransactionalHandler transactional = route.registration().transactionalHandler();
		MemoryBudget budget = context.settings().memory().batches();
		if (route.definition().handler() instanceof BatchRouteHandler batched) {
			BatchCalls calls = new BatchCalls(this.runner, failures, batched, new BatchMemory(budget, route));
			route.allLanes().forEach((lane) -> this.batches.add(new LaneBatch(lane, calls, timing)));
			if (transactional != null || batched.isUndoneByFailure()) {
				route.allLanes().forEach((lane) -> this.redrives.add(new RedriveBatch(lane, calls)));
			}
			this.collectors.addAll(this.batches);
			this.collectors.addAll(this.redrives);
		}
		else if (transactional != null && route.definition().transactionSize() > 1) {
			BatchMemory memory = new BatchMemory(budget, route);
			route.allLanes()
				.forEach((lane) -> this.collectors
					.add(new TransactionCollector(lane, this.runner, failures, transactional, memory)));
		}
	}

	public HandlerLife life() {
		return this.life;
	}

	public Route route() {
		return this.route;
	}

	public RouteTraffic traffic() {
		return this.traffic;
	}

	CallRunner runner() {
		return this.runner;
	}

	public FailureHandling failures() {
		return this.failures;
	}

	List<LaneBatch> batches() {
		return this.batches;
	}

	boolean redrivesInBatches() {
		return !this.redrives.isEmpty();
	}

	/** Replaces the broker's window as the reason why a batch cannot grow. */
	public void batchesEndWhen(BooleanSupplier full) {
		this.batches.forEach((batch) -> batch.endWhen(full));
	}

	/** Set before the route gets its first message from a source that records calls. */
	public void recordCalls(CallRecorder recorder) {
		this.runner.recordCalls(recorder);
		this.route.allLanes().forEach((lane) -> lane.flushProgressWith(recorder::flush));
	}

	/** Set before the route gets its first message, if the inbox has a retention. */
	public void recordForReplays(ReplayRecorder recorder) {
		this.replays = recorder;
	}

	public ReplayRecorder replays() {
		return this.replays;
	}

	/** Whether a dead letter or stored retry has begun, and is not noted yet. */
	public boolean hasBegunRedelivery() {
		return this.redeliveries.all().stream().anyMatch(RedriveSource::hasBegun);
	}

	/** Has each batch check whether it can still grow. */
	public void endBatches() {
		for (int i = 0; i < this.batches.size(); i++) {
			this.batches.get(i).ask();
		}
	}

	/**
	 * No more messages come: hands over what waits for more.
	 */
	public void finish() {
		boolean empty = this.route.takesTurns() && queued() + active() == 0 && !this.route.hasBacklog();
		this.batches.forEach(LaneBatch::finish);
		// A removed route still handles a window of messages, and takes turns for that.
		if (this.life.isStopping() || this.route.isReplaced() || empty) {
			this.route.allLanes().forEach(Lane::finish);
		}
	}

	/**
	 * A connection has ended: forgets what it brought and no handler has begun.
	 */
	public void purge() {
		this.route.purge();
		for (int trimmed = this.route.trimRedeliverable(); trimmed > 0; trimmed--) {
			this.statistics.add(RouterStatistics.Event.STALE_PURGED);
		}
		this.collectors.forEach(LaneCollector::purge);
	}

	/**
	 * Whether no handler of the route runs, and none will.
	 */
	public boolean isIdle() {
		return this.route.isIdle() && this.route.stages().get() == 0;
	}

	/** Whether a handler of the route runs, or is about to. */
	public boolean expectsCall() {
		for (int i = 0; i < this.lanes.size(); i++) {
			if (this.lanes.get(i).expectsCall()) {
				return true;
			}
		}
		return false;
	}

	/**
	 * How many deliveries it has taken that no handler has begun with.
	 */
	public int queued() {
		return Math.max(0, this.route.queued() + this.collectors.stream().mapToInt(LaneCollector::queued).sum());
	}

	/**
	 * How many of its handlers run.
	 */
	public int active() {
		return this.route.running().size() + this.route.stages().get();
	}

	/**
	 * Ends a route that has left the table, when it has nothing to handle any more.
	 * @return whether it has ended; no handler is called after that
	 */
	public boolean stopIfIdle() {
		return this.route.stopIfIdle() && this.route.stages().get() == 0;
	}

	/**
	 * Hands a delivery that bypasses the inbox to each of its routes.
	 * @return how many of them have been stopped and have not taken it
	 */
	public static int offer(List<RouteDispatch> routes, MqttDelivery delivery, @Nullable Settlement settlement) {
		int gone = 0;
		for (int i = 0; i < routes.size(); i++) {
			RouteDispatch route = routes.get(i);
			Arrival arrival = route.traffic.arrived(delivery);
			if (!route.offerLive(delivery, settlement, arrival)) {
				arrival.givenBack();
				gone++;
			}
		}
		return gone;
	}

	private boolean offerLive(MqttDelivery delivery, @Nullable Settlement settlement, Arrival arrival) {
		this.handOver.lock();
		try {
			RouteDispatch next = this.successor;
			return (next != null) ? next.offerLive(delivery, settlement, arrival)
					: offer(delivery, settlement, arrival);
		}
		finally {
			this.handOver.unlock();
		}
	}

	/**
	 * Gives the live messages that wait in the lanes to the route's next version, and
	 * also those that the reader still brings by an outdated table.
	 */
	public void handOverTo(RouteDispatch next) {
		this.handOver.run(() -> {
			this.successor = next;
			this.route.allLanes()
				.flatMap((lane) -> lane.take((task) -> task instanceof RoutedDelivery waiting && waiting.isLive())
					.stream())
				.forEach((task) -> next.takeOver((RoutedDelivery) task));
		});
	}

	private void takeOver(RoutedDelivery waiting) {
		waiting.releaseCharge();
		waiting.withdraw(false);
		if (!offer(waiting.delivery(), waiting.settlement(), waiting.arrival())) {
			waiting.discarded();
		}
	}

	/** The next version of the route, or {@code null} unless it was edited. */
	public @Nullable RouteDispatch successor() {
		return this.successor;
	}

	/**
	 * Hands a delivery to a lane of the route. Never blocks.
	 * @param arrival is told its outcome
	 * @return {@code false} if the lane was stopped; the caller then has to take care of
	 * the delivery
	 */
	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	public boolean offer(MqttDelivery delivery, @Nullable Settlement settlement, Arrival arrival) {
		if (settlement == null && this.life.isStopping()) {
			// The session still receives, but only for its inbox.
			return false;
		}
		if (settlement == null) {
			this.replays.bypasses(delivery);
		}
		Lane lane = this.route.lane(delivery.topic());
		RoutedDelivery routed = new RoutedDelivery(this.runner, this.failures, this.turn, delivery, settlement,
				arrival);
		boolean fits = settlement != null || routed.charge(lane.memory());
		if (fits && lane.offer(routed)) {
			return true;
		}
		if (settlement != null || lane.isStopped()) {
			routed.releaseCharge();
			return false;
		}
		// A flood keeps the reader so busy that on few cores the lane gets no time to
		// make room. Yielding is not waiting: the reader continues either way.
		Thread.yield();
		if (!fits || !lane.offer(routed)) {
			routed.releaseCharge();
			this.statistics.shed(RouterStatistics.Shed.LANE_FULL);
			this.failures.shed();
			arrival.givenBack();
		}
		return true;
	}

	/** The lane has reached a message. */
	@RunsOn(RunsOn.Kind.HANDLER)
	private void begin(RoutedDelivery delivery) {
		CallRecorder recorder = this.runner.recorder();
		if (recorder != CallRecorder.NONE) {
			Worker.then(() -> {
				// Otherwise the next call records that the lane is done with it.
				if (!delivery.lane().hasNext()) {
					recorder.flush();
				}
			});
		}
		CompletableFuture<Void> replies = this.answered.resume(delivery.settlement(), delivery.delivery());
		if (replies != null) {
			// A redelivered request whose handler has succeeded.
			if (delivery.begins()) {
				delivery.resume(replies);
			}
		}
		else if (!this.failures.turnsAway(delivery)) {
			admit(delivery);
		}
	}

	private void admit(RoutedDelivery delivery) {
		if (this.runner.recorder().crashesProcess(delivery)) {
			if (delivery.begins()) {
				this.failures.crashed(delivery);
			}
		}
		else if (!this.collectors.isEmpty()) {
			// Groups share no call.
			intercept(delivery, this.collectors.get(this.route.laneIndex(delivery.delivery().topic()))::add);
		}
		else if (isIntercepted() && delivery.attempts() == 0 && this.failures.waits().runsAlone(delivery)) {
			// It may be held untried, and probes take turns by group.
			intercept(delivery, this::callAlone);
		}
		else {
			callAlone(delivery);
		}
	}

	/** The lane has reached a dead letter or a stored retry. */
	void redeliver(RoutedDelivery delivery) {
		if (!redrivesInBatches() || !delivery.isRedrivenByOperator()) {
			delivery.handle();
		}
		else {
			intercept(delivery, this.redrives.get(this.route.laneIndex(delivery.delivery().topic()))::add);
		}
	}

	private void callAlone(RoutedDelivery delivery) {
		if (delivery.begins() && !this.failures.waits().holdsBack(delivery)) {
			delivery.handle();
		}
	}

	private boolean isIntercepted() {
		return !this.route.registration().interceptors().isEmpty();
	}

	/** Asks the interceptors ahead of the call. */
	private void intercept(RoutedDelivery delivery, Consumer<RoutedDelivery> then) {
		if (!isIntercepted()) {
			delivery.intercept();
			then.accept(delivery);
			return;
		}
		this.runner.prepare(List.of(delivery), delivery::intercept, CallScope.NONE, (none, failure) -> {
			if (failure instanceof CancellationException) {
				// The session has stopped before the turn of a suspect.
				delivery.discarded();
			}
			else if (failure != null) {
				delivery.failed(failure);
			}
			else if (!delivery.isWithdrawn()) {
				if (delivery.interception() == Interception.SKIPPED) {
					// No call follows, and a flood of such messages must not keep the
					// turn.
					Worker.current().markServed();
				}
				then.accept(delivery);
			}
		});
	}

}
