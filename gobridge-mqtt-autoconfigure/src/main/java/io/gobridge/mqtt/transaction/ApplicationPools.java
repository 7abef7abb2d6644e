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
 * The connection pools that handlers may use, and what a handler's failure means for
 * them. Thread-safe. Internal.
 */
public final class ApplicationPools {

	/** For handlers that use no pool. */
	public static final ApplicationPools NONE = new ApplicationPools(List::of);

	private final Supplier<Collection<DataSource>> sources;

	private final ReadOnlyConnections readOnly;

	/** Asks for the data sources only after a failure. */
	public ApplicationPools(Supplier<Collection<DataSource>> sources) {
		this.sources = sources;
		this.readOnly = new ReadOnlyConnections(sources, SessionClock.SYSTEM);
	}

	/**
	 * Makes a call of a route's handler. If that fails, it ends only with the
	 * {@link AbandonedStatements} that it has left behind, or with an interrupt.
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
			new AbandonedStatements(calledAt).await(route,
					this.sources.get().stream().flatMap(ReadOnlyConnections::targets).distinct().toList());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Takes any failure of a handler, also a late one. Does not block. */
	public void failed(Throwable failure) {
		this.readOnly.accept(failure);
	}

}
