package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHolder;

/**
 * Detects PostgreSQL commits whose wait for the synchronous standby was cancelled. The
 * server reports success with a warning, although a failover could lose such a commit.
 * Internal.
 */
public final class CancelledCommits {

	private static final Predicate<Throwable> WARNING = ServerRoutine.is("SyncRepWaitForLSN");

	private CancelledCommits() {
	}

	/**
	 * Whether a chain of warnings reports a commit whose wait for the standby was
	 * cancelled.
	 */
	public static boolean isReportedBy(@Nullable SQLWarning warnings) {
		for (SQLWarning warning = warnings; warning != null; warning = warning.getNextWarning()) {
			if (WARNING.test(warning)) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Whether the wait for the standby was cancelled in the connection's last commit.
	 * Clears the warning, since a pool may leave it for the connection's next user.
	 */
	public static boolean takeReport(Connection connection) throws SQLException {
		boolean reported = isReportedBy(connection.getWarnings());
		if (reported) {
			connection.clearWarnings();
		}
		return reported;
	}

	/**
	 * Applies {@link #takeReport} to a resource that a transaction manager has bound to
	 * the thread, if that resource is a JDBC connection.
	 */
	static boolean takeReportOfResource(Object resource) {
		try {
			return AbortedTransactions.JDBC_PRESENT && resource instanceof ConnectionHolder holder
					&& takeReport(holder.getConnection());
		}
		catch (SQLException | RuntimeException ex) {
			// The connection has been released, and its warnings with it.
			return false;
		}
	}

}
