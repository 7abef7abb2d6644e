package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.DurablePublishFuture;
import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.publish.PublishStage;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRouteHandler;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.router.settlement.AnsweredRequests;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.transaction.CommitGuard;
import io.gobridge.mqtt.transaction.FailureNotes;
import io.gobridge.mqtt.transaction.RollbackDetector;
import org.jspecify.annotations.Nullable;

/**
 * Makes every call to the handler of one route. Each call passes through these layers,
 * outermost first:
 * <ul>
 * <li>It is recorded in the crash journal ({@link CallRecorder}).
 * <li>It is registered so that an operator can abandon it if it hangs.
 * <li>Its durable publishes are collected. If the handler ignores the result of such a
 * publish, the attempt waits until the publish is stored. For any other ignored publish,
 * only the settlement waits ({@link IgnoredPublishes}).
 * <li>It is observed, its commits are guarded, and it runs inside the interceptors.
 * </ul>
 * <p>
 * A method that takes an {@link Outcome} must be the last thing that a step of a
 * {@link Worker} does. The outcome is reported exactly once: on the same thread, or on
 * the thread that takes over after a wait or an abandoned call. This class catches
 * everything that the application throws, even an {@link Error}.
 */
public final class CallRunner {

	private final Route route;

	private final MqttRouteHandler handler;

	private final @Nullable TransactionalHandler transactional;

	private final RouterContext context;

	private final HandlerLife life;

	private final ReplyHandling replies;

	private final AnsweredRequests answered;

	/** Whether the whole lane waits for returned work and its replies. */
	private final boolean awaitCompletion;

	/** Whether only the message's order key waits, and only for the work. */
	private final boolean awaitsByKey;

	private volatile CallRecorder recorder = CallRecorder.NONE;

	CallRunner(RouterContext context, Route route, HandlerLife life, ReplyHandling replies, AnsweredRequests answered) {
		this.route = route;
		this.handler = route.definition().handler();

		this.transactional = route.registration().transactionalHandler();
		this.context = context;
		this.life = life;
		this.replies = replies;
		this.answered = answered;
		Boolean own = route.definition().awaitCompletion();
		Boolean awaits = (own != null) ? own : context.settings().awaitCompletion();
		this.awaitCompletion = Boolean.TRUE.equals(awaits);
		this.awaitsByKey = awaits == null && !(this.handler instanceof BatchRouteHandler);
	}

	Route route() {
		return this.route;
	}

	HandlerLife life() {
		return this.life;
	}

	SessionClock clock() {
		return this.context.clock();
	}

	SessionLoop loop() {
		return this.context.loop();
	}

	Executor callers() {
		return this.context.ports().callers();
	}

	RouterStatistics statistics() {
		return this.context.statistics();
	}

	CallRecorder recorder() {
		return this.recorder;
	}

	void recordCalls(CallRecorder recorder) {
		this.recorder = recorder;
	}

	/** Whether the handler acknowledges its messages itself. */
	boolean isManual() {
		return this.route.definition().ackMode() == AckMode.MANUAL;
	}

	/**
	 * Makes one attempt with one message. The attempt includes the asynchronous work that
	 * the handler returns, and the sending of its replies. It also includes storing the
	 * durable publishes whose results the handler has ignored.
	 * @param awaits whether the outcome waits for a stage that the handler returns
	 */
	void callSingle(RoutedDelivery delivery, CallScope scope, boolean awaits, Outcome outcome) {
		List<RoutedDelivery> deliveries = List.of(delivery);
		CallRun run = new CallRun(this, deliveries, this.recorder, scope, outcome);
		run.callHandler(awaits, (running) -> {
			join(running, deliveries);
			return delivery.skips() ? null : attempt(
					new HandlerCall(deliveries, delivery.attempts(), (call) -> handle(deliveries)), run, running);
		});
	}

	private @Nullable CompletionStage<?> handle(List<RoutedDelivery> single) throws Exception {
		RoutedDelivery delivery = single.get(0);
		AttemptAcknowledgment acknowledgment = delivery.beginAttempt();
		try {
			CompletionStage<?> stage = intercepted(single, () -> invoke(delivery, acknowledgment));
			if (stage == null) {
				// Checks for a rolled-back acknowledgement only after the interceptors
				// have run, since an interceptor may be the one that ends the
				// transaction.
				throwIfFailed(delivery);
			}
			else {
				// Keeps the logging context, since the stage may fail on any thread.
				delivery.keepDiagnosticContext();
			}
			return stage;
		}
		catch (Throwable ex) {
			delivery.keepDiagnosticContext();
			throw ex;
		}
	}

