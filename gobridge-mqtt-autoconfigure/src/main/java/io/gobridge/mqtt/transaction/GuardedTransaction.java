package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;

import io.gobridge.mqtt.transaction.ApplicationTransaction.Outcome;
import io.gobridge.mqtt.transaction.Database.Transactions;

/**
 * A writing JDBC transaction within a call of a {@link CommitGuard}. Refuses the commit
 * if the database has undone the transaction, unless that loses nothing. It changes no
 * setting of the connection, since only the application knows whether its {@code catch}
 * means "continue" or "undo everything". Confined to the transaction's thread. Internal.
 */
public final class GuardedTransaction {

	private final StatementLog log = new StatementLog();

	private final CommitGuard call;

	private final Connection connection;

	/** Whether the log has every statement. */
	private final boolean complete;

	private boolean coversSeveral;

	private GuardedTransaction(CommitGuard call, ConnectionHolder holder, boolean outermost) {
		this.call = call;
		this.connection = JdbcWatcher.bypass(holder.getConnection());
		this.complete = JdbcWatcher.install(holder, this.log);
		this.coversSeveral = outermost && call.beginsForSeveral();
	}

	/**
	 * Guards a transaction that has just begun. Never throws, since Spring would leave
	 * the transaction open.
	 * @param resources what its manager has bound to the thread
	 * @return {@code null} if the transaction has no JDBC connection
	 */
	static @Nullable GuardedTransaction begin(CommitGuard call, Collection<Object> resources, boolean outermost) {
		try {
			for (Object resource : resources) {
				if (resource instanceof ConnectionHolder holder) {
					return new GuardedTransaction(call, holder, outermost);
				}
			}
		}
		catch (RuntimeException ex) {
			// The manager cannot provide its connection, so the handler cannot use it.
		}
		return null;
	}

	/**
	 * Returns the guard of the transaction that the engine has just begun for a handler.
	 * The commit of that transaction settles the call.
	 * @param holder its connection
	 * @return a new guard if the manager is not tracked
	 */
	public static @Nullable GuardedTransaction own(ConnectionHolder holder) {
		CommitGuard call = Objects.requireNonNullElseGet(CommitGuard.current(), () -> new CommitGuard(1, false));
		call.settled(false);
		ApplicationTransaction transaction = TransactionTracker.current();
		GuardedTransaction guard = (transaction != null) ? transaction.guard() : null;
		if (transaction != null) {
			transaction.enlist((outcome) -> call.settled(outcome == Outcome.COMMITTED));
		}
		if (guard == null) {
			return begin(call, List.of(holder), true);
		}
		guard.coversSeveral = call.hasSeveral();
		return guard;
	}

	/**
	 * Marks the end of the engine's own statements, which are no writes of the handler.
	 */
	public void handlerBegins() {
		this.log.clear();
	}

	/** Counts a write that may not pass the connection. */
	void countWrite() {
		this.log.attempted(null);
	}

	/**
	 * Throws if the transaction must not commit. That includes any commit after a refused
	 * one, since the call fails. The exception is no {@code TransactionException}, after
	 * which Spring would not roll back.
	 * @param flush sends the pending changes of JPA
	 * @return whether the database may have undone the transaction without a loss
	 */
	public boolean check(Runnable flush) {
		this.call.failIfRefused();
		try {
			// Only the proxy's description tells this without opening the connection.
			if (this.connection instanceof ConnectionProxy
					&& this.connection.toString().startsWith("Lazy Connection proxy")) {
				return false;
			}
			Transactions database = Database.of(this.connection).transactions();
			if (!database.abortOnError()) {
				failIfRolledBack(database);
				return false;
			}
			if (hasNothingToLose()) {
				// Pending changes of JPA are writes too, so ask again after them.
				flush.run();
			}
			if (hasNothingToLose()) {
				return true;
			}
			AbortedTransactions.failIfAborted(this.connection);
			return false;
		}
		catch (SQLException ex) {
			if (SqlError.TRANSACTION_ABORTED.is(ex)) {
				// With pending changes, plain Spring throws too, and a handler may catch
				// that.
				flush.run();
			}
			throw this.call.refuse(new IllegalStateException(
					DatabaseFailures.isUnavailable(ex) ? "The transaction has lost its connection to the database"
							: "The database has rolled back the transaction after an SQL error that the handler caught",
					ex));
		}
	}

	/** A commit can fail before it is sent, as in JPA's last flush. */
	boolean mayHaveSentCommit() {
		return !this.complete || this.log.isCommitSent();
	}

	private boolean hasNothingToLose() {
		return this.complete && !this.coversSeveral && this.log.hasNothingToLose(this.call.hasSeveral());
	}

	private void failIfRolledBack(Transactions database) throws SQLException {
		SQLException rollback = this.log.rollback();
		if (rollback != null) {
			throw rollback;
		}
		SQLException timeout = this.log.lockTimeout();
		String query = database.timeoutRollbackQuery();
		if (timeout != null && ((query != null) ? isTrue(query) : DatabaseFailures.isRollback(timeout))) {
			throw timeout;
		}
	}

	private boolean isTrue(String query) throws SQLException {
		try (Statement statement = this.connection.createStatement(); ResultSet row = statement.executeQuery(query)) {
			return row.next() && row.getBoolean(1);
		}
	}

}
