package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.transaction.AbortedTransactions;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Finds the calling thread's transaction on a data source, and runs the stores'
 * operations in separate transactions. Internal.
 */
public final class JdbcTransactions {

	private static final int TIMEOUT_SECONDS = 30;

	private static final String READ_COMMITTED = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED";

	private final DataSource dataSource;

	private final Manager manager;

	private final TransactionTemplate separate;

	private final JdbcTemplate template;

	/**
	 * Wraps a data source, without opening a connection.
	 * @param dataSource the database
	 */
	public JdbcTransactions(DataSource dataSource) {
		// Transactions belong to the DataSource behind the proxy.
		DataSource target = (dataSource instanceof TransactionAwareDataSourceProxy proxy) ? proxy.getTargetDataSource()
				: null;
		this.dataSource = (target != null) ? target : dataSource;
		this.manager = new Manager(this.dataSource);
		this.template = new JdbcTemplate(this.dataSource, true);
		this.separate = newTransaction(this.manager);
	}

	private static TransactionTemplate newTransaction(JdbcTransactionManager manager) {
		TransactionTemplate transaction = new TransactionTemplate(manager);
		transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		transaction.setTimeout(TIMEOUT_SECONDS);
		return transaction;
	}

	/**
	 * Returns the open transaction that a statement on this thread would be part of.
	 * @return the transaction, or {@code null}
	 */
	public @Nullable ApplicationTransaction current() {
		ApplicationTransaction owner = owner();
		return (owner != null && owner.isOpen()) ? owner : null;
	}

	/**
	 * Runs a callback on the connection of the calling thread.
	 * @param <T> the type of the result
	 * @param callback uses the connection
	 * @return its result
	 * @throws SQLException if the database failed
	 */
	public <T extends @Nullable Object> T withConnection(ConnectionCallback<T> callback) throws SQLException {
		Connection connection = DataSourceUtils.doGetConnection(this.dataSource);
		try {
			return callback.doInConnection(connection);
		}
		finally {
			DataSourceUtils.releaseConnection(connection, this.dataSource);
		}
	}

	JdbcTemplate template() {
		return this.template;
	}

	/**
	 * Whether a connection is still bound to the calling thread, although its transaction
	 * has ended.
	 */
	boolean holdsIdleConnection() {
		ApplicationTransaction owner = owner();
		return owner != null && owner.hasEndedCleanly();
	}

	/**
	 * Runs an operation in a new transaction, leaving that of the caller untouched.
	 * @param readCommitted whether to set that isolation level, which costs a request
	 */
	<T extends @Nullable Object> T executeSeparately(boolean readCommitted, Function<JdbcTemplate, T> operation) {
		if (holdsIdleConnection()) {
			// Reuse the connection that the thread still holds after its transaction. If
			// all threads waited for a second connection, the pool would deadlock.
			try {
				return withConnection((connection) -> executeOn(connection, operation));
			}
			catch (SQLException | DataAccessException | TransactionException ex) {
				// The connection may be broken or lead to a read-only replica, so
				// continue with a new connection.
			}
		}
		// Unbind the connection of a JPA transaction for now. Our JDBC transaction
		// manager would assume that the connection has no transaction, reuse it, and
		// commit the application's work.
		ConnectionHolder holder = holder();
		Object hidden = (holder != null && !holder.isSynchronizedWithTransaction())
				? TransactionSynchronizationManager.unbindResource(this.dataSource) : null;
		try {
			return execute(this.separate, this.dataSource, (begun) -> {
				if (readCommitted) {
					isolate(this.template, begun);
				}
			}, operation);
		}
		finally {
			if (hidden != null) {
				TransactionSynchronizationManager.bindResource(this.dataSource, hidden);
			}
		}
	}

	Connection borrow() throws SQLException {
		return this.dataSource.getConnection();
	}

