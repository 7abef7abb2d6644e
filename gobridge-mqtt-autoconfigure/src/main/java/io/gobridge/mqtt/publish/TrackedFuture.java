package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A future of a durable publish, or a stage derived from it. If the message could not be
 * stored, the future records whether the caller has seen that failure. The caller sees it
 * by waiting for the result, or through a stage that can recover, such as
 * {@code exceptionally}.
 * <p>
 * A {@code whenComplete} stage cannot recover, so it does not count as seeing the
 * failure. Stages that the JDK creates without calling a method of this future, as for
 * {@code allOf}, do not count either. If the recovery runs on a thread that the handler
 * does not wait for, it may be recorded after the route has checked the outcome.
 *
 * @param <T> the result
 */
class TrackedFuture<T> extends CompletableFuture<T> {

	final StoreOutcome outcome;

	TrackedFuture(StoreOutcome outcome) {
		this.outcome = outcome;
	}

	@Override
	public <U> CompletableFuture<U> newIncompleteFuture() {
		return new TrackedFuture<>(this.outcome);
	}

	@Override
	public T join() {
		try {
			return super.join();
		}
		catch (CompletionException ex) {
			this.outcome.received(ex.getCause());
			throw ex;
		}
	}

	@Override
	public T getNow(T valueIfAbsent) {
		try {
			return super.getNow(valueIfAbsent);
		}
		catch (CompletionException ex) {
			this.outcome.received(ex.getCause());
			throw ex;
		}
	}

	@Override
	public T get() throws InterruptedException, ExecutionException {
		try {
			return super.get();
		}
		catch (ExecutionException ex) {
			this.outcome.received(ex.getCause());
			throw ex;
		}
	}

	@Override
	public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
		try {
			return super.get(timeout, unit);
		}
		catch (ExecutionException ex) {
			this.outcome.received(ex.getCause());
			throw ex;
		}
	}

	@Override
	public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> fn) {
		if (!fn.getClass().getName().startsWith("reactor.")) {
			return super.handle(tracked(fn));
		}
		// Reactor subscribes with handle() even if its subscriber drops errors. So the
		// failure only counts as seen if it enters the stream that the handler has
		// returned.
		return super.handle((result, failure) -> {
			StreamResult stream = (failure != null) ? StreamResult.fedBy(fn) : null;
			if (stream == null || failure == null || this.outcome.isFailureSeen()) {
				return fn.apply(result, failure);
			}
			// Mark the failure as seen before the callback, which may complete the
			// handler's result.
			this.outcome.received(failure);
			int dropped = stream.droppedErrors();
			U value = fn.apply(result, failure);
			if (stream.droppedErrors() != dropped) {
				this.outcome.missed();
			}
			return value;
		});
	}

	@Override
	public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> fn) {
		return tracked(super.handleAsync(tracked(fn)));
	}

	@Override
	public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> fn, Executor executor) {
		return tracked(super.handleAsync(tracked(fn), executor));
	}

	@Override
	public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> fn) {
		return super.exceptionally(tracked(fn));
	}

	@Override
	public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> fn) {
		return tracked(super.exceptionallyAsync(tracked(fn)));
	}

	@Override
	public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> fn, Executor executor) {
		return tracked(super.exceptionallyAsync(tracked(fn), executor));
	}

	@Override
	public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> fn) {
		return super.exceptionallyCompose(tracked(fn));
	}

	@Override
	public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> fn) {
		return tracked(super.exceptionallyComposeAsync(tracked(fn)));
	}

	@Override
	public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> fn,
			Executor executor) {
		return tracked(super.exceptionallyComposeAsync(tracked(fn), executor));
	}

	/**
	 * Marks the failure as seen as soon as this future fails, without waiting for the
	 * recovery function, which an executor may delay. The asynchronous methods call this
	 * twice, before and after they add their stage, because the order of dependent stages
	 * is not defined. One of the two marks then runs before the recovery stage. A single
	 * mark might run after that stage, and so too late, on the executor's thread.
	 */
	private <F> F tracked(F recovery) {
		super.whenComplete((result, failure) -> this.outcome.received(failure));
		return recovery;
	}

}
