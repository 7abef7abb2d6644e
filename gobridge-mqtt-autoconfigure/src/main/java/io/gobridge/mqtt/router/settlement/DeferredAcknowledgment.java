package io.gobridge.mqtt.router.settlement;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.ApplicationTransaction.Outcome;
import io.gobridge.mqtt.transaction.TransactionSupport;
import io.gobridge.mqtt.transaction.TransactionTracker;

/**
 * An acknowledgement made inside a transaction. It takes effect once the open
 * transactions of its thread have committed.
 */
public final class DeferredAcknowledgment {

	private final CompletableFuture<SettlementResult> result = new CompletableFuture<>();

	private final SettlementWaits waits = SettlementWaits.ofThread();

	private final Target target;

	private DeferredAcknowledgment(Target target) {
		this.target = target;
	}

	/** Acknowledges after the commit, or at once if there is no transaction. */
	public static CompletableFuture<SettlementResult> acknowledge(Target target) {
		ApplicationTransaction transaction = TransactionSupport.PRESENT ? TransactionTracker.current() : null;
		if (transaction == null) {
			return target.acknowledgeNow();
		}
		DeferredAcknowledgment deferred = new DeferredAcknowledgment(target);
		target.acknowledgmentDeferred();
		deferred.waits.deferred();
		transaction.enlistAcknowledgment(deferred::completed);
		return deferred.waits.guard(deferred.result, target);
	}

	/**
	 * Wraps the future of an acknowledgement or rejection that may be queued behind a
	 * deferred acknowledgement. Without the wrapper, a handler that waits for the future
	 * inside its transaction would deadlock.
	 */
	public static CompletableFuture<SettlementResult> guard(CompletableFuture<SettlementResult> result, Target target) {
		return (result.isDone() || !TransactionSupport.PRESENT || TransactionTracker.current() == null) ? result
				: SettlementWaits.ofThread().guard(result, target);
	}

	private void completed(Outcome outcome) {
		boolean committed = outcome == Outcome.COMMITTED || outcome == Outcome.COMMITTED_EARLIER;
		ApplicationTransaction outer = committed ? TransactionTracker.current() : null;
		if (outer != null) {
			outer.enlistAcknowledgment(this::completed);
		}
		else {
			decide(committed);
		}
	}

	private void decide(boolean acknowledge) {
		this.waits.decided();
		if (acknowledge) {
			this.target.acknowledgeNow().thenAccept(this.result::complete);
		}
		else {
			this.target.acknowledgmentRolledBack();
			this.result.complete(SettlementResult.FAILED);
		}
	}

	/** The delivery to acknowledge. */
	public interface Target {

		AttemptContext context();

		/** Returns the threads for the callbacks of the delivery's session. */
		Executor callers();

		boolean hasLostConnection();

		CompletableFuture<SettlementResult> acknowledgeNow();

		void acknowledgmentDeferred();

		void acknowledgmentRolledBack();

	}

	/**
	 * The failure of an attempt whose handler returned normally, although the transaction
	 * in which it acknowledged was rolled back.
	 */
	public static final class RolledBackException extends RuntimeException {

		public RolledBackException() {
			super("The transaction that acknowledged the message did not commit. To discard a message, "
					+ "acknowledge it outside the transaction");
		}

	}

}
