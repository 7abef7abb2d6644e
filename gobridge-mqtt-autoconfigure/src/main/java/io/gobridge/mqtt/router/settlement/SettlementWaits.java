package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.runtime.Backoff;

/**
 * Prevents a deadlock when a handler, inside its transaction, waits for an
 * acknowledgement that is sent only after the commit. The waiting thread is told at once
 * the result that a commit would bring. The acknowledgement itself still follows the
 * outcome of the transaction.
 * <p>
 * A handler may also wait indirectly, through Reactor or a latch. An indirect wait only
 * registers a callback on the future, and so looks like any other callback. The two need
 * different results: a wait must end at once, whereas a plain callback must get the real
 * result, which may be a rollback. This class assumes a wait if the handler's thread is
 * parked.
 */
final class SettlementWaits {

	private static final ThreadLocal<SettlementWaits> CURRENT = ThreadLocal.withInitial(SettlementWaits::new);

	/**
	 * Once the delay between checks has grown to this value, the future is completed
	 * early even if no wait was detected. That ends waits which cannot be detected, such
	 * as polling {@code isDone()}.
	 */
	private static final Duration LAST_PROBE = Duration.ofMillis(512);

	private final Thread thread = Thread.currentThread();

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

	/**
	 * Returns a future that normally gets the actual result. If the transaction's thread
	 * waits for the future, it gets the expected result early.
	 */
	CompletableFuture<SettlementResult> guard(CompletableFuture<SettlementResult> actual,
			DeferredAcknowledgment.Target target) {
		Result result = new Result(target);
		actual
			.whenComplete((settled, failure) -> result.complete((failure != null) ? SettlementResult.FAILED : settled));
		result.probeLater();
		return result;
	}

	private final class Result extends CompletableFuture<SettlementResult> {

		private final DeferredAcknowledgment.Target target;

		private final Backoff backoff = new Backoff(Duration.ofMillis(1), LAST_PROBE);

		Result(DeferredAcknowledgment.Target target) {
			this.target = target;
		}

		private void probeLater() {
			long millis = this.backoff.next().toMillis();
			delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(() -> probe(millis));
		}

		/**
		 * Checks whether the transaction's thread waits for this future indirectly.
		 * {@code allOf}, Reactor and coroutines only add a dependent and park the thread.
		 */
		private void probe(long millis) {
			if (isDone() || SettlementWaits.this.ended) {
				return;
			}
			boolean awaited = getNumberOfDependents() > 0
					&& LockSupport.getBlocker(SettlementWaits.this.thread) != null;
			if (isHeldUp() && (awaited || millis == LAST_PROBE.toMillis())) {
				// Completes on another thread, since dependent stages could block the
				// timer thread.
				this.target.callers().execute(() -> this.target.context().run(this::completeEarly));
			}
			else {
				probeLater();
			}
		}

		private boolean isHeldUp() {
			return SettlementWaits.this.deferred.get() > 0;
		}

		private void completeEarly() {
			if (isHeldUp()) {
				complete(this.target.hasLostConnection() ? SettlementResult.STALE : SettlementResult.WRITTEN);
			}
		}

		private void beforeWait() {
			if (Thread.currentThread() == SettlementWaits.this.thread) {
				completeEarly();
			}
		}

		@Override
		public SettlementResult join() {
			beforeWait();
			return super.join();
		}

		@Override
		public SettlementResult get() throws InterruptedException, ExecutionException {
			beforeWait();
			return super.get();
		}

		@Override
		public SettlementResult get(long timeout, TimeUnit unit)
				throws InterruptedException, ExecutionException, TimeoutException {
			beforeWait();
			return super.get(timeout, unit);
		}

	}

}
