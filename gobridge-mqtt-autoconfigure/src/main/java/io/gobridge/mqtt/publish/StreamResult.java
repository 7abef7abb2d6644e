package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Scannable;
import reactor.util.context.Context;

/**
 * The engine's subscriber to a {@code Mono} that a handler returns. Other subscribers may
 * drop errors; here an error fails the handler, unless it recovers. Internal.
 */
public final class StreamResult extends CompletableFuture<@Nullable Object> implements CoreSubscriber<Object> {

	private final Context context = Context.of(StreamResult.class, this);

	/** Whether a callback of Reactor passes errors on to a returned stream. */
	static boolean isFedBy(Object callback) {
		Scannable source = Scannable.from(callback);
		return source.scanUnsafe(Scannable.Attr.ACTUAL) instanceof CoreSubscriber<?> actual
				&& actual.currentContext().getOrDefault(StreamResult.class, null) instanceof StreamResult result
				&& !result.isDone() && source.actuals().noneMatch(StreamResult::isDeadEnd);
	}

	/**
	 * An operator that has given up, or a separate subscriber that copied the context.
	 */
	private static boolean isDeadEnd(Scannable step) {
		return step instanceof Disposable || Boolean.TRUE.equals(step.scan(Scannable.Attr.CANCELLED));
	}

	@Override
	public Context currentContext() {
		return this.context;
	}

	@Override
	public void onSubscribe(Subscription subscription) {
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
