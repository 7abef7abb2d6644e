package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.Database.IdleTimeout;

/**
 * Has the database end a transaction when its client goes silent. Otherwise a suspended
 * process keeps its row locks, and blocks its successor, for as long as its connection
 * lives. The setting ends with the transaction, so it is safe behind a pool or a proxy.
 * Internal.
 */
public final class IdleTransactionTimeout {

	private static final Logger logger = LoggerFactory.getLogger(IdleTransactionTimeout.class);

	/** The longest timeout that PostgreSQL accepts. */
	private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

	private static final IdleTransactionTimeout OF_STORES = new IdleTransactionTimeout(Duration.ofSeconds(5),
			"gobridge_wait_timeout");

	private final long millis;

	/**
	 * The SQL variable that saves the previous timeout, on databases where the timeout
	 * applies to the whole connection.
	 */
	private final String variable;

	private IdleTransactionTimeout(Duration timeout, String variable) {
		this.millis = Math.max(1, Collections.min(List.of(timeout, LONGEST)).toMillis());
		this.variable = variable;
	}

	/**
	 * The timeout for a handler's transaction. Handlers and stores save the connection's
	 * previous timeout in different SQL variables. A store may use the connection before
	 * the handler's saved value is restored, and would overwrite that value if both used
	 * one variable.
	 * @param timeout must be positive
	 */
	public static IdleTransactionTimeout ofHandlers(Duration timeout) {
		return new IdleTransactionTimeout(timeout, "gobridge_handler_wait_timeout");
	}

	/** Applies the stores' timeout until the current transaction ends. */
	static void apply(JdbcTemplate template) {
		template.execute((ConnectionCallback<Boolean>) (connection) -> {
			// Bypass the template's connection proxy, which refuses statements once the
			// transaction has timed out.
			OF_STORES.applyTo(((ConnectionProxy) connection).getTargetConnection());
			return true;
		});
	}

	/**
	 * Applies this timeout until the current transaction ends, if the database supports
	 * it.
	 */
	public void applyTo(Connection connection) throws SQLException {
		IdleTimeout sql = Database.of(connection).transactions().idleTimeout();
		String restoration = (sql != null) ? sql.restoration() : null;
		// Set a connection-wide timeout only if it can be restored, since the application
		// shares the connection.
		if (sql != null && (restoration == null || TransactionSynchronizationManager.isSynchronizationActive())) {
			JdbcStatements.execute(connection, format(sql.statement()));
			if (restoration != null) {
				TransactionSynchronizationManager
					.registerSynchronization(new Restoration(connection, format(restoration)));
			}
		}
	}

	/**
	 * Fills this timeout into a database's SQL template. A caller can send the result
	 * together with another statement.
	 */
	public String format(String sql) {
		return sql.formatted(this.millis, (this.millis + 999) / 1000, this.variable);
	}

	private record Restoration(Connection connection, String sql) implements TransactionSynchronization {

		@Override
		public void afterCompletion(int status) {
			try {
				JdbcStatements.execute(this.connection, this.sql);
			}
			catch (SQLException ex) {
				logger.debug("Failed to restore wait_timeout on a broken connection", ex);
			}
		}

	}

}
