package io.gobridge.mqtt.router.dispatch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.RouteCalls;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.DeliveryState;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.traffic.Arrival;
import io.gobridge.mqtt.router.traffic.ArrivalOutcome;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.transaction.UndoneTransactionException;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way through one route, whether it comes from the broker, the inbox or
 * the dead-letter store. Its {@link DeliveryProgress} decides which thread settles it,
 * and that thread tells the source.
 * <p>
 * Its progress is also the monitor for what an operator or a watch looks at: the current
 * call, probe and wait.
 */
public final class RoutedDelivery implements LaneTask, DeferredAcknowledgment.Target, Settlement.Participant {

	/**
	 * How long the messages behind a retry or probe wait for a manual handler that
	 * reports failures after its return. Without a wait, each probe would let all of them
	 * fail again. Without a limit, a handler that collects messages would never get more.
	 */
	private static final Duration ANSWER_WAIT = Duration.ofSeconds(1);

	private static final VarHandle CHARGE;

	static {
		try {
			CHARGE = MethodHandles.lookup().findVarHandle(RoutedDelivery.class, "charge", int.class);
		}
		catch (ReflectiveOperationException ex) {
			throw new ExceptionInInitializerError(ex);
		}
	}

	private final CallRunner runner;

	private final Recovery recovery;

	/** What its lane does with it. */
	private final Consumer<RoutedDelivery> turn;

	private final MqttDelivery delivery;

	private final @Nullable Settlement settlement;

	/** The same message on its way through another route. */
	private final Settlement.@Nullable Participant sibling;

	private final DeliveryProgress progress;

	/** Shows operators its outcome. */
	private final Arrival arrival;

	/**
	 * Whether an acknowledgement waits for its transaction, during a call or after it.
	 */
	private volatile boolean deferred;

	/** Of its latest attempt, unless that was in a batch or a shared transaction. */
	private volatile @Nullable AttemptAcknowledgment acknowledgment;

	/** Those of its latest attempt. */
	private volatile @Nullable IgnoredPublishes publishes;

	/**
	 * Completes when the next message of its order key may begin. It exists once a
	 * handler has returned work for which the key has to wait.
	 */
	private volatile @Nullable CompletableFuture<Void> work;

	/** Whether it is the redelivery of a message that its handler is done with. */
	private boolean answeredBefore;

	/** Completes when a probe that has returned is settled, or has failed. */
	private volatile @Nullable CompletableFuture<Void> answer;

	/** Its place among the stages of its route, from when its handler returned. */
	private volatile long place;

	/** Of the last attempt that was observed, has failed or may still fail. */
	private volatile @Nullable AttemptContext context;

	/** What the interceptors said; {@code null} until they are asked. */
	private @Nullable Interception interception;

	private int runningProbe;

	/** Its latest call, if it may be withdrawn. */
	private @Nullable AbandonableCall call;

	/** The times of its latest handler call that has ended. */
	private RouteCalls.@Nullable Call endedCall;

	/** The thread that is in a call with it. */
	private volatile @Nullable Thread caller;

	/** Ends its wait for a retry. */
	private @Nullable CompletableFuture<Void> withdrawal;

	/** Rolls back the open shared transaction of which it is the latest message. */
	private @Nullable Runnable sharedCall;

	/** Whether it may share no transaction any more. */
	private boolean singledOut;

	/** Bytes charged to the lane at QoS 0, until the handler is done. */
	private int charge;

	/** Negative until the lane has asked for it. */
	private int contentSize = -1;

	RoutedDelivery(CallRunner runner, Recovery recovery, Consumer<RoutedDelivery> turn, MqttDelivery delivery,
			@Nullable Settlement settlement, Arrival arrival) {
		this.runner = runner;
		this.recovery = recovery;
		this.turn = turn;
		this.delivery = delivery;
		this.settlement = settlement;
		this.arrival = arrival;
		this.progress = (settlement != null) ? settlement.progress() : new DeliveryProgress();
		this.sibling = (settlement != null) ? settlement.join(this) : null;
	}

