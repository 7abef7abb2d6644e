package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStore;

/**
 * Tries the writes that a leader needs, with statements that match no row. This reveals a
 * missing privilege, a read-only server, or a setting that the stores cannot work with. A
 * standby only reads, so it would otherwise notice these only after it has replaced a
 * working leader.
 */
final class TrialWrites {

	private static final String LEASE = "UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = 0 WHERE 1 = 0";

	private static final String APPEND = "INSERT INTO GOBRIDGE_INBOX (INBOX_ID, FILE_ID, START_AT, CONTENT) "
			+ "SELECT INBOX_ID, FILE_ID, START_AT, CONTENT FROM GOBRIDGE_INBOX WHERE 1 = 0";

	private static final String DELETE = "DELETE FROM GOBRIDGE_INBOX WHERE 1 = 0";

	private static final String LEDGER = "UPDATE GOBRIDGE_LEDGER SET LAST_SEEN_AT = 0 WHERE 1 = 0";

	private TrialWrites() {
	}

	/** Runs the writes in a transaction of the kind that the JDBC stores use. */
	static void run(DataSource source, boolean withLedger) throws SQLException {
		try {
			new JdbcStore(source, Runnable::run).call((sql) -> sql.update(LEASE) + sql.update(APPEND)
					+ sql.update(DELETE) + (withLedger ? sql.update(LEDGER) : 0));
		}
		catch (RuntimeException ex) {
			SQLException failure = JdbcFailures.sqlException(ex);
			throw (failure != null) ? failure : new SQLException("The driver or the DataSource has failed", ex);
		}
	}

}
