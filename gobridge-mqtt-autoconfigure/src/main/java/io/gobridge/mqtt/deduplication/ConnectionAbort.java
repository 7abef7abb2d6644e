package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.CancelRequests;
import io.gobridge.mqtt.transaction.StatementCancel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets another thread roll back a handler's transaction, by aborting its connection.
 * Otherwise a handler that hangs would keep its database locks. The other messages of its
 * transaction could then not be retried.
 */
final class ConnectionAbort {

	private static final Logger logger = LoggerFactory.getLogger(ConnectionAbort.class);

	/** Guards the fields, and is held during an abort. */
	private final Mutex lock = new Mutex();

	private final @Nullable Connection connection;

	private boolean closed;

	private boolean aborted;

	ConnectionAbort(@Nullable Connection connection) {
		this.connection = connection;
	}

	/**
	 * Aborts the connection, unless it is already aborted or {@link #close()} was called.
	 * May block.
	 * @param before runs just before the abort. It has therefore finished by the time the
	 * handler's thread notices the abort
	 */
	void abort(Runnable before) {
		this.lock.run(() -> {
			if (!this.closed && !this.aborted) {
				this.aborted = true;
				before.run();
				if (this.connection != null) {
					abort(this.connection);
				}
			}
		});
	}

	private static void abort(Connection connection) {
		try {
			// Cancel the running statement first. PostgreSQL's driver aborts only by
			// closing the socket, and the server does not notice that while the statement
			// is blocked.
			StatementCancel cancel = StatementCancel.of(connection);
			if (cancel != null && cancel.outlivesConnection()) {
				CancelRequests.send(cancel);
			}
			connection.abort(Runnable::run);
		}
		catch (SQLException | RuntimeException ex) {
			logger.warn(
					"The transaction of a handler that hangs cannot be aborted. It rolls back when the handler ends",
					ex);
		}
	}

	/**
	 * Refuses further aborts, because the connection is about to commit or to return to
	 * the pool.
	 * @return whether the transaction was aborted
	 */
	boolean close() {
		return this.lock.get(() -> {
			this.closed = true;
			return this.aborted;
		});
	}

}