	/**
	 * Runs an operation in a new transaction on a {@link #borrow borrowed} connection.
	 */
	<T extends @Nullable Object> T executeOnBorrowed(Connection connection, Function<JdbcTemplate, T> operation) {
		DataSource single = new SingleConnectionDataSource(connection, false);
		return execute(newTransaction(new JdbcTransactionManager(single)), single,
				(begun) -> isolate(new JdbcTemplate(single, true), begun), operation);
	}

	/**
	 * Runs an operation in a transaction. If the rollback fails too, the operation's
	 * exception is thrown, since the rollback's exception would look like an outage.
	 */
	private <T extends @Nullable Object> T execute(TransactionTemplate transaction, DataSource source,
			Consumer<JdbcTransactionObjectSupport> first, Function<JdbcTemplate, T> operation) {
		AtomicReference<@Nullable RuntimeException> thrown = new AtomicReference<>();
		try {
			return transaction.execute((status) -> {
				try {
					JdbcTransactionObjectSupport begun = (JdbcTransactionObjectSupport) ((DefaultTransactionStatus) status)
						.getTransaction();
					first.accept(begun);
					DeadlineTemplate template = new DeadlineTemplate(source,
							begun.getConnectionHolder().getConnection(), this.dataSource);
					TransactionSynchronizationManager.registerSynchronization(template);
					return operation.apply(template);
				}
				catch (RuntimeException ex) {
					thrown.set(ex);
					throw ex;
				}
			});
		}
		catch (RuntimeException ex) {
			throw Objects.requireNonNullElse(thrown.get(), ex);
		}
	}

	/** Sets the isolation level to READ COMMITTED, before the first statement. */
	private static void isolate(JdbcTemplate template, JdbcTransactionObjectSupport transaction) {
		template.execute((ConnectionCallback<Boolean>) (proxy) -> {
			Connection connection = transaction.getConnectionHolder().getConnection();
			if (Database.of(connection).transactions().isolatedBySql()) {
				JdbcStatements.execute(connection, READ_COMMITTED);
			}
			else {
				int isolation = connection.getTransactionIsolation();
				if (isolation != Connection.TRANSACTION_READ_COMMITTED) {
					transaction.setPreviousIsolationLevel(isolation);
					connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
				}
			}
			return true;
		});
	}

	private <T extends @Nullable Object> T executeOn(Connection connection, Function<JdbcTemplate, T> operation)
			throws SQLException {
		boolean readOnly = connection.isReadOnly();
		if (readOnly) {
			if (!connection.getAutoCommit()) {
				connection.rollback();
			}
			connection.setReadOnly(false);
		}
		try {
			DataSource single = new SingleConnectionDataSource(connection, true);
			return execute(newTransaction(new JdbcTransactionManager(single)), single, (begun) -> {
			}, operation);
		}
		finally {
			if (readOnly) {
				connection.setReadOnly(true);
			}
		}
	}

	private @Nullable ConnectionHolder holder() {
		return (ConnectionHolder) TransactionSynchronizationManager.getResource(this.dataSource);
	}

	private @Nullable ApplicationTransaction owner() {
		ConnectionHolder holder = holder();
		if (holder == null) {
			return null;
		}
		if (!holder.isSynchronizedWithTransaction() || this.manager.hasTransaction()) {
			// A JPA or JDBC transaction manager has bound this connection to the thread.
			return TransactionTracker.owning(holder);
		}
		// JdbcTemplate has bound this connection for reuse. It is part of a transaction
		// only under JTA.
		ApplicationTransaction global = TransactionTracker.global();
		try {
			return (global != null && this.<Boolean>withConnection(AbortedTransactions::isInTransaction)) ? global
					: null;
		}
		catch (SQLException ex) {
			return global;
		}
	}

	/**
	 * Tells whether the connection that is bound to the thread is in a JDBC transaction,
	 * which Spring exposes only to subclasses.
	 */
	private static final class Manager extends JdbcTransactionManager {

		Manager(DataSource dataSource) {
			super(dataSource);
		}

		boolean hasTransaction() {
			return isExistingTransaction(doGetTransaction());
		}

	}

}
