package io.gobridge.mqtt.store;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

import io.gobridge.mqtt.transaction.BlockedStatementException;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

/**
 * Why a database that can be reached does not serve us. Internal.
 */
public enum JdbcRefusal {

	/** It does not accept the user or the password. */
	LOGIN("Check the user name and the password."),

	/** It takes no further connection, or none of this user. */
	FULL("Raise the database's max_connections or the user's limit, or make the pools smaller."),

	/** It does not exist, or the user may not connect to it. */
	NO_ACCESS("Check that the database exists, and that the user has the privilege to connect to it."),

	/** It has kept a statement waiting until that was cancelled. */
	BLOCKED("Look in the database for a lock on the GOBRIDGE_* tables, or for a synchronous standby that is down."),

	/** InnoDB cannot log a write under READ COMMITTED as a statement. */
	BINARY_LOG("Set the server's binlog_format to MIXED or ROW, which applies to new connections.");

	/** The class of states for a missing table, which refused connections have too. */
	private static final String STATEMENT_REFUSED = "42";

	private final String remedy;

	JdbcRefusal(String remedy) {
		this.remedy = remedy;
	}

	/** Returns {@code null} for any other failure. */
	public static @Nullable JdbcRefusal of(SQLException failure) {
		if (failure instanceof BlockedStatementException) {
			return BLOCKED;
		}
		String state = String.valueOf(failure.getSQLState());
		// The second is what PostgreSQL's driver reports when it has no password.
		if (state.startsWith("28")
				|| (state.equals("08004") && String.valueOf(failure.getMessage()).contains("password"))) {
			return LOGIN;
		}
		if (SqlError.TOO_MANY_CONNECTIONS.is(failure)) {
			return FULL;
		}
		if (failure instanceof SQLTransientConnectionException && state.startsWith(STATEMENT_REFUSED)) {
			return NO_ACCESS;
		}
		return SqlError.BINARY_LOG_NEEDS_ROWS.is(failure) ? BINARY_LOG : null;
	}

	/**
	 * Keeps a failure to connect from looking like that of a statement. It then has the
	 * type that Hikari gives it.
	 */
	public static SQLException whileConnecting(SQLException failure) {
		return String.valueOf(failure.getSQLState()).startsWith(STATEMENT_REFUSED)
				? new SQLTransientConnectionException("The database refuses a connection", failure.getSQLState(),
						failure.getErrorCode(), failure)
				: failure;
	}

	/**
	 * The database's own words, to be appended to the name of a failure. Empty unless
	 * they are known to hold neither values nor credentials.
	 */
	public static String quote(SQLException failure) {
		// A driver may add the statement on further lines.
		return (of(failure) == BINARY_LOG) ? ": \"" + String.valueOf(failure.getMessage()).split("\\R", 2)[0] + "\""
				: "";
	}

	/** What to do about it, as a sentence. */
	public String remedy() {
		return this.remedy;
	}

}
