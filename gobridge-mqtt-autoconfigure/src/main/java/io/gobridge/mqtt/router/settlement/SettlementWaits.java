package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.runtime.Backoff;

/**
 * Keeps a transaction from waiting for a packet that only its own commit releases. The
 * result is predicted when the future is used in a way that waits for it, and otherwise
 * after a second. The settlement itself still follows the outcome of the transaction.
 */
final class SettlementWaits {

	private static final ThreadLocal<SettlementWaits> CURRENT = ThreadLocal.withInitial(SettlementWaits::new);

	/** The delays of the checks add up to a second with this one. */
	private static final Duration LAST_CHECK = Duration.ofMillis(512);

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
		prediction.checkLater();
		return prediction.result;
	}

	/** Completes one result early, if a commit holds it up. */
	private final class Prediction {

		/** The result, and the stages that were derived from it. */
		private final Queue<CompletableFuture<?>> stages = new ConcurrentLinkedQueue<>();

		private final CompletableFuture<SettlementResult> result = new JoinAwareFuture<>(this);

		private final Backoff backoff = new Backoff(Duration.ofMillis(1), LAST_CHECK);

		private final DeferredAcknowledgment.Target target;

		/** Reactor and coroutines wait through {@code handle}. */
		private volatile boolean handled;

		Prediction(DeferredAcknowledgment.Target target) {
			this.target = target;
		}

		void checkLater() {
			long millis = this.backoff.next().toMillis();
			CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
				.execute(() -> check(millis == LAST_CHECK.toMillis()));
		}

		private void check(boolean overdue) {
			if (this.result.isDone() || SettlementWaits.this.ended) {
				return;
			}
			if (isHeldUp() && (overdue || this.handled || isCombined())) {
				// Dependent stages may block.
				this.result.defaultExecutor().execute(() -> this.target.context().run(this::complete));
			}
			else {
				checkLater();
			}
		}

		/** {@code allOf} and {@code anyOf} add a dependent that is no derived stage. */
		private boolean isCombined() {
			int dependents = this.stages.stream().mapToInt(CompletableFuture::getNumberOfDependents).sum();
			int derivedStages = this.stages.size() - 1;
			return dependents > derivedStages;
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
			prediction.stages.add(this);
		}

		@Override
		public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> handler) {
			this.prediction.handled = true;
			return super.handle(handler);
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
