package io.gobridge.mqtt.topology;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

/**
 * The result of a refresh. Waiting for it throws an exception instead of deadlocking, if
 * the refresh cannot complete until the calling thread continues. Stages derived from
 * this future behave the same way.
 */
final class RefreshFuture<T> extends CompletableFuture<T> {

	/**
	 * Supplies the reason why the calling thread must not wait, or {@code null} if it may
	 * wait.
	 */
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