	/** Returns whether the account of the lane has room for this QoS 0 message. */
	boolean charge(InboundMemory.Account account) {
		int bytes = account.charge(this.delivery);
		this.charge = Math.max(bytes, 0);
		return bytes != InboundMemory.Account.REFUSED;
	}

	/** The bytes that conversion reads: those of the payload, or of its inflated form. */
	int contentSize() {
		if (this.contentSize < 0) {
			this.contentSize = Math.max(this.delivery.payload().length,
					route().registration().content().inflatedSize(this.delivery));
		}
		return this.contentSize;
	}

	int charged() {
		return this.charge;
	}

	void releaseCharge() {
		if (this.charge != 0) {
			lane().memory().release((int) CHARGE.getAndSet(this, 0));
		}
	}

	@Override
	public int redeliverableBytes() {
		return (this.delivery.qos() == 1 && this.settlement != null && !isOwed()) ? InboundMemory.weight(this.delivery)
				: 0;
	}

	@Override
	public String laneKey() {
		return route().orderKey(this.delivery.topic());
	}

	@Override
	public int waitingLimit() {
		int limit = (this.settlement != null) ? this.settlement.waitingLimit() : Integer.MAX_VALUE;
		return (limit != Integer.MAX_VALUE) ? limit / route().lanes() : limit;
	}

	@Override
	public void waitOnDisk(CompletionStage<?> until) {
		if (this.settlement != null) {
			this.settlement.waitOnDisk(until);
		}
	}

	@Override
	public Settlement.@Nullable Participant sibling() {
		return this.sibling;
	}

	@Override
	public MqttDelivery delivery() {
		return this.delivery;
	}

	/** Whether neither broker nor inbox has a copy. Its QoS does not tell. */
	public boolean isAtMostOnce() {
		return this.settlement == null;
	}

	@Override
	public boolean stale() {
		return this.settlement != null && this.settlement.isStale();
	}

	@Override
	public void discarded() {
		releaseCharge();
		this.arrival.givenBack();
		// A QoS 1 or QoS 2 packet stays unacknowledged: the broker still has it.
		if (this.settlement == null) {
			this.runner.statistics().shed(RouterStatistics.Shed.CLOSING);
		}
		else if (isRedriven()) {
			leave();
		}
		else if (this.singledOut && (this.runner.life().isStopped() || !this.runner.life().mayBegin())) {
			// It may have begun, and then a QoS 2 redelivery would wait for it for good.
			leave();
		}
	}

	@Override
	@RunsOn(RunsOn.Kind.HANDLER)
	public void run() {
		abortOnError(List.of(this), () -> this.turn.accept(this));
	}

	/**
	 * An error of the engine, not the handler, would leave messages unsettled for good.
	 */
	public static void abortOnError(List<RoutedDelivery> deliveries, Runnable work) {
		try {
			work.run();
		}
		catch (Error ex) {
			deliveries.forEach((delivery) -> delivery.settledOrUnwritten(ex));
			throw ex;
		}
	}

	/** Calls the handler, and settles or recovers according to the outcome. */
	void handle() {
		// A lane waits for the future of a batch handler, also in a batch of one.
		boolean awaits = route().definition().handler() instanceof BatchRouteHandler;
		this.runner.callSingle(this, beginCall(), awaits, this::ended);
	}

	CallScope beginCall() {
		return this.recovery.beginCall(this);
	}

	void failed(Throwable failure) {
		this.recovery.failed(this, UndoneTransactionException.explain(failure));
	}

	/** Its call has ended, as {@link CallRunner.Outcome} tells. */
	void ended(@Nullable CompletionStage<?> stage, @Nullable Throwable failure) {
		if (failure != null) {
			failed(failure);
		}
		else if (stage != null) {
			CompletableFuture<Void> unfinished = this.work;
			if (unfinished != null && !unfinished.isDone()) {
				lane().holdKey(laneKey(), unfinished);
			}
			follow(stage, this.recovery.nextPlace());
		}
		else {
			completed();
		}
	}

