package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.message.SettlementResult;

/**
 * Keeps a transaction from waiting for a packet that only its own commit releases. The
 * result is predicted when the transaction's thread calls {@code join} or {@code get},
 * and otherwise after a second. The settlement itself still follows the outcome of the
 * transaction.
 */
final class SettlementWaits {

	private static final ThreadLocal<SettlementWaits> CURRENT = ThreadLocal.withInitial(SettlementWaits::new);

	/**
	 * Ends all other waits. To a future, {@code allOf} and Reactor look like callbacks,
	 * and a callback must learn of a rollback.
	 */
	private static final Duration PREDICT_AFTER = Duration.ofSeconds(1);

	private final Thread owner = Thread.currentThread();

	private final AtomicInteger deferred = new AtomicInteger();

	private volatile boolean ended;

	private SettlementWaits() {
	}

	static SettlementWaits ofThread() {
		if (CURRENT.get().ended) {
			CURRENT.remove();
		}
		return CURRENT.get();
	}

	void deferred() {
		this.deferred.incrementAndGet();
	}

	void decided() {
		if (this.deferred.decrementAndGet() == 0) {
			this.ended = true;
		}
	}

	/** Returns a future with the actual result, unless it has to be predicted. */
	CompletableFuture<SettlementResult> guard(CompletableFuture<SettlementResult> actual,
			DeferredAcknowledgment.Target target) {
		Prediction prediction = new Prediction(target);
		actual.exceptionally((failure) -> SettlementResult.FAILED).thenAccept(prediction.result::complete);
		prediction.schedule();
		return prediction.result;
	}

	/** Completes one result early, if a commit holds it up. */
	private final class Prediction {

		private final CompletableFuture<SettlementResult> result = new JoinAwareFuture<>(this);

		private final DeferredAcknowledgment.Target target;

		Prediction(DeferredAcknowledgment.Target target) {
			this.target = target;
		}

		/** Repeats, since a rejection is held up only once an acknowledgement follows. */
		void schedule() {
			// The result cancels the timer, which would keep the message in memory.
			this.result.thenApply((settled) -> false)
				.completeOnTimeout(true, PREDICT_AFTER.toMillis(), TimeUnit.MILLISECONDS)
				.thenAccept((due) -> {
					if (due && isHeldUp()) {
						// Dependent stages may block.
						this.result.defaultExecutor().execute(() -> this.target.context().run(this::complete));
					}
					else if (due && !SettlementWaits.this.ended) {
						schedule();
					}
				});
		}

		private boolean isHeldUp() {
			return SettlementWaits.this.deferred.get() > 0;
		}

		void complete() {
			if (isHeldUp()) {
				this.result
					.complete(this.target.hasLostConnection() ? SettlementResult.STALE : SettlementResult.WRITTEN);
			}
		}

	}

	/** A result, or a stage derived from it. */
	private final class JoinAwareFuture<T> extends CompletableFuture<T> {

		private final Prediction prediction;

		JoinAwareFuture(Prediction prediction) {
			this.prediction = prediction;
		}

		@Override
		public <U> CompletableFuture<U> newIncompleteFuture() {
			return new JoinAwareFuture<>(this.prediction);
		}

		private void beforeWait() {
			if (!isDone() && Thread.currentThread() == SettlementWaits.this.owner) {
				this.prediction.complete();
			}
		}

		@Override
		public T join() {
			beforeWait();
			return super.join();
		}

		@Override
		public T get() throws InterruptedException, ExecutionException {
			beforeWait();
			return super.get();
		}

		@Override
		public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
			beforeWait();
			return super.get(timeout, unit);
		}

	}

}
