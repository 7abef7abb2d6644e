package io.gobridge.mqtt.store;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.transaction.SqlError;

/**
 * Remembers whether a database has the tables in which replicas record their broker.
 * Replicas also work without these tables. If the tables are missing, that is logged
 * once, and not checked again until the next start. Thread-safe. Internal.
 */
public final class BrokerSchema {

	/**
	 * Reads the schema version. The version is checked before the tables are used,
	 * because drivers and servers would log an error for a query on a missing table.
	 */
	public static final String VERSION = "SELECT MAX(VERSION) FROM GOBRIDGE_SCHEMA_VERSION";

	private static final Logger logger = LoggerFactory.getLogger(BrokerSchema.class);

	private static final int FIRST_VERSION = 7;

	private final AtomicBoolean missing = new AtomicBoolean();

	private volatile boolean known;

	/** Whether the {@link #VERSION} has been read. */
	public boolean isKnown() {
		return this.known || isMissing();
	}

	/** Whether the tables were found to be missing or forbidden. */
	public boolean isMissing() {
		return this.missing.get();
	}

	/** Records the result of the query for the {@link #VERSION}. */
	public void found(int version) {
		if (version < FIRST_VERSION) {
			lacks("the database has version " + version);
		}
		this.known = true;
	}

	/** Returns whether a failure means that the tables are missing or forbidden. */
	public boolean explains(SQLException failure) {
		boolean denied = isMissingOrForbidden(failure);
		if (denied) {
			lacks("its tables cannot be used (SQLState " + failure.getSQLState() + ")");
		}
		return denied;
	}

	/**
	 * Whether a failure is about a table that does not exist, or that the user may not
	 * use. A refused connection or an exceeded limit says nothing about any table.
	 */
	public static boolean isMissingOrForbidden(SQLException failure) {
		return SqlError.MISSING_OR_FORBIDDEN.is(failure) && JdbcRefusal.of(failure) == null;
	}

	private void lacks(String why) {
		if (this.missing.compareAndSet(false, true)) {
			logger.warn("Replicas record their broker from schema version 7 on, but {}. So a replica of another broker "
					+ "is not refused, each new one must reach its broker and probe it, and only the leader answers "
					+ "operators. Run the scripts in io/gobridge/mqtt/store/jdbc/migration, grant access to "
					+ "GOBRIDGE_SESSION_BROKER, GOBRIDGE_OUTBOX_BROKER and GOBRIDGE_OPERATOR_REQUEST, and restart",
					why);
		}
	}

}
