package io.gobridge.mqtt.replica;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.transaction.Database;

/**
 * A JDBC connection of the {@link SharedConnections}, with its cached timeout and
 * isolation level. Only the thread that has borrowed the connection may use it, unless a
 * method says otherwise.
 */
final class PhysicalConnection {

	private static final Logger logger = LoggerFactory.getLogger(PhysicalConnection.class);

	final Connection jdbc;

	/**
	 * The generation in which the connection was opened.
	 * {@link SharedConnections#distrust} begins a new generation, and discards the
	 * connections of earlier generations.
	 */
	final long generation;

	/** When the connection was last given back, in monotonic nanoseconds. */
	long idleSince;

	private volatile boolean spoiled;

	private @Nullable Boolean isolated;

	private Duration timeout = Duration.ZERO;

	PhysicalConnection(Connection jdbc, long generation) {
		this.jdbc = jdbc;
		this.generation = generation;
	}

	/** Sets the network timeout, unless the connection already has this value. */
	void setTimeout(Duration timeout) throws SQLException {
		if (!timeout.equals(this.timeout)) {
			this.jdbc.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
			this.timeout = timeout;
		}
	}

	/**
	 * Sets the isolation level to read committed, at which a statement that has waited
	 * for a row lock continues instead of failing. On PostgreSQL, the level is left
	 * unchanged because of PgBouncer. That proxy would pass the setting on to other
	 * clients, and may run our next statement on a server connection without the setting.
	 * @return {@code false} if each transaction has to set the level itself
	 */
	boolean isolate() throws SQLException {
		if (this.isolated == null) {
			boolean isolated = this.jdbc.getTransactionIsolation() == Connection.TRANSACTION_READ_COMMITTED;
			if (!isolated && !Database.of(this.jdbc).transactions().isolatedBySql()) {
				this.jdbc.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
				isolated = true;
			}
			this.isolated = isolated;
		}
		return this.isolated;
	}

	boolean isIsolated() {
		return Boolean.TRUE.equals(this.isolated);
	}

	/** Marks the connection to be closed when it is given back. Any thread. */
	void spoil() {
		this.spoiled = true;
	}

	boolean isUsable() {
		try {
			return !this.spoiled && !this.jdbc.isClosed() && this.jdbc.getAutoCommit();
		}
		catch (SQLException | RuntimeException ex) {
			return false;
		}
	}

	/**
	 * Aborts the connection, so that its running statement fails. Any thread. May block.
	 */
	void abort() {
		try {
			this.jdbc.abort(Runnable::run);
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("A connection could not be aborted, so its statement ends with its timeout", ex);
		}
	}

	void close() {
		try {
			this.jdbc.close();
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("A broken connection did not close cleanly", ex);
		}
	}

}