	private @Nullable CompletionStage<?> invoke(RoutedDelivery delivery, AttemptAcknowledgment acknowledgment)
			throws Exception {
		MqttDelivery message = CallDelivery.of(delivery.delivery());
		CompletionStage<?> stage = (this.transactional != null) ? this.transactional.handle(message, acknowledgment,
				delivery.isRedrivenByOperator(), delivery::duplicate) : this.handler.handle(message, acknowledgment);
		if (delivery.hasReportedFailure()) {
			throwIfFailed(delivery);
		}
		if (stage != null && this.awaitsByKey && !(stage instanceof PublishStage)) {
			delivery.returnedWork();
		}
		return stage;
	}

	private static void throwIfFailed(RoutedDelivery delivery) throws Exception {
		Throwable failure = delivery.unthrownFailure();
		if (failure != null) {
			Futures.rethrow(failure);
		}
	}

	/**
	 * Records a failure that the handler has reported after it returned. The call's
	 * observation has ended by then, so the failure gets a new observation.
	 */
	void failedLate(RoutedDelivery delivery, Throwable failure) {
		try {
			this.context.ports()
				.observations()
				.attempt(new HandlerCall(List.of(delivery), delivery.attempts() - 1, (call) -> {
					delivery.keepDiagnosticContext();
					return CompletableFuture.failedFuture(failure);
				}));
		}
		catch (Exception ex) {
			throw new IllegalStateException("Only a handler throws, and none was called", ex);
		}
		tell(failure);
	}

	/**
	 * Prepares one attempt with a batch.
	 * @param values converts the messages. It runs inside the interceptors, since
	 * converters need the context that interceptors set up, such as a tenant
	 */
	HandlerCall batch(List<RoutedDelivery> deliveries, Callable<List<Object>> values, RollbackDetector detector) {
		return new HandlerCall(deliveries, deliveries.get(0).attempts(), (call) -> {
			deliveries.forEach(RoutedDelivery::countAttempt);
			return intercepted(deliveries, () -> invoke(call, values.call(), detector));
		});
	}

	/**
	 * Makes an attempt that {@link #batch} has prepared, and waits for a stage that the
	 * handler returns.
	 */
	void callBatch(HandlerCall batch, CallScope scope, Outcome outcome) {
		List<RoutedDelivery> deliveries = batch.received();
		CallRun run = new CallRun(this, deliveries, this.recorder, scope, outcome);
		run.callHandler(true, (running) -> {
			join(running, deliveries);
			return attempt(batch, run, running);
		});
	}

	private @Nullable CompletionStage<?> invoke(HandlerCall call, List<Object> values, RollbackDetector detector)
			throws Exception {
		if (this.transactional != null) {
			// The RollbackDetector is not needed here, since the engine begins this
			// transaction itself and knows whether it commits.
			TransactionalHandler.Committed committed = this.transactional.handle(
					values.stream().map(TransactedMessage.class::cast).toList(), call.first().isRedrivenByOperator());
			call.committed(committed.verdicts());
			return committed.replies();
		}
		detector.start();
		try {
			CompletionStage<?> stage = ((BatchRouteHandler) this.handler).handle(values);
			if (stage != null) {
				detector.continuesElsewhere();
			}
			return stage;
		}
		finally {
			// Stops watching here, since a rollback of an interceptor's transaction says
			// nothing about the handler's work.
			detector.stop();
		}
	}

	/**
	 * Runs a {@link SharedTransaction} as one call. Each message is attached to the call
	 * just before the handler gets it, and has its own observation in
	 * {@link #callShared}.
	 * @param outcome gets a stage that completes once the durable publishes whose results
	 * the handler has ignored are stored
	 */
	void share(List<RoutedDelivery> deliveries, Work transaction, CallScope scope, Outcome outcome) {
		AtomicReference<@Nullable CompletionStage<?>> published = new AtomicReference<>();
		CallRun run = new CallRun(this, deliveries, this.recorder, scope,
				(none, failure) -> outcome.ended(published.get(), failure));
		run.callHandler(false, (running) -> {
			join(running, deliveries.subList(0, 1));
			HandlerPublishes handlerPublishes = HandlerPublishes.start(ignoredPublishes(deliveries));
			try {
				// If the transaction fails, its messages are repeated singly.
				return intercepted(deliveries, () -> transaction.run(running));
			}
			finally {
				List<DurablePublishFuture> publishes = handlerPublishes.stop();
				published.set((publishes != null) ? HandlerPublishes.stored(publishes) : null);
			}
		});
	}

