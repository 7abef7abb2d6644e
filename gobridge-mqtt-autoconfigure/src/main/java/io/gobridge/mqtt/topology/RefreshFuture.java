package io.gobridge.mqtt.topology;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

/**
 * The result of a refresh. It refuses to block a thread that the refresh itself waits
 * for, and so do the stages that are derived from it.
 */
final class RefreshFuture<T> extends CompletableFuture<T> {

	/** Says why the calling thread must not wait, or gives {@code null}. */
	private final Supplier<@Nullable String> deadlock;

	RefreshFuture(Supplier<@Nullable String> deadlock) {
		this.deadlock = deadlock;
	}

	@Override
	public <U> CompletableFuture<U> newIncompleteFuture() {
		return new RefreshFuture<>(this.deadlock);
	}

	@Override
	public T join() {
		check();
		return super.join();
	}

	@Override
	public T get() throws InterruptedException, ExecutionException {
		check();
		return super.get();
	}

	@Override
	public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
		check();
		return super.get(timeout, unit);
	}

	private void check() {
		String reason = isDone() ? null : this.deadlock.get();
		if (reason != null) {
			throw ValueFreeText.mark(new IllegalStateException(reason));
		}
	}

}