	/**
	 * Settles a redelivery without a call, once the replies and publishes of the
	 * handler's earlier call are sent.
	 */
	void resume(CompletionStage<?> sent) {
		this.answeredBefore = true;
		ended(sent, null);
	}

	/** Its handler has returned a stage, which the next message of its key waits for. */
	void returnedWork() {
		// A retry continues the wait that the first attempt has begun.
		if (this.work == null) {
			this.work = new CompletableFuture<>();
		}
	}

	/** Lets the next message of its key begin. */
	void endWork() {
		CompletableFuture<Void> unfinished = this.work;
		if (unfinished != null) {
			unfinished.complete(null);
		}
	}

	/** Returns {@link #endWork}, or {@code null} if its key does not wait. */
	@Nullable Runnable workEnding() {
		CompletableFuture<Void> unfinished = this.work;
		return (unfinished != null && !unfinished.isDone()) ? this::endWork : null;
	}

	private void follow(CompletionStage<?> stage, long place) {
		AtomicInteger stages = route().stages();
		stages.incrementAndGet();
		stage.whenComplete((value, failure) -> {
			if (failure != null) {
				this.runner.tell(failure);
				// Its key waits through the retries, unless the inbox holds the key for
				// them.
				this.recovery.failedLater(this, place, UndoneTransactionException.explain(Futures.unwrap(failure)),
						() -> {
							endWork();
							stages.decrementAndGet();
						});
				return;
			}
			try {
				completed();
			}
			finally {
				// A failure that the handler has reported is being followed now.
				if (this.progress.state() != DeliveryState.WAITING) {
					endWork();
				}
				stages.decrementAndGet();
			}
		});
	}

	/**
	 * Whether its handler may begin, or continue with what it has begun together with
	 * others.
	 */
	public boolean begins() {
		if (this.runner.life().mayBegin() && (this.settlement == null || this.settlement.begin(this))) {
			return true;
		}
		stale();
		discarded();
		return false;
	}

	/** Returns whether the call may take place; otherwise it was withdrawn just now. */
	boolean joins(AbandonableCall call) {
		synchronized (this.progress) {
			this.progress.move(DeliveryState.AWAITS_COMMIT, DeliveryState.RUNNING);
			this.call = call;
			return !isWithdrawn();
		}
	}

	void enterCall() {
		this.caller = Thread.currentThread();
	}

	/**
	 * An abandoned call may end while its successor has the rest of the batch.
	 * @param handlerCall the call's times, or {@code null} if it was not the handler's
	 */
	void leaveCall(RouteCalls.@Nullable Call handlerCall) {
		if (handlerCall != null) {
			this.endedCall = handlerCall;
		}
		if (this.caller == Thread.currentThread()) {
			this.caller = null;
		}
	}

	public RouteCalls.@Nullable Call endedCall() {
		return this.endedCall;
	}

	/** Whether a thread is in a call with it, whose stack can be shown. */
	public boolean hasStack() {
		return this.caller != null;
	}

	/** Whether its call has caused the stop of the application. */
	public boolean isExiting() {
		Thread thread = this.caller;
		return thread != null && lane().isExiting(thread);
	}

	/** Where its call is now; empty if no thread is in one. */
	public List<StackTraceElement> stack() {
		Thread thread = this.caller;
		List<StackTraceElement> stack = (thread != null) ? List.of(thread.getStackTrace()) : List.of();
		// The thread may have moved on to another message.
		return (this.caller == thread) ? stack : List.of();
	}

	/** Its latest call, unless the route has no inbox. */
	public @Nullable AbandonableCall call() {
		synchronized (this.progress) {
			return this.call;
		}
	}

