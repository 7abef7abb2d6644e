package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.deadletter.AbandonedRedriveException;
import io.gobridge.mqtt.deadletter.NotHandledException;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.deadletter.RedriveException.Reason;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.PayloadValidationException;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.DeliveryState;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.ValueFreeText;

/**
 * A dead letter on its way through a route again. The broker knows nothing of it:
 * settling it means saying whether it was handled. Whether it is retried is not decided
 * here.
 */
public final class Redelivery implements LaneTask, SingleCall, DeferredAcknowledgment.Target {

	private final RouteDispatch dispatch;

	private final OpenRedeliveries open;

	/** That of the dead letter or the stored retry. */
	private final String id;

	private final MqttDelivery delivery;

	private final int attempts;

	/**
	 * Only an operator, and no stored retry, decides that a reused key is a new message.
	 */
	private final boolean byOperator;

	private final DeliveryProgress progress = new DeliveryProgress();

	private final CompletableFuture<Void> handled = new CompletableFuture<>();

	private final CompletableFuture<Void> returned = new CompletableFuture<>();

	private volatile boolean deferred;

	private volatile @Nullable Observation observation;

	private volatile @Nullable AbandonableCall call;

	private volatile @Nullable AbandonedRedriveException abandonment;

	private Interception interception = Interception.NONE;

	private Redelivery(RouteDispatch dispatch, OpenRedeliveries open, String id, MqttDelivery delivery, int attempts,
			boolean byOperator) {
		this.open = open;
		this.id = id;
		this.dispatch = dispatch;
		this.delivery = delivery;
		this.attempts = attempts;
		this.byOperator = byOperator;
	}

	/**
	 * Hands a message to the lanes of routes.
	 * @param route the id of the one route that may have it, or {@code null}
	 * @param matching the routes that run and whose filters match
	 * @return completes when all of them have succeeded
	 */
	public static CompletableFuture<Void> begin(OpenRedeliveries open, String id, MqttDelivery delivery,
			@Nullable String route, List<RouteDispatch> matching) {
		List<RouteDispatch> routes = matching.stream()
			.filter((taker) -> route == null || taker.route().id().equals(route))
			.toList();
		if (routes.isEmpty()) {
			return CompletableFuture.failedFuture(new RedriveException(Reason.NO_ROUTE,
					(route != null)
							? "Route '" + route + "' does not exist, is paused, or does not want topic '"
									+ LogText.escaped(delivery.topic()) + "'"
							: "No running route wants topic '" + LogText.escaped(delivery.topic()) + "'"));
		}
		List<Redelivery> all = routes.stream()
			.map((taker) -> new Redelivery(taker, open, id, delivery, 0, true))
			.toList();
		return CompletableFuture.allOf(all.stream().map(Redelivery::offer).toArray(CompletableFuture[]::new))
			.exceptionallyCompose((failure) -> CompletableFuture.failedFuture(abandonmentOr(failure, all)));
	}

	/** An abandoned call matters more than the failure of another route. */
	private static Throwable abandonmentOr(Throwable failure, List<Redelivery> all) {
		Throwable reported = failure;
		for (Redelivery redelivery : all) {
			AbandonedRedriveException abandonment = redelivery.abandonment;
			if (abandonment != null && (reported == failure || redelivery.call != null)) {
				reported = abandonment;
			}
		}
		return reported;
	}

	/**
	 * Hands a message to a lane of one route.
	 * @param attempts how often it was handled before
	 * @return completes when it was handled
	 */
	public static CompletableFuture<Void> begin(OpenRedeliveries open, String id, MqttDelivery delivery, int attempts,
			RouteDispatch taker) {
		return new Redelivery(taker, open, id, delivery, attempts, false).offer();
	}

	/**
	 * Says at which step a redrive has failed, unless it was the handler.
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
		ValueFreeText.unmark(failure);
		return failure;
	}

	private CompletableFuture<Void> offer() {
		this.open.add(this);
		this.handled.whenComplete((none, failure) -> close());
		if (!route().lane(this.delivery.topic()).offer(this)) {
			discarded();
		}
		return this.handled;
	}

	/** A handler that has acknowledged by hand may still hang. */
	private void close() {
		AbandonableCall call = this.call;
		if (call == null || call.isAbandoned()) {
			this.open.remove(this);
		}
		else {
			call.end().thenRun(() -> this.open.remove(this));
		}
	}

	public String id() {
		return this.id;
	}

	public boolean isStoredRetry() {
		return !this.byOperator;
	}

	public boolean isSettled() {
		return !this.progress.state().isOpen();
	}

	/** Whether a handler has it, in a session that has not been stopped since. */
	public boolean isWithHandler() {
		return this.call != null && this.abandonment == null && !this.dispatch.life().isStopped();
	}

	/** Returns whether the call may take place; otherwise it was abandoned just now. */
	boolean joins(AbandonableCall call) {
		// In this order, since an abandonment does the reverse.
		this.call = call;
		return !isSettled();
	}

