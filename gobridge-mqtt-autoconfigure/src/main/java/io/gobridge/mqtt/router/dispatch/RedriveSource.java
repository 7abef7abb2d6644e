package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import io.gobridge.mqtt.deadletter.AbandonedRedriveException;
import io.gobridge.mqtt.deadletter.NotHandledException;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.deadletter.RedriveException.Reason;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.PayloadValidationException;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.DeliveryState;
import io.gobridge.mqtt.router.settlement.Settlement;
import io.gobridge.mqtt.router.support.RouteWindow;
import io.gobridge.mqtt.router.traffic.Arrival;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.transaction.UndoneTransactionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a dead letter or a stored retry through a route again. This object replaces the
 * broker as the source of the message. Settling the message sends no acknowledgement, and
 * only completes a future. The message gets one attempt, and its store decides what
 * follows a failure.
 */
public final class RedriveSource implements Settlement, Recovery {

	/** The limit keeps the stop of a bulk run short, which abandons each message. */
	private static final RouteWindow WINDOW = new RouteWindow(Redrive.LEAST_WINDOW, 2000);

	private final OpenRedeliveries open;

	/** The id of the dead letter or the stored retry. */
	private final String id;

	/** The message before any correction, by which the inbox knows it. */
	private final MqttDelivery stored;

	private final RouteDispatch dispatch;

	private final CallRunner runner;

	private final RoutedDelivery routed;

	private final Origin origin;

	private final DeliveryProgress progress;

	private final CompletableFuture<Void> handled = new CompletableFuture<>();

	private volatile @Nullable AbandonedRedriveException abandonment;

	/** Whether a batch has taken it, and may be converting it. */
	private volatile boolean begun;

	/** Whether it is a copy of a handled message, which no replay may bring back. */
	private volatile boolean leftOut;

	private RedriveSource(RouteDispatch dispatch, OpenRedeliveries open, String id, MqttDelivery delivery,
			MqttDelivery stored, int attempts, Origin origin) {
		this.stored = stored;
		this.open = open;
		this.id = id;
		this.origin = origin;
		this.dispatch = dispatch;
		this.runner = dispatch.runner();
		this.progress = new DeliveryProgress(attempts, false);
		this.routed = new RoutedDelivery(this.runner, this, this::call, delivery, this, Arrival.NONE);
	}

	/**
	 * Redrives a dead letter to the matching routes.
	 * @param route the id of the only route that may get the message, or {@code null} for
	 * all matching routes
	 * @param matching the routes whose filters match
	 * @return completes when all routes that got the message have succeeded
	 */
	public static CompletableFuture<Void> begin(OpenRedeliveries open, String id, MqttDelivery delivery,
			MqttDelivery stored, @Nullable String route, List<RouteDispatch> matching) {
		Optional<RedriveException> paused = pausedRefusal(route, matching);
		if (paused.isPresent()) {
			return CompletableFuture.failedFuture(paused.get());
		}
		List<RouteDispatch> routes = takers(route, matching);
		if (routes.isEmpty()) {
			return CompletableFuture.failedFuture(new RedriveException(Reason.NO_ROUTE,
					(route != null)
							? "Route '" + route + "' does not exist, is not running, or does not want topic '"
									+ LogText.escaped(delivery.topic()) + "'"
							: "No running route wants topic '" + LogText.escaped(delivery.topic()) + "'"));
		}
		List<RedriveSource> all = routes.stream()
			.map((taker) -> new RedriveSource(taker, open, id, delivery, stored, 0, Origin.REDRIVE))
			.toList();
		return CompletableFuture.allOf(all.stream().map(RedriveSource::offer).toArray(CompletableFuture[]::new))
			.exceptionallyCompose((failure) -> CompletableFuture.failedFuture(abandonmentOr(failure, all)));
	}