	/**
	 * Since when its handler has it: in a call, or to acknowledge it by hand.
	 * @return {@code null} while it waits, and once it is settled
	 */
	public @Nullable Instant runningSince() {
		AbandonableCall call = call();
		return (call != null && isRunning() && this.progress.state() != DeliveryState.AWAITS_COMMIT) ? call.since()
				: null;
	}

	/** Whether its handler has it, or an open transaction that it shares. */
	public boolean isRunning() {
		AbandonableCall call = call();
		return call != null && !call.isAbandoned() && !isSettled()
				&& (call.isRunning() || this.progress.state() == DeliveryState.AWAITS_ACK);
	}

	/**
	 * Its source has taken it back for good: ends its wait, and ignores what follows.
	 * @param abandons whether a call that it is in is abandoned
	 */
	public void withdraw(boolean abandons) {
		AbandonableCall call;
		CompletableFuture<Void> withdrawal;
		synchronized (this.progress) {
			this.progress.moveTo(DeliveryState.WITHDRAWN);
			call = this.call;
			withdrawal = this.withdrawal;
		}
		if (abandons && call != null) {
			call.abandon(lane()::execute);
		}

		if (withdrawal != null) {
			withdrawal.complete(null);
		}
	}

	/**
	 * Whether it has come straight from the broker, and not from the inbox or a store.
	 */
	public boolean isLive() {
		return this.settlement == null || this.settlement.isLive();
	}

	Arrival arrival() {
		return this.arrival;
	}

	public boolean isWithdrawn() {
		return this.progress.state() == DeliveryState.WITHDRAWN;
	}

	/** Completes when it is withdrawn. For one wait at a time. */
	public CompletionStage<Void> withdrawal() {
		synchronized (this.progress) {
			this.withdrawal = isWithdrawn() ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
			return this.withdrawal;
		}
	}

	/** Asks the interceptors, unless they have answered before. */
	Interception intercept() {
		if (this.interception == null || this.interception.hasFailed()) {
			this.interception = Interception.of(route().registration(), this.delivery);
		}
		return this.interception;
	}

	Interception interception() {
		return Objects.requireNonNull(this.interception);
	}

	/** The groups that the interceptors have given it, as far as they were asked. */
	public Object group() {
		return ((this.interception != null && !this.interception.hasFailed()) ? this.interception : Interception.NONE)
			.group();
	}

	/** Settles a message that an interceptor refuses, and returns whether it did. */
	boolean skips() {
		if (intercept() != Interception.SKIPPED) {
			return false;
		}
		if (settles()) {
			route().registration().countSkipped();
			release(ArrivalOutcome.SKIPPED);
		}
		return true;
	}

	@Override
	public Object orderKey() {
		return List.of(route().registration().identity(), route().orderKey(this.delivery.topic()));
	}

	@Override
	public String routeId() {
		return route().id();
	}

	void countAttempt() {
		this.acknowledgment = null;
		this.progress.beginAttempt();
	}

	/** The same for an attempt whose handler may settle. */
	AttemptAcknowledgment beginAttempt() {
		AttemptAcknowledgment next = new AttemptAcknowledgment(this);
		this.acknowledgment = next;
		this.progress.beginAttempt();
		return next;
	}

	/**
	 * Returns whether its handler has reported a failure, which it now cannot any more.
	 */
	private boolean endAttempt() {
		AttemptAcknowledgment latest = this.acknowledgment;
		return latest != null && latest.end();
	}

	/** An attempt has failed, and another may follow. */
	public void waits() {
		endAttempt();
		this.arrival.unlessEnded(ArrivalOutcome.RETRYING);
		this.progress.moveTo(DeliveryState.WAITING);
	}

	public DeliveryProgress progress() {
		return this.progress;
	}

	/** Its turn in a shared transaction has come. */
	void beginSharedCall(Runnable rollBack) {
		synchronized (this.progress) {
			countAttempt();
			this.sharedCall = rollBack;
		}
	}