	/**
	 * Takes it away from its route, which continues. Never blocks.
	 * @param watcher gets the call, if it has begun, before anybody learns of the failure
	 * @return what it fails with, or {@code null} if it was settled
	 */
	public @Nullable AbandonedRedriveException abandon(BiConsumer<AbandonableCall, AbandonedRedriveException> watcher) {
		if (!ends(DeliveryState.WITHDRAWN)) {
			return null;
		}
		AbandonableCall call = this.call;
		AbandonedRedriveException abandonment = new AbandonedRedriveException(call != null);
		this.abandonment = abandonment;
		if (call != null) {
			route().lane(this.delivery.topic()).abandon(call);
			watcher.accept(call, abandonment);
		}
		this.handled.completeExceptionally(abandonment);
		return abandonment;
	}

	@Override
	public boolean stale() {
		return this.abandonment != null;
	}

	@Override
	public void run() {
		if (!this.dispatch.life().mayBegin()) {
			fail(new RedriveException(Reason.STOPPED,
					"The session is exclusive, and another instance leads it: ask that one"));
			return;
		}
		CompletionStage<?> stage;
		try {
			stage = this.dispatch.attemptAgain(this);
		}
		catch (Throwable ex) {
			attemptFailed(ex);
			return;
		}
		if (stage != null) {
			this.dispatch.track(stage.whenComplete((value, failure) -> returned(failure)));
		}
		else {
			returned(null);
		}
	}

	@Override
	public boolean skips() {
		this.interception = Interception.of(route().registration(), this.delivery);
		if (this.interception != Interception.SKIPPED) {
			return false;
		}
		if (ends(DeliveryState.SETTLED)) {
			route().registration().countSkipped();
			this.handled.complete(null);
		}
		return true;
	}

	@Override
	public Interception interception() {
		return this.interception;
	}

	@Override
	public @Nullable CompletionStage<?> attempt() throws Exception {
		this.progress.beginAttempt();
		return this.dispatch.call(this, this.byOperator);
	}

	@Override
	public void duplicate() {
		if (ends(DeliveryState.SETTLED)) {
			route().registration().countDuplicate();
			this.handled.complete(null);
		}
	}

	@Override
	public void observed(Observation observation) {
		this.observation = observation;
	}

	@Override
	public Route route() {
		return this.dispatch.route();
	}

	@Override
	public MqttDelivery delivery() {
		return this.delivery;
	}

	@Override
	public int attempts() {
		return this.attempts;
	}

	@Override
	public boolean isRedriven() {
		return true;
	}

	private void returned(@Nullable Throwable failure) {
		if (failure != null) {
			attemptFailed(Futures.unwrap(failure));
		}
		else if (!this.dispatch.isManual()) {
			acknowledgeNow();
		}
		else {
			this.progress.moveTo(DeliveryState.AWAITS_ACK);
		}
		this.returned.complete(null);
	}

	/**
	 * The text of any other {@link RedriveException} than a rejection is taken for the
	 * engine's, and shown to everybody.
	 */
	private void attemptFailed(Throwable failure) {
		fail((Futures.unwrap(failure) instanceof RedriveException thrown)
				? new RedriveException(Reason.REJECTED, String.valueOf(thrown.getMessage())) : failure);
	}

	private void fail(Throwable failure) {
		if (ends(DeliveryState.LEFT)) {
			this.handled.completeExceptionally(failure);
		}
	}

	/** Returns {@code true} once, to the thread that then reports the outcome. */
	private boolean ends(DeliveryState end) {
		boolean first = this.progress.moveTo(DeliveryState.SETTLING);
		if (first) {
			this.progress.moveTo(end);
		}
		return first;
	}

	private boolean isDeferred() {
		return this.deferred;
	}

	@Override
	public CompletableFuture<SettlementResult> acknowledge() {
		return (isDeferred() || isSettled()) ? CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED)
				: DeferredAcknowledgment.acknowledge(this);
	}

	@Override
	public boolean hasLostConnection() {
		return false;
	}

	@Override
	public void acknowledgmentDeferred() {
		this.deferred = true;
	}

	@Override
	public void acknowledgmentRolledBack() {
		this.deferred = false;
		this.returned.thenRun(() -> fail(new DeferredAcknowledgment.RolledBackException()));
	}

	@Override
	public CompletableFuture<SettlementResult> acknowledgeNow() {
		if (!ends(DeliveryState.SETTLED)) {
			return CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED);
		}
		route().registration().countHandled();
		this.handled.complete(null);
		return CompletableFuture.completedFuture(SettlementResult.WRITTEN);
	}

	@Override
	public CompletableFuture<SettlementResult> reject(String reason) {
		return giveBack(Reason.REJECTED, reason);
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver() {
		return giveBack(Reason.POSTPONED, "The handler wants it later");
	}

	private CompletableFuture<SettlementResult> giveBack(Reason reason, String why) {
		if (isDeferred() || !ends(DeliveryState.LEFT)) {
			return CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED);
		}
		this.handled.completeExceptionally(new RedriveException(reason, why));
		return CompletableFuture.completedFuture(SettlementResult.WRITTEN);
	}

	@Override
	public void discarded() {
		fail(new RedriveException(Reason.STOPPED, "The session was stopped"));
	}

	@Override
	public AttemptContext context() {
		return new AttemptContext(named(), this.observation, null);
	}

	@Override
	public List<RoutedDelivery> received() {
		return List.of();
	}

}
