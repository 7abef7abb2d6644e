package io.gobridge.mqtt.route.transaction;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Begins and guards the transactions in which the engine calls one handler. Thread-safe.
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
	 * Makes sure that a failing after-commit callback of the current transaction neither
	 * throws to the caller nor prevents the other callbacks.
	 * @param committed runs after the commit, ahead of those callbacks
	 */
	default void containAfterCommitFailures(Runnable committed) {
	}

	/**
	 * Guards the current transaction, which has a single message. If the database has
	 * aborted the transaction or rolled it back, {@link #execute} throws.
	 * @param listener called if the transaction fails for a reason that prevents sharing
	 * transactions
	 */
	default void watch(Consumer<SharingObstacle> listener) {
	}

	/**
	 * Guards the current transaction, which several messages share. If the transaction is
	 * committed, rolled back or aborted during a handler's call, {@link #execute} throws.
	 * @param listener called if the transaction fails for a reason that prevents sharing
	 * transactions
	 * @return an action that rolls the transaction back when a handler is stuck, unless
	 * it is already committing. Any thread may run the action, which may block
	 * @throws RuntimeException if the transaction cannot be guarded
	 */
	default Runnable share(Consumer<SharingObstacle> listener) {
		return () -> {
		};
	}

	/**
	 * Flushes the pending changes of the current transaction, such as those of JPA, after
	 * a handler's call.
	 * @throws RuntimeException if the transaction cannot commit any more
	 */
	default void flush() {
	}

}