	/** Another message has its turn, or the transaction has ended. */
	void endSharedCall() {
		synchronized (this.progress) {
			this.sharedCall = null;
			this.progress.moveTo(DeliveryState.AWAITS_COMMIT);
		}
	}

	private @Nullable Runnable sharedCall() {
		synchronized (this.progress) {
			return this.sharedCall;
		}
	}

	/** Tells the message that holds up a shared transaction, also without an inbox. */
	public boolean isInSharedCall() {
		return sharedCall() != null;
	}

	/** Its call is stuck: frees the locks of earlier messages in the same transaction. */
	public void rollBackEarlierCalls() {
		Runnable rollBack = sharedCall();
		if (rollBack != null) {
			rollBack.run();
		}
	}

	void singleOut() {
		this.singledOut = true;
	}

	/** Whether its source delivers it again unless it is settled. */
	boolean canComeAgain() {
		return this.settlement != null && this.settlement.canRedeliver();
	}

	/**
	 * Leaves a message that was rolled back to the broker, if its connection has ended.
	 * Having begun, it would otherwise be repeated here and come again too. At QoS 2, the
	 * redelivery waits for this one instead.
	 * @return whether it did
	 */
	boolean leavesToNextConnection() {
		boolean leaves = this.singledOut && this.delivery.qos() == 1 && canComeAgain() && !isOwed();
		if (leaves) {
			leave();
		}
		return leaves;
	}

	private void leave() {
		if (takeSettlement()) {
			leaveAndTell();
		}
	}

	boolean isSingledOut() {
		return this.singledOut;
	}

	public void beginProbe() {
		synchronized (this.progress) {
			this.runningProbe = this.progress.countProbe();
		}
	}

	public void endProbe() {
		synchronized (this.progress) {
			this.runningProbe = 0;
		}
	}

	/** Lets the next process know how far it has come. May wait for the disk. */
	public void flushProgress() {
		this.runner.recorder().flush();
	}

	/** The number of the probe that its handler is working on, or 0. */
	public int runningProbe() {
		synchronized (this.progress) {
			return this.runningProbe;
		}
	}

	public int probes() {
		return this.progress.probes();
	}

	/** Calls the handler again, and waits for one that completes later. */
	public void callAgain(CallScope scope, CallRunner.Outcome outcome) {
		boolean awaitsAnswer = runningProbe() > 0 && this.progress.failsLate() && this.runner.isManual();
		this.runner.callSingle(this, scope, true, (none, thrown) -> {
			if (thrown != null) {
				outcome.ended(null, thrown);
			}
			else if (awaitsAnswer) {
				awaitAnswer(outcome);
			}
			else {
				reportAnswer(outcome);
			}
		});
	}

	private void awaitAnswer(CallRunner.Outcome outcome) {
		CompletableFuture<Void> answer = new CompletableFuture<>();
		this.answer = answer;
		if (!isSettled() && unthrownFailure() == null) {
			waitInLane(ANSWER_WAIT, answer, (elapsed) -> reportAnswer(outcome));
		}
		else {
			reportAnswer(outcome);
		}
	}

	private void reportAnswer(CallRunner.Outcome outcome) {
		Throwable late = unthrownFailure();
		if (late != null) {
			this.runner.failedLate(this, late);
		}
		outcome.ended(null, late);
	}

	/**
	 * Makes the calling worker wait, as the last action of its step. A lane that takes
	 * turns has neither a turn nor a thread meanwhile.
	 * @param then is told {@code false} if the wait was cancelled, or the session stops
	 */
	public void waitInLane(Duration delay, CompletionStage<?> cancelled, Consumer<Boolean> then) {
		HandlerLife life = this.runner.life();
		if (!route().takesTurns()) {
			then.accept(life.waitBeforeRetry(delay, cancelled));
			return;
		}
		CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
		cancelled.thenRun(() -> elapsed.complete(false));
		Runnable withdraw = life.whenStopping(() -> elapsed.complete(false));
		SessionLoop.Cancellable timer = this.runner.loop().schedule(() -> elapsed.complete(true), delay);
		Worker.current().suspend(elapsed, () -> abortOnError(List.of(this), () -> {
			withdraw.run();
			timer.cancel();
			then.accept(elapsed.getNow(false));
		}));
	}