	/**
	 * Refuses a redrive if one of its routes is paused. If the other routes handled the
	 * message, its dead letter would be deleted, and the paused route would never get it.
	 */
	public static Optional<RedriveException> pausedRefusal(@Nullable String route, List<RouteDispatch> matching) {
		return takers(route, matching).stream()
			.filter((taker) -> taker.route().isPaused())
			.findFirst()
			.map((paused) -> new RedriveException(Reason.PAUSED,
					"Route '" + paused.route().id() + "' is paused. Resume it, and redrive again"));
	}

	/** Returns how many dead letters a bulk run needs to fill the routes' batches. */
	public static int window(@Nullable String route, List<RouteDispatch> matching) {
		return takers(route, matching).stream()
			.mapToInt((taker) -> taker.redrivesInBatches()
					? WINDOW.of(taker.route().definition(), taker.route().lanes()) : WINDOW.least())
			.min()
			.orElse(WINDOW.least());
	}

	private static List<RouteDispatch> takers(@Nullable String route, List<RouteDispatch> matching) {
		return matching.stream().filter((taker) -> route == null || taker.route().id().equals(route)).toList();
	}

	/**
	 * Chooses the failure to report for a redrive to several routes. If an operator has
	 * abandoned the call on one route, that is reported instead of the failure of another
	 * route.
	 */
	private static Throwable abandonmentOr(Throwable failure, List<RedriveSource> all) {
		Throwable reported = failure;
		for (RedriveSource redelivery : all) {
			AbandonedRedriveException abandonment = redelivery.abandonment;
			if (abandonment != null && (reported == failure || redelivery.routed.call() != null)) {
				reported = abandonment;
			}
		}
		return reported;
	}

	/**
	 * Hands a stored retry to one route.
	 * @param attempts how many attempts the message has had before
	 * @return completes when it was handled
	 */
	public static CompletableFuture<Void> begin(OpenRedeliveries open, String id, MqttDelivery delivery, int attempts,
			RouteDispatch taker) {
		return new RedriveSource(taker, open, id, delivery, delivery, attempts, Origin.STORED_RETRY).offer();
	}

	/**
	 * Wraps a failure of conversion, validation or de-duplication in an exception that
	 * names that step. The handler's own exception is not wrapped.
	 * @return the failure to report
	 */
	public static Throwable explain(Throwable thrown) {
		Throwable failure = Futures.unwrap(thrown);
		if (failure instanceof MqttConversionException) {
			return new NotHandledException("It could not be converted", failure);
		}
		if (failure instanceof PayloadValidationException) {
			return new NotHandledException("It is not valid", failure);
		}
		if (failure instanceof MqttDeduplicationException key) {
			return new NotHandledException(key.isKeyReused() ? "Its key was used for another payload" : "It has no key",
					failure);
		}
		if (!(failure instanceof UndoneTransactionException)) {
			ValueFreeText.unmark(failure);
		}
		return failure;
	}

	private CompletableFuture<Void> offer() {
		this.open.add(this);
		this.dispatch.redeliveries.add(this);
		this.handled.whenComplete((none, failure) -> close());
		if (!this.routed.lane().offer(this.routed)) {
			this.routed.discarded();
		}
		return this.handled;
	}

	/**
	 * Removes this redelivery from {@link OpenRedeliveries} once its handler call has
	 * ended or been abandoned. The call can outlast the settlement, since a handler may
	 * acknowledge manually and then hang.
	 */
	private void close() {
		this.dispatch.redeliveries.remove(this);
		AbandonableCall call = this.routed.call();
		if (call == null || call.isAbandoned()) {
			this.open.remove(this);
		}
		else {
			call.end().thenRun(() -> this.open.remove(this));
		}
	}

	@Override
	public String id() {
		return this.id;
	}

	boolean hasBegun() {
		return this.begun || this.progress.state() != DeliveryState.QUEUED;
	}

	public boolean isStoredRetry() {
		return this.origin == Origin.STORED_RETRY;
	}

	/**
	 * Whether the message is in a handler, and the session has not been stopped since the
	 * call began.
	 */
	public boolean isWithHandler() {
		return this.routed.call() != null && this.abandonment == null && !this.runner.life().isStopped();
	}

