package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * Borrows one connection from the pool for all operations that have queued up during the
 * wait for it. Each operation runs in its own transaction. Thread-safe.
 * <p>
 * While handlers work off a backlog, they keep the pool busy, and a store's thread has to
 * queue behind them each time it needs a connection. If each operation queued separately
 * and there were many outboxes, their leases could run out before they had read any
 * message.
 */
final class JointBorrowing {

	private final Queue<Task<?>> waiting = new ConcurrentLinkedQueue<>();

	private final JdbcStore store;

	private final JdbcFailures failures;

	JointBorrowing(JdbcStore store, JdbcFailures failures) {
		this.store = store;
		this.failures = failures;
	}

	<T extends @Nullable Object> CompletableFuture<T> submit(Function<JdbcTemplate, T> operation) {
		Task<T> task = new Task<>(operation, new CompletableFuture<>());
		this.waiting.add(task);
		this.store.onExecutor(() -> this.waiting.remove(task) && runFrom(task)).exceptionally((failure) -> {
			this.waiting.remove(task);
			return task.result().completeExceptionally(failure);
		});
		return task.result();
	}

	/**
	 * Runs a task and then the waiting tasks on one connection. Stops at the first
	 * failure, after which the connection may be broken.
	 */
	private boolean runFrom(Task<?> first) {
		try (Connection connection = this.store.transactions().borrow()) {
			boolean usable = run(first, connection);
			// Run only the operations that already wait. Later operations borrow again,
			// so that the application can get the connection in between.
			for (int left = this.waiting.size(); usable && left > 0; left--) {
				Task<?> next = this.waiting.poll();
				usable = next != null && run(next, connection);
			}
			return usable;
		}
		catch (SQLException | RuntimeException ex) {
			throw this.failures.of(new CannotCreateTransactionException("No connection", ex));
		}
	}

	private <T extends @Nullable Object> boolean run(Task<T> task, Connection connection) {
		try {
			task.result().complete(this.store.callOn(connection, task.operation()));
			return true;
		}
		catch (RuntimeException | Error ex) {
			task.result().completeExceptionally(ex);
			return false;
		}
	}

	private record Task<T extends @Nullable Object>(Function<JdbcTemplate, T> operation, CompletableFuture<T> result) {
	}

}