	private void answered() {
		CompletableFuture<Void> answer = this.answer;
		if (answer != null) {
			answer.complete(null);
		}
	}

	void observed(Observation observation) {
		this.context = new AttemptContext(named(), observation, null);
	}

	/**
	 * Keeps the diagnostic context of the thread for what is logged about this delivery
	 * later. An observation ends with the attempt, and takes its trace off the thread.
	 */
	void keepDiagnosticContext() {
		this.context = context().withDiagnostics();
	}

	/**
	 * What is known on every thread that does something for this delivery.
	 */
	@Override
	public AttemptContext context() {
		AttemptContext kept = this.context;
		return (kept != null) ? kept : new AttemptContext(named(), null, null);
	}

	@Override
	public int attempts() {
		return this.progress.attempts();
	}

	/** Whether it is a redrive or a stored retry. */
	public boolean isRedriven() {
		return this.settlement != null && this.settlement.origin() != Settlement.Origin.BROKER;
	}

	/**
	 * Only an operator, and no stored retry, decides that a reused key is a new message.
	 */
	public boolean isRedrivenByOperator() {
		return this.settlement != null && this.settlement.origin() == Settlement.Origin.REDRIVE;
	}

	/**
	 * Whether the broker still waits for the acknowledgement, so that it is worth trying
	 * further to send one.
	 */
	public boolean isOwed() {
		return this.settlement != null && this.settlement.isOwed();
	}

	@Override
	public boolean isSettled() {
		return !this.progress.state().isOpen();
	}

	/** Whether its source knows that the route is done with it. */
	public boolean isAcknowledged() {
		return this.progress.state() == DeliveryState.SETTLED;
	}

	/** Returns {@code true} once for a message, however often it was held. */
	private boolean settles() {
		boolean settles = this.progress.moveTo(DeliveryState.SETTLING);
		answered();
		return settles;
	}

	/**
	 * The handler has succeeded: settles, without anybody asking for the result.
	 */
	void succeeded() {
		if (settles()) {
			handled();
		}
	}

	/**
	 * Releases a handled message as soon as the publishes that its handler has ignored
	 * are confirmed, or kept as dead letters. The caller has taken the settlement.
	 * @return completes when the message is released or left; {@code null} if it has been
	 * released at once
	 */
	private @Nullable CompletableFuture<Boolean> handled() {
		CompletableFuture<Void> published = keepPublishes();
		if (published == null) {
			route().registration().countHandled();
			this.recovery.succeeded(this);
			release(ArrivalOutcome.HANDLED);
			return null;
		}
		this.recovery.succeeded(this);
		if (this.settlement != null) {
			this.settlement.handlerReturned();
		}
		// A late manual acknowledgement may follow the redelivery, and the packet
		// identifier may then belong to another message.
		if (!this.runner.isManual() || isOwed()) {
			this.runner.answered(this, published);
		}
		AtomicInteger stages = route().stages();
		stages.incrementAndGet();
		return published.handle((none, unkept) -> {
			try {
				abortOnError(List.of(this), (unkept == null) ? this::releaseAsHandled : this::leaveAndTell);
				return unkept == null;
			}
			finally {
				stages.decrementAndGet();
			}
		});
	}

	private void releaseAsHandled() {
		route().registration().countHandled();
		release(ArrivalOutcome.HANDLED);
	}

	void waitsFor(IgnoredPublishes ignored) {
		this.publishes = ignored;
	}

