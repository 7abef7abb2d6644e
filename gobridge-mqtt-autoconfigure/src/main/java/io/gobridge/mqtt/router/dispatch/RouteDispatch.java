package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.DurablePublishFuture;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.Deduplicator;
import io.gobridge.mqtt.route.MqttRouteHandler;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.AnsweredRequests;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.ReadOnlyWatch;
import org.jspecify.annotations.Nullable;

/**
 * What all deliveries of one route share: how its handler is invoked and what follows.
 */
public final class RouteDispatch {

	private final Route route;

	private final MqttRouteHandler handler;

	private final @Nullable Deduplicator deduplicator;

	private final @Nullable TransactionalHandler transactional;

	private final FailureHandling failures;

	private final RouterStatistics statistics;

	private final ReceiveObservations observations;

	/** One for each lane of a batch route, so that a topic never spans two. */
	private final List<LaneBatch> batches = new ArrayList<>(0);

	/** Those batches, or one for each lane of a route that shares transactions. */
	private final List<LaneCollector> collectors = new ArrayList<>(0);

	private final HandlerLife life;

	private final SessionClock clock;

	private final ReplyHandling replies;

	private final AnsweredRequests answered;

	private final boolean manual;

	private final boolean awaitCompletion;

	/** Handlers that returned a stage that has not completed yet, or is being retried. */
	private final AtomicInteger asynchronous = new AtomicInteger();

	private volatile CallRecorder recorder = CallRecorder.NONE;

	public RouteDispatch(RouterContext context, Route route, HandlerLife life, FailureHandling failures,
			ReplyHandling replies, AnsweredRequests answered, BatchTiming timing) {
		this.route = route;
		this.handler = route.definition().handler();
		this.deduplicator = route.registration().deduplicator();
		this.transactional = route.registration().transactionalHandler();
		this.manual = route.definition().ackMode() == AckMode.MANUAL;
		this.failures = failures;
		this.statistics = context.statistics();
		this.observations = context.ports().observations();
		this.life = life;
		this.clock = context.clock();
		this.replies = replies;
		this.answered = answered;
		this.awaitCompletion = Objects.requireNonNullElse(route.definition().awaitCompletion(),
				context.settings().awaitCompletion());
		if (this.handler instanceof BatchRouteHandler batched) {
			BatchCalls calls = new BatchCalls(this, batched, life);
			for (int i = 0; i < route.lanes(); i++) {
				this.batches.add(new LaneBatch(route.lane(i), calls, timing));
			}
			this.collectors.addAll(this.batches);
		}
		else if (this.transactional != null && route.definition().transactionSize() > 1) {
			for (int i = 0; i < route.lanes(); i++) {
				this.collectors.add(new TransactionCollector(route.lane(i), this, this.transactional));
			}
		}
	}

	public HandlerLife life() {
		return this.life;
	}

	ReceiveObservations observations() {
		return this.observations;
	}

	/** Whether the handler settles its messages itself. */
	boolean isManual() {
		return this.manual;
	}

	public Route route() {
		return this.route;
	}

	@Nullable Deduplicator deduplicator() {
		return this.deduplicator;
	}

	/**
	 * Calls the handler with one message between its interceptors, unless it is a
	 * duplicate.
	 * @param redriven whether an operator has redriven it
	 */
	@Nullable CompletionStage<?> call(SingleCall call, boolean redriven) throws Exception {
		Interception interception = call.interception();
		if (interception == Interception.NONE) {
			return handle(call, redriven);
		}
		if (this.transactional != null) {
			return interception.aroundTransaction(this.route.id(), List.of(call.delivery()),
					() -> handle(call, redriven));
		}
		return interception.around(this.route.id(), List.of(call.delivery()), () -> handle(call, redriven));
	}

	private @Nullable CompletionStage<?> handle(SingleCall call, boolean redriven) throws Exception {
		if (this.transactional != null) {
			return this.transactional.handle(call.delivery(), call, redriven, call::duplicate);
		}
		return (this.deduplicator == null) ? this.handler.handle(call.delivery(), call)
				: this.deduplicator.handle(call.delivery(), call, redriven, call::duplicate);
	}

