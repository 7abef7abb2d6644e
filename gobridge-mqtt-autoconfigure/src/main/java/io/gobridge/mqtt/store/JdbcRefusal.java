package io.gobridge.mqtt.store;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

import io.gobridge.mqtt.transaction.BlockedStatementException;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

/**
 * The reasons why a reachable database refuses a connection or a statement. Internal.
 */
public enum JdbcRefusal {

	/** The database does not accept the user or the password. */
	LOGIN("Check the user name and the password."),

	/** The connection limit of the database or of this user is reached. */
	FULL("Raise the database's max_connections or the user's limit, or make the pools smaller."),

	/** The database does not exist, or the user may not connect to it. */
	NO_ACCESS("Check that the database exists, and that the user has the privilege to connect to it."),

	/** A statement was blocked until it was cancelled. */
	BLOCKED("Look in the database for a lock on the GOBRIDGE_* tables, or for a synchronous standby that is down."),

	/**
	 * The server has {@code binlog_format=STATEMENT}, with which InnoDB refuses writes
	 * under READ COMMITTED.
	 */
	BINARY_LOG("Set the server's binlog_format to MIXED or ROW, which applies to new connections.");

	/**
	 * The SQLState class of statement errors, such as a missing table. Databases also
	 * report some refused connections with this class.
	 */
	private static final String STATEMENT_REFUSED = "42";

	private final String remedy;

	JdbcRefusal(String remedy) {
		this.remedy = remedy;
	}

	/** Classifies a failure, or returns {@code null} if it is none of these refusals. */
	public static @Nullable JdbcRefusal of(SQLException failure) {
		if (failure instanceof BlockedStatementException) {
			return BLOCKED;
		}
		String state = String.valueOf(failure.getSQLState());
		// Class 28 is invalid authorization. PostgreSQL's driver reports a missing
		// password as 08004.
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
	 * Wraps a failure to connect if its SQLState would make it look like a failed
	 * statement. The wrapper has the exception type that HikariCP uses for such a
	 * failure.
	 */
	public static SQLException whileConnecting(SQLException failure) {
		return String.valueOf(failure.getSQLState()).startsWith(STATEMENT_REFUSED)
				? new SQLTransientConnectionException("The database refuses a connection", failure.getSQLState(),
						failure.getErrorCode(), failure)
				: failure;
	}

	/**
	 * Explains a failure, to be appended to its name. Returns an empty string if there is
	 * no explanation that is known to contain neither values nor credentials.
	 */
	public static String explain(SQLException failure) {
		if (SqlError.NO_SUCH_TABLE.is(failure)) {
			return ": a table is missing";
		}
		JdbcRefusal refusal = of(failure);
		if (refusal == LOGIN) {
			return ": the database refuses the login";
		}
		// A driver may add the statement on further lines.
		return (refusal == BINARY_LOG) ? ": \"" + String.valueOf(failure.getMessage()).split("\\R", 2)[0] + "\"" : "";
	}

	/** The advice for the operator, as a sentence. */
	public String remedy() {
		return this.remedy;
	}

}