	private @Nullable CompletableFuture<Void> keepPublishes() {
		IgnoredPublishes ignored = this.publishes;
		return (ignored != null) ? ignored.keep() : null;
	}

	/**
	 * Extends the sending of its replies by the publishes that its handler has ignored.
	 */
	CompletableFuture<Void> withPublishes(CompletableFuture<Void> replies) {
		IgnoredPublishes ignored = this.publishes;
		return (ignored == null || ignored.isEmpty()) ? replies
				: replies.thenCompose((sent) -> Objects.requireNonNullElse(ignored.keep(), replies));
	}

	/**
	 * The route has handled the message before: settles it without counting it as
	 * handled.
	 */
	void duplicate(Verdict verdict) {
		if (settles()) {
			route().registration().countDuplicate();
			// A replay that begins after the original would take a device's copy for new.
			// A key cannot tell copies of one millisecond apart, but a first attempt has
			// not met its own key.
			boolean first = !isRedriven() && !this.delivery.duplicate() && !this.progress.isRetried();
			if (this.settlement != null && (verdict == Verdict.COPY || first)) {
				this.settlement.leaveOutOfReplays(LeftOut.DROPPED);
			}
			release(ArrivalOutcome.DUPLICATE);
		}
	}

	public CompletableFuture<SettlementResult> acknowledge() {
		return isUndecided() ? DeferredAcknowledgment.acknowledge(this) : alreadySettled();
	}

	boolean isUndecided() {
		return !isSettled() && !this.deferred;
	}

	@Override
	public Executor callers() {
		return this.runner.callers();
	}

	@Override
	public boolean hasLostConnection() {
		return this.settlement != null && !isOwed();
	}

	@Override
	public void acknowledgmentDeferred() {
		this.deferred = true;
	}

	@Override
	public void acknowledgmentRolledBack() {
		// The latest attempt, whichever has acknowledged: it could not settle meanwhile.
		AttemptAcknowledgment latest = this.acknowledgment;
		if (latest != null && this.runner.isManual()) {
			latest.rolledBack();
		}
		this.deferred = false;
		recoverIfReturned();
	}

	/** The handler has completed without failure. */
	public void completed() {
		if ((!this.runner.isManual() || this.answeredBefore) && !endAttempt()) {
			succeeded();
			return;
		}
		releaseCharge();
		if (!isSettled()) {
			if (this.settlement != null && unthrownFailure() == null) {
				letOthersFollow(this.settlement);
			}
			this.place = this.recovery.nextPlace();
			this.progress.moveTo(DeliveryState.AWAITS_ACK);
			recoverIfReturned();
		}
	}

	private void letOthersFollow(Settlement settlement) {
		if (this.progress.failsLate()) {
			this.runner.loop().schedule(settlement::handlerReturned, ANSWER_WAIT);
		}
		else {
			settlement.handlerReturned();
		}
	}

	boolean hasReportedFailure() {
		AttemptAcknowledgment latest = this.acknowledgment;
		return latest != null && latest.isReported();
	}

	/** What its handler has reported, or the rollback of its acknowledgement. */
	@Nullable Throwable unthrownFailure() {
		AttemptAcknowledgment latest = this.acknowledgment;
		return (latest != null && isUndecided()) ? latest.failure() : null;
	}

	/**
	 * Treats such a failure like that of a stage. Until the handler has returned, that is
	 * left to the end of its call.
	 */
	void recoverIfReturned() {
		answered();
		// A later delivery continues the progress of one that was parked.
		if (stale()) {
			return;
		}
		Throwable failure;
		synchronized (this.progress) {
			failure = unthrownFailure();
			if (failure == null || !this.progress.move(DeliveryState.AWAITS_ACK, DeliveryState.WAITING)) {
				return;
			}
		}
		if (endAttempt()) {
			this.progress.failedLate();
		}
		this.runner.failedLate(this, failure);
		follow(CompletableFuture.failedFuture(failure), this.place);
	}