	/**
	 * Calls the handler within a shared transaction.
	 * @param reply gets what the handler has returned, to be sent after the commit
	 */
	void callShared(RoutedDelivery delivery, TransactedMessage message, Consumer<CompletionStage<?>> reply)
			throws Exception {
		this.context.ports()
			.observations()
			.attempt(new HandlerCall(List.of(delivery), delivery.attempts() - 1, (call) -> {
				CompletionStage<?> returned = message.call();
				if (returned != null) {
					delivery.keepDiagnosticContext();
					reply.accept(returned);
				}
				return null;
			}));
		// Clears the thread's interrupt flag, so that it does not fail the next message
		// of the transaction.
		this.life.clearInterrupt();
	}

	/**
	 * Sends the reply of a message whose shared transaction has committed. No application
	 * code runs, so the crash journal does not record this call.
	 */
	void reply(RoutedDelivery delivery, CompletionStage<?> returned, Outcome outcome) {
		List<RoutedDelivery> deliveries = List.of(delivery);
		CallRun run = new CallRun(this, deliveries, CallRecorder.NONE, CallScope.NONE, outcome);
		run.call(false, (running) -> {
			join(running, deliveries);
			return complete(new HandlerCall(deliveries, delivery.attempts(), (call) -> returned), returned, run,
					running);
		});
	}

	/**
	 * Runs interceptors or converters ahead of a batch. This counts as a call, since they
	 * can hang or crash the process like a handler.
	 */
	void prepare(List<RoutedDelivery> deliveries, Runnable work, CallScope scope, Outcome outcome) {
		new CallRun(this, deliveries, this.recorder, scope, outcome).call(false, (running) -> {
			if (running != null) {
				running.endsAs(AbandonableCall.Ending.CUT_SHORT);
			}
			join(running, deliveries);
			work.run();
			return null;
		});
	}

	void report(List<RoutedDelivery> deliveries, Outcome outcome, @Nullable CompletionStage<?> stage,
			@Nullable Throwable failure) {
		RoutedDelivery.abortOnError(deliveries, () -> {
			outcome.ended(stage, failure);
			tell(failure);
		});
	}

	/** Tells the connection pools of a failure, which may mean a failover. */
	void tell(@Nullable Throwable failure) {
		if (failure != null) {
			this.context.ports().pools().failed(failure);
		}
	}

	/**
	 * Attaches messages to a call. Throws if an operator has just skipped or discarded
	 * one of them.
	 */
	private static void join(@Nullable AbandonableCall running, List<RoutedDelivery> deliveries) {
		boolean all = true;
		for (int i = 0; running != null && i < deliveries.size(); i++) {
			all &= deliveries.get(i).joins(running);
		}
		if (!all) {
			Objects.requireNonNull(running).endsAs(AbandonableCall.Ending.CUT_SHORT);
			throw new AbandonableCall.AbandonedException();
		}
	}

	private @Nullable CompletionStage<?> intercepted(List<RoutedDelivery> deliveries,
			Callable<@Nullable CompletionStage<?>> work) throws Exception {
		Callable<@Nullable CompletionStage<?>> guarded = withInterceptors(deliveries, work);
		CommitGuard commits = new CommitGuard(deliveries.size(),
				this.handler instanceof BatchRouteHandler batch && batch.transaction() != null);
		// If the work fails with a socket timeout, pools().call() waits for the SQL
		// statements that are still running in the database. The interceptors run inside
		// pools().call() too, since their transactions may also time out.
		return this.context.ports()
			.pools()
			.call(this.route.id(), () -> commits.<@Nullable CompletionStage<?>>call(guarded));
	}

	private Callable<@Nullable CompletionStage<?>> withInterceptors(List<RoutedDelivery> deliveries,
			Callable<@Nullable CompletionStage<?>> work) {
		Interception interception = deliveries.get(0).interception();
		if (interception == Interception.NONE) {
			return work;
		}
		List<MqttDelivery> messages = deliveries.stream().map(RoutedDelivery::delivery).toList();
		return (this.route.definition().transactionSize() > 0)
				? () -> interception.aroundTransaction(this.route.id(), messages, work)
				: () -> interception.around(this.route.id(), messages, work);
	}

