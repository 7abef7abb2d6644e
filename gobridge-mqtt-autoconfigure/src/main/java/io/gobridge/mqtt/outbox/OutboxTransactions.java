package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcTransactions;
import io.gobridge.mqtt.transaction.AbortedTransactions;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.ApplicationTransaction.Outcome;
import io.gobridge.mqtt.transaction.Database;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties durable publishes to the caller's database transaction.
 * <p>
 * A successful commit does not prove that the rows are stored: PostgreSQL turns the
 * commit into a rollback after a failed statement, and MySQL starts a new transaction
 * after a deadlock. So the rows are read back right before the commit. Reading them after
 * the commit would not work, since a row may then be missing because its message was
 * sent.
 */
public final class OutboxTransactions {

	private static final Logger logger = LoggerFactory.getLogger(OutboxTransactions.class);

	private static final int PART = 200;

	private final JdbcTransactions transactions;

	private final boolean hasRows;

	/**
	 * Creates the transaction support for an outbox in a database.
	 * @param transactions the transactions of the database
	 * @param hasRows whether the messages are in the outbox table, and not in a test's
	 * substitute
	 */
	public OutboxTransactions(JdbcTransactions transactions, boolean hasRows) {
		this.transactions = transactions;
		this.hasRows = hasRows;
	}

	/**
	 * Tracks the commit of a message that the calling thread has just written to the
	 * outbox.
	 * @param id the identifier of the message
	 * @param topic its topic
	 * @return completes when it is committed; at once if there is no open transaction
	 */
	public CompletableFuture<Void> committed(String id, String topic) {
		return committed(id, topic, OutboxTable.NAME);
	}

	CompletableFuture<Void> committed(String id, String topic, String table) {
		ApplicationTransaction transaction = this.transactions.current();
		if (transaction == null) {
			return CompletableFuture.completedFuture(null);
		}
		HandlerPublishes.joinsTransaction();
		transaction.countWrite();
		CommitCheck check = transaction.check(this, CommitCheck::new);
		check.table = table;
		Map<String, String> written = check.written;
		written.put(id, topic);
		CompletableFuture<Void> result = new CompletableFuture<>();
		transaction.enlist((reported) -> {
			Outcome outcome = (written.remove(id) != null) ? reported : Outcome.ROLLED_BACK;
			if (outcome == Outcome.COMMITTED || (outcome == Outcome.COMMITTED_EARLIER && commitAgain())) {
				result.complete(null);
			}
			else {
				result.completeExceptionally(new OutboxRolledBackException(outcome != Outcome.ROLLED_BACK));
			}
		});
		return result;
	}

	/**
	 * Returns the schema-qualified name of the outbox table that a transaction has
	 * written to, or {@code null} if it has used no qualified name. An unqualified name
	 * is not returned, because it would mean another table if the transaction changed its
	 * schema.
	 */
	@Nullable String qualifiedTable(ApplicationTransaction transaction) {
		String table = transaction.check(this, CommitCheck::new).table;
		return table.equals(OutboxTable.NAME) ? null : table;
	}

	/**
	 * Keeps the calling thread's transaction from committing after a message could not be
	 * stored, since the caller may never check the future of the publish.
	 * @param failure why the message was not stored; thrown by the commit
	 */
	public void veto(RuntimeException failure) {
		ApplicationTransaction transaction = this.transactions.current();
		if (transaction != null) {
			CommitCheck check = transaction.check(this, CommitCheck::new);
			if (check.veto == null) {
				check.veto = failure;
				transaction.enlist((outcome) -> check.veto = null);
			}
		}
	}

	private boolean commitAgain() {
		try {
			return this.transactions.<Boolean>withConnection((connection) -> {
				if (AbortedTransactions.isInTransaction(connection)) {
					AbortedTransactions.failIfAborted(connection);
					connection.commit();
				}
				return true;
			});
		}
		catch (SQLException ex) {
			return false;
		}
	}

	private Set<String> findSurviving(Connection connection, String table, List<String> ids) throws SQLException {
		if (!this.hasRows) {
			AbortedTransactions.failIfAborted(connection);
			return Set.copyOf(ids);
		}
		// Reading the rows back would make serializable transactions conflict with each
		// other. If any error aborts the transaction, as on PostgreSQL, it is enough to
		// check that the transaction is still intact.
		if (Database.of(connection).transactions().abortOnError()
				&& connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
			try (Statement statement = connection.createStatement()) {
				if (AbortedTransactions.probe(statement)) {
					return Set.copyOf(ids);
				}
			}
		}
		Set<String> found = new HashSet<>();
		for (List<String> part : JdbcStatements.parts(ids, PART)) {
			String query = "SELECT MESSAGE FROM " + table + " WHERE MESSAGE " + JdbcStatements.in(part.size());
			found.addAll(JdbcStatements.query(connection, query, (row) -> row.getString(1), part.toArray()));
		}
		return found;
	}

	static MqttPublishException cannotCommit(String topic, SQLException cause) {
		return MqttPublishException.of(
				MqttPublishException.Kind.ROLLED_BACK, topic, "is not sent: its transaction cannot commit (SQLState "
						+ cause.getSQLState() + "). Let SQL errors propagate, or confine them to a nested transaction",
				false, cause);
	}

	private final class CommitCheck implements Runnable {

		/**
		 * The topics of the messages written in this transaction, by message identifier.
		 */
		private final Map<String, String> written = new LinkedHashMap<>();

		private String table = OutboxTable.NAME;

		private @Nullable RuntimeException veto;

		@Override
		public void run() {
			if (this.veto != null) {
				throw this.veto;
			}
			if (this.written.isEmpty()) {
				return;
			}
			List<String> ids = List.copyOf(this.written.keySet());
			try {
				Set<String> surviving = OutboxTransactions.this.transactions
					.withConnection((connection) -> findSurviving(connection, this.table, ids));
				if (this.written.keySet().retainAll(surviving)) {
					logger.warn(
							"{} durable publishes were rolled back inside a transaction that continued, and are not sent. "
									+ "Let SQL errors such as deadlocks propagate",
							ids.size() - surviving.size());
				}
			}
			catch (SQLException ex) {
				throw cannotCommit(this.written.values().iterator().next(), ex);
			}
		}

	}

}
