package io.gobridge.mqtt.outbox;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.transaction.AbortedTransactions;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.ApplicationTransaction.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Collects the durable publishes of a transaction whose connection cannot reach the
 * outbox's table. A thread of the store commits these rows just before that transaction
 * commits. A crash between the two commits can therefore send an extra message, but
 * cannot lose a message. Confined to the thread of the transaction.
 */
final class DeferredRows implements Runnable {

	private final Map<String, OutboxRow> unwritten = new LinkedHashMap<>();

	private final JdbcStore store;

	private final ApplicationTransaction transaction;

	private @Nullable RuntimeException failure;

	DeferredRows(JdbcStore store, ApplicationTransaction transaction) {
		this.store = store;
		this.transaction = transaction;
	}

	int size() {
		return this.unwritten.size();
	}

	/** Adds a row. The future completes when both row and transaction are committed. */
	CompletableFuture<Void> add(OutboxRow row) {
		HandlerPublishes.joinsTransaction();
		this.transaction.countWrite();
		this.unwritten.put(row.id(), row);
		CompletableFuture<Void> result = new CompletableFuture<>();
		this.transaction.enlist((outcome) -> end(row, outcome, result));
		if (this.transaction.isCommitting()) {
			writeDuringCommit();
		}
		return result;
	}

	/** Writes the rows, or throws to veto the commit. */
	@Override
	public void run() {
		if (this.unwritten.isEmpty()) {
			return;
		}
		String topic = this.unwritten.values().iterator().next().topic();
		try {
			this.store.transactions().withConnection((connection) -> {
				AbortedTransactions.failIfAborted(connection);
				return true;
			});
		}
		catch (SQLException ex) {
			throw OutboxTransactions.cannotCommit(topic, ex);
		}
		write();
		if (this.failure != null) {
			throw DurableOutbox.notStored(topic, this.failure);
		}
	}

	/**
	 * Writes a row that was published during the commit, such as by an entity listener in
	 * JPA's last flush. No later callback could throw to prevent the commit. So if the
	 * write fails, this method rolls back and closes the connection.
	 */
	private void writeDuringCommit() {
		try {
			run();
		}
		catch (RuntimeException veto) {
			try {
				this.store.transactions().withConnection((connection) -> {
					try (connection) {
						connection.rollback();
					}
					return true;
				});
			}
			catch (SQLException ex) {
				// Ignore the failed rollback: a broken connection cannot commit either.
			}
		}
	}

	private void write() {
		if (this.failure != null || this.unwritten.isEmpty()) {
			return;
		}
		List<OutboxRow> rows = List.copyOf(this.unwritten.values());
		try {
			this.store.home().write((template) -> rows.forEach((row) -> row.insert(template, OutboxTable.NAME)));
			this.unwritten.clear();
		}
		catch (RuntimeException ex) {
			this.failure = ex;
		}
	}

	private void end(OutboxRow row, Outcome outcome, CompletableFuture<Void> result) {
		boolean committed = outcome == Outcome.COMMITTED || outcome == Outcome.COMMITTED_EARLIER;
		if (committed) {
			// Write any rows that are left. If TransactionTracker does not track the
			// transaction manager, a transaction callback may have published after run()
			// was called.
			write();
		}
		boolean written = this.unwritten.remove(row.id()) == null;
		if (written && committed) {
			result.complete(null);
		}
		else if (written) {
			result.completeExceptionally(MqttPublishException.of(MqttPublishException.Kind.ROLLED_BACK, row.topic(),
					"is sent although its commit has failed: it was stored in another database just before", true,
					null));
		}
		else {
			result.completeExceptionally((this.failure != null) ? this.failure : new OutboxRolledBackException(false));
		}
	}

}
