package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.ClassUtils;

/**
 * Detects PostgreSQL transactions in which a statement has failed. Their commit is
 * silently turned into a rollback.
 */
public final class AbortedTransactions {

	static final boolean JDBC_PRESENT = ClassUtils.isPresent("org.springframework.jdbc.datasource.ConnectionHolder",
			AbortedTransactions.class.getClassLoader());

	private AbortedTransactions() {
	}

	/**
	 * Whether a connection's statements wait for a commit. PostgreSQL's driver keeps
	 * reporting auto-commit within an XA transaction, so its state counts too.
	 */
	public static boolean isInTransaction(Connection connection) throws SQLException {
		if (!connection.getAutoCommit()) {
			return true;
		}
		String state = stateOf(connection);
		return "OPEN".equals(state) || "FAILED".equals(state);
	}

	/**
	 * Throws if the transaction of a connection is aborted.
	 * @param connection a connection to any database
	 * @throws SQLException if the transaction is aborted
	 */
	public static void failIfAborted(Connection connection) throws SQLException {
		if (Database.of(connection).transactions().abortOnError()) {
			try (Statement statement = connection.createStatement()) {
				probe(statement);
			}
		}
	}

	/**
	 * Checks that the transaction of a statement is not aborted. Sends a query only if
	 * the driver does not already know that the transaction is intact or over. A broken
	 * connection may go unnoticed here, but then fails the commit.
	 * @param statement an unused statement for PostgreSQL
	 * @return {@code false} if the driver knows that no transaction is open, as after the
	 * handler's own commit or rollback
	 * @throws SQLException if the transaction is aborted
	 */
	public static boolean probe(Statement statement) throws SQLException {
		String state = stateOf(statement.getConnection());
		if ("IDLE".equals(state)) {
			return false;
		}
		if (!"OPEN".equals(state)) {
			statement.execute("SELECT 1");
		}
		return true;
	}

	/**
	 * Returns the transaction state that the driver has cached, or {@code null} if asking
	 * fails. Needs no query, since PostgreSQL ends each answer with that state.
	 */
	private static @Nullable String stateOf(Connection connection) {
		try {
			return String.valueOf(DriverMethod.POSTGRESQL_TRANSACTION_STATE.callOn(connection));
		}
		catch (SQLException | RuntimeException ex) {
			// Some pools and proxies do not support unwrapping.
			return null;
		}
	}

	/**
	 * Whether a thread-bound resource is a JDBC connection whose transaction is aborted.
	 * On any database, a connection that its driver has closed counts too.
	 */
	static boolean isAborted(Object resource) {
		try {
			if (JDBC_PRESENT && resource instanceof ConnectionHolder holder) {
				failIfAborted(holder.getConnection());
				return holder.getConnection().isClosed();
			}
			return false;
		}
		catch (SQLException ex) {
			return true;
		}
	}

	/** Registers the reflective calls of this package for a native image. */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			DriverMethod.registerHints(hints, classLoader);
			if (JDBC_PRESENT) {
				JdbcWatcher.registerHints(hints, classLoader);
			}
		}

	}

}
