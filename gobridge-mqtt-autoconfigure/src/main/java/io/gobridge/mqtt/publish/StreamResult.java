package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Scannable;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import io.gobridge.mqtt.runtime.AbandonableCall;

/**
 * The engine's subscriber to a {@code Mono} that a handler returns. An error that reaches
 * this subscriber fails the handler's call, whereas other subscribers may drop errors.
 * Internal.
 */
public final class StreamResult extends CompletableFuture<@Nullable Object> implements CoreSubscriber<Object> {

	/**
	 * Reactor's context key for a subscriber's hook on dropped errors. Reactor has no
	 * public constant for it.
	 */
	private static final String ON_ERROR_DROPPED = "reactor.onErrorDropped.local";

	private final Context context = Context.of(StreamResult.class, this, ON_ERROR_DROPPED,
			(Consumer<Throwable>) this::dropped);

	private final AtomicInteger dropped = new AtomicInteger();

	private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();

	/**
	 * Creates a subscriber that cancels its stream if the handler's current call is
	 * abandoned, since a stream has no thread to interrupt.
	 */
	public StreamResult() {
		AbandonableCall.cancelWithCurrent(() -> this.subscription.thenAccept((running) -> {
			running.cancel();
			completeExceptionally(new AbandonableCall.AbandonedException());
		}));
	}

	/**
	 * Returns the unfinished {@code StreamResult} that an error would reach if it were
	 * passed to this Reactor callback, or {@code null} if the error would reach none.
	 */
	static @Nullable StreamResult fedBy(Object callback) {
		Object step = Scannable.from(callback).scanUnsafe(Scannable.Attr.ACTUAL);
		StreamResult result = (step instanceof CoreSubscriber<?> actual)
				? actual.currentContext().getOrDefault(StreamResult.class, null) : null;
		for (; step != null && step != result; step = Scannable.from(step).scanUnsafe(Scannable.Attr.ACTUAL)) {
			// The error would stop at this step: the step is either a separate subscriber
			// that has only copied the Reactor context, or a cancelled operator.
			if (step instanceof Disposable || step instanceof Future
					|| Boolean.TRUE.equals(Scannable.from(step).scan(Scannable.Attr.CANCELLED))) {
				return null;
			}
		}
		return (result != null && !result.isDone()) ? result : null;
	}

	private void dropped(Throwable failure) {
		this.dropped.incrementAndGet();
		Operators.onErrorDropped(failure, Context.empty());
	}

	/** How many errors Reactor has dropped because their subscriber had cancelled. */
	int droppedErrors() {
		return this.dropped.get();
	}

	@Override
	public Context currentContext() {
		return this.context;
	}

	@Override
	public void onSubscribe(Subscription subscription) {
		this.subscription.complete(subscription);
		subscription.request(Long.MAX_VALUE);
	}

	@Override
	public void onNext(Object value) {
		complete(value);
	}

	@Override
	public void onError(Throwable failure) {
		completeExceptionally(failure);
	}

	@Override
	public void onComplete() {
		complete(null);
	}

}
