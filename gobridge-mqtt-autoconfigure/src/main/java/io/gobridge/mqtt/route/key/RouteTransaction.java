package io.gobridge.mqtt.route.key;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Port for the transactions that the engine begins around one handler. Thread-safe.
 */
public interface RouteTransaction {

	/**
	 * Runs work in a new transaction, which any exception rolls back.
	 * @param <T> the type of the result
	 * @param work called at most once
	 * @return the result, after the commit
	 * @throws Exception if the work or the database failed
	 */
	<T> T execute(Callable<T> work) throws Exception;

	/**
	 * Whether another handler can run in the same transaction.
	 * @param other the transaction of that handler
	 * @return whether manager, isolation and timeout are the same
	 */
	default boolean isSameAs(RouteTransaction other) {
		return true;
	}

	/**
	 * Keeps the failure of an after-commit callback of the current transaction from its
	 * caller and from the other callbacks.
	 * @param committed runs after the commit, ahead of those callbacks
	 */
	default void containAfterCommitFailures(Runnable committed) {
	}

	/**
	 * Makes the current transaction, of one message, fail if the database has aborted it
	 * or rolled it back.
	 * @param listener is told after a failure if that shows an obstacle
	 */
	default void watch(Consumer<SharingObstacle> listener) {
	}

	/**
	 * Prepares the current transaction for several messages: it fails if it ends or is
	 * aborted during a call.
	 * @param listener is told after a failure if that shows an obstacle
	 * @return rolls it back as stuck, on any thread, unless it commits already; may block
	 * @throws RuntimeException if it cannot be guarded
	 */
	default Runnable share(Consumer<SharingObstacle> listener) {
		return () -> {
		};
	}

	/**
	 * Writes what a call has left pending in the current transaction.
	 * @throws RuntimeException if the transaction cannot commit any more
	 */
	default void flush() {
	}

}
