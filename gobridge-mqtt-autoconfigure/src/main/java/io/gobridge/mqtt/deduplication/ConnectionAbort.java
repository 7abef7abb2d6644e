package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Aborts the connection of a handler's transaction if its call is abandoned. Otherwise a
 * handler that hangs would keep its locks, and the other messages of its batch would wait
 * for their own keys.
 */
final class ConnectionAbort implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ConnectionAbort.class);

	private final Mutex lock = new Mutex();

	private @Nullable Connection connection;

	/** Watches the transaction of the calling thread. */
	ConnectionAbort(DataSource dataSource) {
		if (TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder) {
			this.connection = holder.getConnection();
			AbandonableCall.cancelWithCurrent(() -> this.lock.run(this::abort));
		}
	}

	private void abort() {
		try {
			if (this.connection != null) {
				this.connection.abort(Runnable::run);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.warn("The transaction of a skipped message cannot be aborted. It rolls back when its handler ends",
					ex);
		}
	}

	/** The connection may soon be somebody else's. */
	@Override
	public void close() {
		this.lock.run(() -> this.connection = null);
	}

}
