package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;

import io.gobridge.mqtt.store.JdbcTransactions;
import io.gobridge.mqtt.transaction.ApplicationTransaction;

/**
 * Notices that the database has undone a transaction after an error that a handler
 * caught. A savepoint from its start cannot be released then: PostgreSQL has aborted the
 * transaction, and MariaDB has begun a new one.
 * <p>
 * Nothing rolls back to the savepoint, so it is set on the connection, also under JPA.
 */
final class SavepointGuard implements Runnable {

	private final JdbcTransactions transactions;

	private final Savepoint savepoint;

	private boolean released;

	private SavepointGuard(JdbcTransactions transactions, Savepoint savepoint) {
		this.transactions = transactions;
		this.savepoint = savepoint;
	}

	/** Guards the transaction of the calling thread. */
	static void set(JdbcTransactions transactions) {
		ApplicationTransaction transaction = transactions.current();
		if (transaction == null) {
			throw new IllegalStateException("No JDBC connection is bound to the transaction");
		}
		try {
			SavepointGuard guard = new SavepointGuard(transactions,
					transactions.withConnection(Connection::setSavepoint));
			// Runs after the application's before-commit callbacks, which may catch
			// errors too.
			transaction.check(guard, () -> guard);
		}
		catch (SQLException ex) {
			throw new IllegalStateException("The savepoint of a shared transaction cannot be set", ex);
		}
	}

	@Override
	public void run() {
		try {
			if (!this.released) {
				this.released = this.transactions.<Boolean>withConnection(this::release);
			}
		}
		catch (SQLException ex) {
			// No TransactionException, after which Spring would not roll back.
			throw new IllegalStateException("The database has rolled back the shared transaction", ex);
		}
	}

	private boolean release(Connection connection) throws SQLException {
		try {
			connection.releaseSavepoint(this.savepoint);
			return true;
		}
		catch (SQLFeatureNotSupportedException ex) {
			return false;
		}
	}

}
