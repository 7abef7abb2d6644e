package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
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

/**
 * Has the database end a transaction when its client goes silent. Otherwise a suspended
 * process keeps its row locks, and blocks its successor, for as long as its connection
 * lives. Nothing outlasts the transaction, so it works behind a pool or a proxy.
 * Internal.
 */
public final class IdleTransactionTimeout {

	private static final Logger logger = LoggerFactory.getLogger(IdleTransactionTimeout.class);

	private static final String POSTGRESQL_SETTING = "idle_in_transaction_session_timeout";

	/** PostgreSQL takes no more. */
	private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

	private static final IdleTransactionTimeout OF_STORES = new IdleTransactionTimeout(Duration.ofSeconds(5),
			"@gobridge_wait_timeout");

	private final long millis;

	/** Keeps the earlier value on MariaDB and MySQL. */
	private final String variable;

	private IdleTransactionTimeout(Duration timeout, String variable) {
		this.millis = Math.max(1, Collections.min(List.of(timeout, LONGEST)).toMillis());
		this.variable = variable;
	}

	/**
	 * That of a handler's transaction. It has its own variable, since a store may use the
	 * connection between the commit and the completion.
	 * @param timeout positive
	 */
	public static IdleTransactionTimeout ofHandlers(Duration timeout) {
		return new IdleTransactionTimeout(timeout, "@gobridge_handler_wait_timeout");
	}

	/** Applies that of the stores until the current transaction ends. */
	static void apply(JdbcTemplate template) {
		template.execute((ConnectionCallback<Boolean>) (connection) -> {
			// Without the template's proxy, which refuses statements after a timeout.
			OF_STORES.applyTo(((ConnectionProxy) connection).getTargetConnection());
			return true;
		});
	}

	/** Applies it until the current transaction ends. H2 has none. */
	public void applyTo(Connection connection) throws SQLException {
		String product = connection.getMetaData().getDatabaseProductName();
		if ("PostgreSQL".equals(product)) {
			execute(connection, postgreSqlStatement());
		}
		else if (("MariaDB".equals(product) || "MySQL".equals(product))
				&& TransactionSynchronizationManager.isSynchronizationActive()) {
			// These only have a session setting, and the application shares the
			// connection.
			execute(connection, "SET " + this.variable + " = @@SESSION.wait_timeout, SESSION wait_timeout = "
					+ (this.millis + 999) / 1000);
			TransactionSynchronizationManager.registerSynchronization(new Restoration(connection, this.variable));
		}
	}

	/** Applies it on PostgreSQL, where it can be sent together with another statement. */
	public String postgreSqlStatement() {
		return "SET LOCAL " + POSTGRESQL_SETTING + " = " + this.millis;
	}

	/** The same as a condition that is always true. */
	public String postgreSqlCondition() {
		return "(SELECT set_config('" + POSTGRESQL_SETTING + "', '" + this.millis + "', true)) IS NOT NULL";
	}

	private static void execute(Connection connection, String sql) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
	}

	private record Restoration(Connection connection, String variable) implements TransactionSynchronization {

		@Override
		public void afterCompletion(int status) {
			try {
				execute(this.connection,
						"SET SESSION wait_timeout = " + this.variable + ", " + this.variable + " = NULL");
			}
			catch (SQLException ex) {
				logger.debug("Failed to restore wait_timeout on a broken connection", ex);
			}
		}

	}

}