	/**
	 * Takes the message away from its route, which continues with the next message. Never
	 * blocks.
	 * @param watcher gets the handler call, if one has begun, before the redelivery's
	 * future fails
	 * @return the exception with which the redelivery fails, or {@code null} if the
	 * message was already settled
	 */
	public @Nullable AbandonedRedriveException abandon(BiConsumer<AbandonableCall, AbandonedRedriveException> watcher) {
		if (!this.routed.takeSettlement()) {
			return null;
		}
		this.routed.withdraw(true);
		AbandonableCall call = this.routed.call();
		AbandonedRedriveException abandonment = new AbandonedRedriveException(call != null,
				(call != null) ? call.abandonedAt() : List.of());
		this.abandonment = abandonment;
		if (call != null) {

			watcher.accept(call, abandonment);
		}
		this.handled.completeExceptionally(abandonment);
		return abandonment;
	}

	public RoutedDelivery routed() {
		return this.routed;
	}

	private void call(RoutedDelivery delivery) {
		if (!this.runner.life().mayBegin()) {
			fail(new RedriveException(Reason.STOPPED,
					"The session is exclusive or replicated, and another instance leads it: ask that one"));
			return;
		}
		// The crash journal does not record a redrive or a stored retry. The flush
		// records the end of the previous call, so that a crash in this call does not
		// make the previous message a suspect.
		this.runner.recorder().flush();
		this.dispatch.redeliver(delivery);
	}

	/**
	 * Fails the redelivery. If the handler itself has thrown a {@link RedriveException},
	 * the exception's reason is replaced with {@code REJECTED}. With any other reason,
	 * the exception's text would be taken for this library's own text, and shown even to
	 * users who may not see application data.
	 */
	@Override
	public void failed(RoutedDelivery delivery, Throwable failure) {
		fail((Futures.unwrap(failure) instanceof RedriveException thrown)
				? new RedriveException(Reason.REJECTED, String.valueOf(thrown.getMessage())) : failure);
	}

	@Override
	public void failedLater(RoutedDelivery delivery, long place, Throwable failure, Runnable ended) {
		failed(delivery, failure);
		ended.run();
	}

	@Override
	public CompletableFuture<SettlementResult> rejected(RoutedDelivery delivery, String reason) {
		return fail(new RedriveException(Reason.REJECTED, reason));
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver(RoutedDelivery delivery) {
		return fail(new RedriveException(Reason.POSTPONED, "The handler wants it later"));
	}

	private CompletableFuture<SettlementResult> fail(Throwable failure) {
		if (!this.routed.takeSettlement()) {
			return CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED);
		}
		this.progress.moveTo(DeliveryState.LEFT);
		this.handled.completeExceptionally(failure);
		return result();
	}

	@Override
	public void leaveOutOfReplays(LeftOut reason) {
		this.leftOut = true;
	}

	@Override
	public void settledByRoute() {
		if (this.leftOut) {
			this.handled.complete(null);
			return;
		}
		this.dispatch.replays()
			.redriven(this.stored)
			.whenComplete((none, failure) -> Futures.complete(this.handled, null, failure));
	}

	@Override
	public void leave(Participant participant) {
		abort(new RedriveException(Reason.STOPPED, "The session was stopped"));
	}

	@Override
	public void abort(Throwable failure) {
		this.handled.completeExceptionally(failure);
	}

	@Override
	public CompletableFuture<SettlementResult> result() {
		return CompletableFuture.completedFuture(SettlementResult.WRITTEN);
	}

	@Override
	public DeliveryProgress progress() {
		return this.progress;
	}

	@Override
	public Origin origin() {
		return this.origin;
	}

	@Override
	public boolean begin(Participant participant) {
		this.begun = true;
		return !isStale();
	}

	@Override
	public boolean isStale() {
		return this.routed.isWithdrawn();
	}

	@Override
	public String source() {
		return "its store";
	}

	@Override
	public boolean canRedeliver() {
		return false;
	}

	@Override
	public boolean isOwed() {
		return true;
	}

}
