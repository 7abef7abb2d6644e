package io.gobridge.mqtt.router.dispatch;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.SourcedAcknowledgment;
import io.gobridge.mqtt.router.settlement.DeferredAcknowledgment;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.transaction.UnreadableFailure;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgment that a handler gets for one attempt at a message. The handler can
 * use it to acknowledge the message, reject it or have it redelivered, even after the
 * attempt has ended. In contrast, {@link #fail} affects only this attempt, so that a late
 * report cannot fail the next attempt.
 * <p>
 * The monitor guards the changes, and no other lock is taken under it.
 */
final class AttemptAcknowledgment implements SourcedAcknowledgment {

	private final RoutedDelivery delivery;

	/**
	 * The failure of an attempt in which the handler did not throw: the handler has
	 * called {@link #fail}, or its acknowledgement was rolled back.
	 */
	private volatile @Nullable Throwable failure;

	/**
	 * Whether the handler has called {@link #fail}. The handler can then no longer settle
	 * the message through this acknowledgment.
	 */
	private volatile boolean reported;

	private boolean ended;

	AttemptAcknowledgment(RoutedDelivery delivery) {
		this.delivery = delivery;
	}

	@Override
	public CompletableFuture<SettlementResult> acknowledge() {
		return isReported() ? this.delivery.alreadySettled() : this.delivery.acknowledge();
	}

	@Override
	public CompletableFuture<SettlementResult> reject(String reason) {
		return isReported() ? this.delivery.alreadySettled() : this.delivery.reject(reason);
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver() {
		return isReported() ? this.delivery.alreadySettled() : this.delivery.redeliver();
	}

	@Override
	public CompletableFuture<SettlementResult> fail(Throwable failure) {
		Objects.requireNonNull(failure, "'failure' must not be null");
		if (!this.delivery.isUndecided() || !report(UnreadableFailure.replace(Futures.unwrap(failure)))) {
			return this.delivery.alreadySettled();
		}
		this.delivery.recoverIfReturned();
		return CompletableFuture.completedFuture(SettlementResult.STALE);
	}

	private synchronized boolean report(Throwable failure) {
		if (this.reported || this.ended) {
			return false;
		}
		this.failure = failure;
		this.reported = true;
		return true;
	}

	/**
	 * Notes that the acknowledging transaction was rolled back. The handler may still
	 * acknowledge in another transaction, or report the cause with {@link #fail}.
	 */
	synchronized void rolledBack() {
		if (this.failure == null) {
			this.failure = new DeferredAcknowledgment.RolledBackException();
		}
	}

	boolean isReported() {
		return this.reported;
	}

	@Nullable Throwable failure() {
		return this.failure;
	}

	/**
	 * Ends the attempt, so that {@link #fail} is refused from now on.
	 * @return whether the handler has reported a failure
	 */
	synchronized boolean end() {
		this.ended = true;
		return this.reported;
	}

	@Override
	public boolean isAtMostOnce() {
		return this.delivery.isAtMostOnce();
	}

	@Override
	public boolean isOwed() {
		return this.delivery.isOwed();
	}

}
