package io.gobridge.mqtt.transaction;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Looks after the application's connection pools when a handler fails: waits for
 * statements that have timed out but still run, and evicts read-only connections.
 * Thread-safe. Internal.
 */
public final class ApplicationPools {

	/** An instance without pools, for handlers that use none. */
	public static final ApplicationPools NONE = new ApplicationPools(List::of);

	private final ReadOnlyConnections readOnly;

	/**
	 * Creates an instance that gets the data sources from the supplier only after a
	 * failure.
	 */
	public ApplicationPools(Supplier<Collection<DataSource>> sources) {
		this.readOnly = new ReadOnlyConnections(sources, SessionClock.SYSTEM);
	}

	/**
	 * Calls a route's handler. After a socket timeout, the exception is rethrown only
	 * once the call's {@link AbandonedStatements} have ended, or the thread is
	 * interrupted.
	 */
	public @Nullable CompletionStage<?> call(String route, Callable<@Nullable CompletionStage<?>> call)
			throws Exception {
		long calledAt = SessionClock.SYSTEM.nanoTime();
		try {
			return call.call();
		}
		catch (Exception ex) {
			if (AbandonedStatements.mayRemainAfter(ex)) {
				awaitStatements(route, calledAt);
			}
			throw ex;
		}
	}

	private void awaitStatements(String route, long calledAt) {
		try {
			new AbandonedStatements(calledAt).await(route, this.readOnly.pools());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Evicts pooled connections if a handler has failed because the database is
	 * read-only. Accepts any failure, also an asynchronous one, and does not block.
	 */
	public void failed(Throwable failure) {
		this.readOnly.accept(failure);
	}

}
