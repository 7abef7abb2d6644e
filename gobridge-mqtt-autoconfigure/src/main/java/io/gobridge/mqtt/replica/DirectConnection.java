package io.gobridge.mqtt.replica;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to the database, outside any pool. Every statement commits by itself, so
 * a process that freezes holds no lock. For one thread at a time, except for
 * {@link #abort}.
 */
final class DirectConnection implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(DirectConnection.class);

	private static final String UNIQUE_VIOLATION = "23505";

	private static final int MYSQL_DUPLICATE_ENTRY = 1062;

	private final DataSource source;

	private final Duration timeout;

	private volatile @Nullable Connection connection;

	/**
	 * Connects at the first statement.
	 * @param timeout how long the database may be silent during a statement
	 */
	DirectConnection(DataSource source, Duration timeout) {
		this.source = source;
		this.timeout = timeout;
	}

	/** Returns the number of rows that have changed. */
	int update(String sql, @Nullable Object... arguments) throws SQLException {
		return run(sql, arguments, PreparedStatement::executeUpdate);
	}

	<T> List<T> query(String sql, Reader<ResultSet, T> reader, Object... arguments) throws SQLException {
		return run(sql, arguments, (statement) -> {
			List<T> rows = new ArrayList<>();
			try (ResultSet result = statement.executeQuery()) {
				while (result.next()) {
					rows.add(reader.read(result));
				}
			}
			return rows;
		});
	}

	private <T> T run(String sql, @Nullable Object[] arguments, Reader<PreparedStatement, T> execution)
			throws SQLException {
		try (PreparedStatement statement = open().prepareStatement(sql)) {
			for (int i = 0; i < arguments.length; i++) {
				if (arguments[i] instanceof JdbcText text) {
					text.setValue(statement, i + 1);
				}
				else {
					statement.setObject(i + 1, arguments[i]);
				}
			}
			return execution.read(statement);
		}
		catch (SQLException ex) {
			if (!isDuplicateKey(ex)) {
				// Even one that works may lead to a server that has become read-only.
				close();
			}
			throw ex;
		}
		catch (RuntimeException ex) {
			close();
			throw new SQLException("The driver or the DataSource has failed", ex);
		}
	}

	private Connection open() throws SQLException {
		Connection open = this.connection;
		if (open == null) {
			open = this.source.getConnection();
			this.connection = open;
			open.setAutoCommit(true);
			open.setNetworkTimeout(Runnable::run, (int) this.timeout.toMillis());
		}
		return open;
	}

	static boolean isDuplicateKey(SQLException failure) {
		return UNIQUE_VIOLATION.equals(failure.getSQLState()) || failure.getErrorCode() == MYSQL_DUPLICATE_ENTRY;
	}

	/** Names a failure without its text, which may quote values or credentials. */
	static String describe(SQLException failure) {
		return failure.getClass().getSimpleName() + " (SQLState " + failure.getSQLState() + ", "
				+ failure.getErrorCode() + ")";
	}

	/** Makes a statement that another thread waits for fail. May block. */
	void abort() {
		Connection open = this.connection;
		try {
			if (open != null) {
				open.abort(Runnable::run);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("A connection could not be aborted, so its statement ends with its timeout", ex);
		}
	}

	/** The next statement connects again. */
	@Override
	public void close() {
		Connection open = this.connection;
		this.connection = null;
		try {
			if (open != null) {
				open.close();
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("A broken connection did not close cleanly", ex);
		}
	}

	interface Reader<S, T> {

		T read(S source) throws SQLException;

	}

}
