package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.SQLException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the server to end the current statement or commit of one connection. Closing the
 * socket does not do that: a server that waits for a lock or for its standby does not
 * notice that the socket is closed. JDBC itself cannot cancel a commit. Internal.
 */
public final class StatementCancel {

	private static final Logger logger = LoggerFactory.getLogger(StatementCancel.class);

	private final DriverMethod method;

	private final Object target;

	private StatementCancel(DriverMethod method, Object target) {
		this.method = method;
		this.target = target;
	}

	/**
	 * Prepares the cancel request for a connection. Returns {@code null} if the driver is
	 * neither PostgreSQL's nor MariaDB's, or if a pool hides the driver.
	 */
	public static @Nullable StatementCancel of(Connection connection) {
		try {
			Object executor = DriverMethod.POSTGRESQL_EXECUTOR.callOn(connection);
			if (executor != null) {
				return new StatementCancel(DriverMethod.POSTGRESQL_CANCEL, executor);
			}
			Object mariaDb = DriverMethod.MARIADB_CANCEL.unwrap(connection);
			return (mariaDb != null) ? new StatementCancel(DriverMethod.MARIADB_CANCEL, mariaDb) : null;
		}
		catch (SQLException | RuntimeException ex) {
			return null;
		}
	}

	/**
	 * Whether the request is safe to send after the connection has broken. It is safe on
	 * PostgreSQL, where a secret key identifies the connection. A restarted MariaDB may
	 * have given the connection's id to another client, whose statement would be
	 * cancelled.
	 */
	public boolean outlivesConnection() {
		return this.method == DriverMethod.POSTGRESQL_CANCEL;
	}

	/** Sends the request over a new socket, and so blocks while the server is silent. */
	public void send() {
		try {
			this.method.call(this.target);
		}
		catch (SQLException ex) {
			logger.debug("A statement could not be cancelled", ex);
		}
	}

}