	public FailureHandling failures() {
		return this.failures;
	}

	List<LaneBatch> batches() {
		return this.batches;
	}

	/**
	 * Puts a delivery into the collector of its lane.
	 * @return {@code false} if each is handled by itself
	 */
	boolean collects(RoutedDelivery delivery) {
		if (this.collectors.isEmpty()) {
			return false;
		}
		if (intercept(delivery)) {
			this.collectors.get(this.route.laneIndex(delivery.delivery().topic())).add(delivery);
		}
		return true;
	}

	/**
	 * Asks the interceptors ahead of a batch. That is recorded like a call, since the
	 * message may crash them too.
	 * @return {@code false} if the session stopped before its turn, or it was withdrawn
	 */
	private boolean intercept(RoutedDelivery delivery) {
		CallRecorder recorder = this.route.registration().interceptors().isEmpty() ? CallRecorder.NONE : this.recorder;
		List<RoutedDelivery> received = delivery.received();
		try {
			recorder.called(received);
		}
		catch (CancellationException ex) {
			delivery.discarded();
			return false;
		}
		prepare(recorder, received, delivery::intercept);
		return !delivery.isWithdrawn();
	}

	/**
	 * Runs code of the application ahead of a batch, once the recorder knows of it. It
	 * may hang like a handler. Nothing runs if a message was withdrawn just now.
	 */
	void prepare(CallRecorder recorder, List<RoutedDelivery> received, Runnable work) {
		if (recorder == CallRecorder.NONE) {
			work.run();
			return;
		}
		AbandonableCall running = newCall(recorder, received);
		try {
			if (join(running, received)) {
				work.run();
			}
		}
		finally {
			running.endsAs(AbandonableCall.Ending.CUT_SHORT);
			running.returned(null);
		}
	}

	private AbandonableCall newCall(CallRecorder recorder, List<RoutedDelivery> received) {
		return new AbandonableCall(this.clock.now(), () -> recorder.returned(received));
	}

	private static boolean join(AbandonableCall running, List<RoutedDelivery> received) {
		boolean all = true;
		for (int i = 0; i < received.size(); i++) {
			all &= received.get(i).joins(running);
		}
		return all;
	}

	/** Replaces the broker's window as the reason why a batch cannot grow. */
	public void batchesEndWhen(BooleanSupplier full) {
		this.batches.forEach((batch) -> batch.endWhen(full));
	}

	/** Set before the route gets its first message from a source that records calls. */
	public void recordCalls(CallRecorder recorder) {
		this.recorder = recorder;
	}

	CallRecorder recorder() {
		return this.recorder;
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
		this.batches.forEach(LaneBatch::finish);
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
		return this.route.isIdle() && this.asynchronous.get() == 0;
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
		return this.route.running().size() + this.asynchronous.get();
	}

	/**
	 * Ends a route that has left the table, when it has nothing to handle any more.
	 * @return whether it has ended; no handler is called after that
	 */
	public boolean stopIfIdle() {
		return this.route.stopIfIdle() && this.asynchronous.get() == 0;
	}

	RouterStatistics statistics() {
		return this.statistics;
	}

	/**
	 * Hands a delivery to each of its routes.
	 * @return how many of them have been stopped and have not taken it
	 */
	public static int offer(List<RouteDispatch> routes, MqttDelivery delivery, @Nullable Settlement settlement) {
		int gone = 0;
		for (int i = 0; i < routes.size(); i++) {
			if (!routes.get(i).offer(delivery, settlement)) {
				gone++;
			}
		}
		return gone;
	}