	private @Nullable CompletionStage<?> attempt(HandlerCall call, CallRun run, @Nullable AbandonableCall running)
			throws Exception {
		CompletionStage<?> returned;
		List<DurablePublishFuture> publishes;
		IgnoredPublishes ignored = ignoredPublishes(call.deliveries(MessageKeys.Verdict.NEW));
		HandlerPublishes handlerPublishes = HandlerPublishes.start(ignored);
		try {
			returned = FailureNotes.during(() -> this.context.ports().observations().attempt(call));
		}
		catch (Exception ex) {
			if (maySettleDespite(ex, call)) {
				HandlerPublishes.committed();
			}
			throw ex;
		}
		finally {
			publishes = handlerPublishes.stop();
		}
		CompletableFuture<Void> lastAttempt = handlerPublishes.lastAttempt();
		CompletionStage<?> work = (returned != null) ? complete(call, returned, run, running) : null;
		CompletionStage<?> stage = (publishes != null) ? afterStoring(work, publishes) : work;
		if (lastAttempt != null && stage != null) {
			stage.thenRun(() -> notRepeated(ignored, lastAttempt));
		}
		else if (lastAttempt != null) {
			notRepeated(ignored, lastAttempt);
		}
		return stage;
	}

	/**
	 * Makes the settlement of a call's messages wait for the publishes that it ignores.
	 */
	private IgnoredPublishes ignoredPublishes(List<RoutedDelivery> deliveries) {
		RoutedDelivery first = deliveries.get(0);
		IgnoredPublishes ignored = new IgnoredPublishes((publish) -> this.replies.keep(publish, first));
		for (int i = 0; i < deliveries.size(); i++) {
			deliveries.get(i).waitsFor(ignored);
		}
		return ignored;
	}

	private static void notRepeated(IgnoredPublishes ignored, CompletableFuture<Void> lastAttempt) {
		// In this order, since the failure of a publish that is kept is no loss.
		ignored.keep();
		lastAttempt.complete(null);
	}

	/**
	 * Notes that the handler is done with a message, so that the broker's redelivery only
	 * waits for what the handler has sent.
	 */
	void answered(RoutedDelivery delivery, CompletableFuture<Void> sent) {
		this.answered.add(delivery.settlement(), delivery.delivery(), sent);
	}

	/**
	 * Whether a call may have handled a message although the call threw. Such a message
	 * is not retried. This happens in a partly handled batch, and after a manual
	 * acknowledgement.
	 */
	private boolean maySettleDespite(Exception failure, HandlerCall call) {
		return (failure instanceof MqttBatchException batch && batch.index() > 0 && this.transactional == null)
				|| call.first().isAcknowledged();
	}

	private static CompletionStage<?> afterStoring(@Nullable CompletionStage<?> stage,
			List<DurablePublishFuture> publishes) {
		return (stage != null) ? stage.thenCompose((done) -> HandlerPublishes.stored(publishes))
				: HandlerPublishes.stored(publishes);
	}

	private @Nullable CompletionStage<?> complete(HandlerCall call, CompletionStage<?> returned, CallRun run,
			@Nullable AbandonableCall running) throws Exception {
		Runnable queued = call.first().workEnding();
		CompletableFuture<?> stage = ReturnValues.thenCompose(returned, (result) -> {
			CompletableFuture<Void> sent = call.first().hasReportedFailure() ? null
					: this.replies.send(result, call, running, queued);
			if (sent == null) {
				return CompletableFuture.completedFuture(null);
			}
			if (!isManual()) {
				call.received().forEach((request) -> answered(request, request.withPublishes(sent)));
			}
			return sent;
		});
		if (stage.isDone() && !stage.isCompletedExceptionally()) {
			call.first().endWork();
		}
		if (this.awaitCompletion) {
			return run.await(stage) ? null : stage;
		}
		CompletableFuture<?> backlog = this.replies.backlogEnd(stage);
		if (!backlog.isDone()) {
			run.await(backlog);
		}
		return stage;
	}

	/**
	 * Receives the outcome of a call. Like a step of a {@link Worker}, it may make the
	 * next call as its last action.
	 */
	@FunctionalInterface
	public interface Outcome {

		/**
		 * Called once when the call has ended.
		 * @param stage the handler's unfinished work, or {@code null} if there is none or
		 * the call has failed
		 * @param failure the exception of the call, or {@code null}
		 */
		void ended(@Nullable CompletionStage<?> stage, @Nullable Throwable failure);

	}

	/**
	 * The body of a call. Its argument is {@code null} if the call cannot be abandoned.
	 */
	@FunctionalInterface
	interface Work {

		@Nullable CompletionStage<?> run(@Nullable AbandonableCall running) throws Exception;

	}

}