	@Override
	public CompletableFuture<SettlementResult> acknowledgeNow() {
		if (!settles()) {
			return alreadySettled();
		}

		CompletableFuture<Boolean> waiting = handled();
		return inContext((waiting == null) ? result() : Futures.completingOn(callers(), waiting.thenCompose(
				(released) -> released ? result() : CompletableFuture.completedFuture(SettlementResult.STALE))));
	}

	public CompletableFuture<SettlementResult> reject(String reason) {
		return this.deferred ? alreadySettled() : forApplication(this.recovery.rejected(this, reason));
	}

	public CompletableFuture<SettlementResult> redeliver() {
		return this.deferred ? alreadySettled() : forApplication(this.recovery.redeliver(this));
	}

	/** A recovery may end on a store's thread, which serves other sessions too. */
	private CompletableFuture<SettlementResult> forApplication(CompletableFuture<SettlementResult> recovered) {
		return DeferredAcknowledgment.guard(inContext(Futures.completingOn(callers(), recovered)), this);
	}

	/**
	 * The callbacks that the application attaches to a settlement run in the context of
	 * the delivery too. The future of the packet may be shared with other routes.
	 */
	private CompletableFuture<SettlementResult> inContext(CompletableFuture<SettlementResult> result) {
		if (result.isDone()) {
			return result;
		}
		AttemptContext carried = context();
		CompletableFuture<SettlementResult> own = new CompletableFuture<>();
		result.whenComplete((settled, failure) -> carried.run(() -> Futures.complete(own, settled, failure)));
		return own;
	}

	/**
	 * Takes the right to settle.
	 * @return whether the caller has it; nobody else settles then
	 */
	public boolean takeSettlement() {
		releaseCharge();
		return settles();
	}

	public CompletableFuture<SettlementResult> alreadySettled() {
		this.runner.statistics().result(SettlementResult.ALREADY_SETTLED);
		return CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED);
	}

	/**
	 * Acknowledges on behalf of this route, once it has taken the settlement.
	 */
	void release(ArrivalOutcome outcome) {
		this.arrival.ended(outcome);
		this.progress.moveTo(DeliveryState.SETTLED);
		releaseCharge();
		if (this.settlement != null) {
			try {
				if (outcome == ArrivalOutcome.DEAD_LETTERED || outcome == ArrivalOutcome.RETRY_LATER) {
					this.settlement.leaveOutOfReplays(LeftOut.MOVED);
				}
				this.recovery.released(this);
			}
			finally {
				// Nobody else may settle it any more.
				this.settlement.settledByRoute();
			}
		}
	}

	/**
	 * Something has gone wrong that may have cut the settlement short, such as a stack
	 * overflow in the handler that settled.
	 */
	public void settledOrUnwritten(Throwable failure) {
		releaseCharge();
		if (this.settlement != null) {
			this.settlement.abort(failure);
		}
	}

	public CompletableFuture<SettlementResult> releaseAndTell(ArrivalOutcome outcome) {
		release(outcome);
		return result();
	}

	private CompletableFuture<SettlementResult> result() {
		return (this.settlement != null) ? this.settlement.result()
				: CompletableFuture.completedFuture(SettlementResult.WRITTEN);
	}

	/**
	 * Leaves the packet to the broker, once this route has taken the settlement, and with
	 * it what follows on the same topic.
	 */
	public CompletableFuture<SettlementResult> leaveAndTell() {
		this.progress.moveTo(DeliveryState.LEFT);
		this.arrival.givenBack();
		if (this.settlement != null) {
			this.settlement.leave(this);
		}
		return CompletableFuture.completedFuture(SettlementResult.STALE);
	}

	public Route route() {
		return this.runner.route();
	}

	public Lane lane() {
		return route().lane(this.delivery.topic());
	}

	DeliveryContext named() {
		return route().context().on(this.delivery.topic());
	}

	public @Nullable Settlement settlement() {
		return this.settlement;
	}

}