	/**
	 * Hands a delivery to a lane of the route. Never blocks.
	 * @return {@code false} if the lane was stopped; the caller then has to take care of
	 * the delivery
	 */
	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	private boolean offer(MqttDelivery delivery, @Nullable Settlement settlement) {
		if (settlement == null && this.life.isStopping()) {
			// The session still receives, but only for its inbox.
			return false;
		}
		Lane lane = this.route.lane(delivery.topic());
		RoutedDelivery routed = new RoutedDelivery(this, delivery, settlement);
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
		}
		return true;
	}

	/**
	 * Runs the handler and settles according to the result. Nothing that the handler
	 * throws leaves this method, not even an {@link Error}: it is the message that has
	 * failed, not the connection.
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	void invoke(RoutedDelivery delivery) {
		CompletionStage<?> stage;
		FailureHandling.CallScope call = this.failures.beginCall(delivery);
		try (call) {
			stage = attempt(delivery);
		}
		catch (Throwable ex) {
			this.failures.failed(delivery, ex);
			return;
		}
		if (stage == null) {
			delivery.completed();
		}
		else {
			follow(delivery, stage);
		}
	}

	/**
	 * One attempt of the handler, observed. It includes the work that the return value
	 * stands for, sending the replies, and storing ignored durable publishes. A message
	 * that an interceptor skips is settled instead.
	 */
	@Nullable CompletionStage<?> attempt(HandlerCall call) throws Exception {
		CallRecorder recorder = this.recorder;
		if (recorder == CallRecorder.NONE) {
			return attemptUnrecorded(call, null);
		}
		List<RoutedDelivery> received = call.received();
		return recorded(received, (running) -> {
			if (running != null && !join(running, received)) {
				throw new AbandonableCall.AbandonedException();
			}
			return attemptUnrecorded(call, running);
		});
	}

	/** Runs work on messages as one call that is recorded and can be abandoned. */
	@Nullable CompletionStage<?> recorded(List<RoutedDelivery> received, RecordedWork work) throws Exception {
		return recorded(this.recorder, received, work);
	}

	/** Only the source of the route decides whether the call can be abandoned. */
	private @Nullable CompletionStage<?> recorded(CallRecorder recorder, List<RoutedDelivery> received,
			RecordedWork work) throws Exception {
		if (this.recorder == CallRecorder.NONE) {
			return work.run(null);
		}
		recorder.called(received);
		AbandonableCall running = newCall(recorder, received);
		CompletionStage<?> stage;
		try {
			stage = work.run(running);
		}
		catch (Throwable ex) {
			running.threw(ex);
			recorder.flush();
			throw ex;
		}
		return running.returned(stage);
	}

	/** The same for a redrive or a stored retry, which can always be abandoned. */
	@Nullable CompletionStage<?> attemptAgain(Redelivery call) throws Exception {
		// It is not recorded, and its crash is not that of the message before it.
		this.recorder.flush();
		AbandonableCall running = new AbandonableCall(this.clock.now(), () -> {
		});
		CompletionStage<?> stage;
		try {
			if (!call.joins(running)) {
				running.endsAs(AbandonableCall.Ending.CUT_SHORT);
				return running.returned(null);
			}
			stage = attemptUnrecorded(call, running);
		}
		catch (Throwable ex) {
			running.threw(ex);
			throw ex;
		}
		return running.returned(stage);
	}

	private @Nullable CompletionStage<?> attemptUnrecorded(HandlerCall delivery, @Nullable AbandonableCall running)
			throws Exception {
		if (delivery.skips()) {
			return null;
		}
		CompletionStage<?> returned;
		List<DurablePublishFuture> publishes;
		IgnoredPublishes ignored = IgnoredPublishes.start();
		try {
			returned = ReadOnlyWatch.during(() -> this.observations.attempt(delivery));
		}
		finally {
			publishes = ignored.stop();
		}
		CompletionStage<?> stage = (returned != null) ? complete(delivery, returned, running) : null;
		return (publishes != null) ? afterStoring(stage, publishes) : stage;
	}

	private static CompletionStage<?> afterStoring(@Nullable CompletionStage<?> stage,
			List<DurablePublishFuture> publishes) {
		return (stage != null) ? stage.thenCompose((done) -> IgnoredPublishes.stored(publishes))
				: IgnoredPublishes.stored(publishes);
	}

	private @Nullable CompletionStage<?> complete(HandlerCall attempt, CompletionStage<?> returned,
			@Nullable AbandonableCall running) throws Exception {
		CompletableFuture<?> stage = ReturnValues.resolve(returned).thenCompose((result) -> {
			CompletableFuture<Void> sent = this.replies.send(result, attempt, running);
			if (sent == null) {
				return CompletableFuture.completedFuture(null);
			}
			if (!this.manual) {
				attempt.received()
					.forEach((request) -> this.answered.add(request.settlement(), request.delivery(), sent));
			}
			return sent;
		});
		this.replies.awaitBacklog(stage);
		if (this.awaitCompletion) {
			this.life.await(stage);
			return null;
		}
		return stage;
	}

	/**
	 * Sends the replies of a message whose shared transaction has committed, and settles.
	 * @param published completes when the ignored durable publishes are stored
	 */
	void committed(RoutedDelivery delivery, MessageKeys.Verdict verdict, @Nullable CompletionStage<?> returned,
			@Nullable CompletableFuture<Void> published) {
		if (verdict == MessageKeys.Verdict.DUPLICATE) {
			delivery.duplicate();
			return;
		}
		if (verdict == MessageKeys.Verdict.REUSED) {
			this.failures.failed(delivery, Objects.requireNonNull(this.deduplicator).keyReused());
			return;
		}
		CompletionStage<?> stage;
		try {
			stage = (returned != null) ? reply(delivery, returned) : null;
		}
		catch (Throwable ex) {
			this.failures.failed(delivery, ex);
			return;
		}
		if (published != null) {
			stage = (stage != null) ? stage.thenCompose((done) -> published) : published;
		}
		if (stage == null) {
			delivery.completed();
		}
		else {
			follow(delivery, stage);
		}
	}

	/** No code of the application runs, so the journal is not told. */
	private @Nullable CompletionStage<?> reply(RoutedDelivery delivery, CompletionStage<?> returned) throws Exception {
		return recorded(CallRecorder.NONE, delivery.received(), (running) -> {
			if (running != null && !delivery.joins(running)) {
				throw new AbandonableCall.AbandonedException();
			}
			return complete(delivery, returned, running);
		});
	}

	/**
	 * Continues with the replies of a redelivered request whose handler has succeeded.
	 * @return whether it is such a request
	 */
	boolean resumes(RoutedDelivery delivery) {
		CompletableFuture<Void> sent = this.answered.resume(delivery.settlement(), delivery.delivery());
		if (sent != null && delivery.begins()) {
			follow(delivery, sent);
		}
		return sent != null;
	}

	/**
	 * Gives up a message that has crashed earlier processes.
	 * @return whether it is such a message
	 */
	boolean givesUp(RoutedDelivery delivery) {
		boolean crashes = this.recorder.crashesProcess(delivery);
		if (crashes && delivery.begins()) {
			this.failures.crashed(delivery);
		}
		return crashes;
	}

	/** The lane is done with a message. Its next call, if any, records that. */
	void ran(RoutedDelivery delivery) {
		if (this.recorder != CallRecorder.NONE && !this.route.lane(delivery.delivery().topic()).hasNext()) {
			this.recorder.flush();
		}
	}

	/** Counts a redrive or stored retry as active, so that a stop waits for it. */
	void track(CompletionStage<?> stage) {
		this.asynchronous.incrementAndGet();
		stage.whenComplete((value, failure) -> this.asynchronous.decrementAndGet());
	}

	void follow(RoutedDelivery delivery, CompletionStage<?> stage) {
		long place = this.failures.nextPlace();
		this.asynchronous.incrementAndGet();
		stage.whenComplete((value, failure) -> {
			if (failure != null) {
				this.failures.failedLater(delivery, place, Futures.unwrap(failure), this.asynchronous::decrementAndGet);
				return;
			}
			try {
				delivery.completed();
			}
			finally {
				this.asynchronous.decrementAndGet();
			}
		});
	}

	/** Gets its call, or {@code null} if the route's calls cannot be abandoned. */
	@FunctionalInterface
	interface RecordedWork {

		@Nullable CompletionStage<?> run(@Nullable AbandonableCall running) throws Exception;

	}

}
