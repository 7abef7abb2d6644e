package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.JdbcSlice;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Deletes the database rows of one removed session, while holding the lease of its
 * outbox. Deletes in small transactions, so that a large backlog causes no timeout.
 * Methods block. For one thread at a time, which must not have selected a tenant.
 */
class DatabaseErasure {

	/** The number of messages that one transaction deletes. */
	private static final int MESSAGES = 200;

	final JdbcRecordStore database;

	final ReplicaIdentity identity;

	/** The name under which the session's retries and its outbox are stored. */
	private final String name;

	private final boolean hasRetries;

	private final boolean hasDeadLetters;

	private final JdbcRecordStore outboxDatabase;

	private final @Nullable Outbox outbox;

	DatabaseErasure(StoreInventory inventory, String session) {
		StoreAssignment stores = inventory.provided();
		this.database = inventory.databases().get(0);
		this.identity = ReplicaIdentity.ofProvided(inventory.application(), session);
		this.name = ImportNames.of(inventory.application(), session);
		this.hasRetries = inventory.storeOf(stores, RecordGroup.Type.RETRIES) == this.database;
		this.hasDeadLetters = inventory.storeOf(stores, RecordGroup.Type.DEAD_LETTERS) == this.database;
		RecordStore ofOutbox = inventory.storeOf(stores, RecordGroup.Type.OUTBOX);
		this.outboxDatabase = (ofOutbox instanceof JdbcRecordStore jdbc) ? jdbc : this.database;
		this.outbox = (ofOutbox == this.outboxDatabase && !inventory.isConfiguredOutbox(this.name))
				? this.outboxDatabase.outbox(this.name) : null;
	}

	/**
	 * Takes or renews the leases. Returns {@code false} if another instance holds any of
	 * them.
	 */
	boolean hold() {
		return holdOutbox();
	}

	private boolean holdOutbox() {
		return this.outbox == null || Futures.join(this.outbox.hold());
	}

	/** Renews the leases, and throws if another instance has taken any of them. */
	void renew() {
		fenced(this.database, (transaction) -> {
		});
	}

	private void fenced(JdbcRecordStore target, Consumer<JdbcTemplate> deletion) {
		if (target != this.database) {
			renew();
		}
		else {
			require(holdOutbox());
		}
		Futures.join(target.store().update((transaction) -> {
			require(target != this.database || renewLease(transaction));
			deletion.accept(transaction);
		}));
	}

	/** Returns {@code false} if the session has a lease, and another instance has it. */
	boolean renewLease(JdbcTemplate transaction) {
		return true;
	}

	private void require(boolean held) {
		if (!held) {
			throw new StoreException(StoreException.Kind.IN_USE, "of the session", "was taken over during the erasure",
					"Remove the session from the providers of all instances.", null);
		}
	}

	/** Deletes the stored retries, the dead letters and the outbox's messages. */
	void deleteMessages() {
		if (this.hasRetries) {
			deleteInParts(this.database, "ID", MESSAGES, "GOBRIDGE_RETRY WHERE OWNER = ?",
					JdbcText.of("GOBRIDGE_RETRY", "OWNER", this.name));
		}
		if (this.hasDeadLetters) {
			deleteDeadLetters(Objects.requireNonNull(this.identity.providedSession()));
		}
		if (this.outbox != null) {
			deleteInParts(this.outboxDatabase, "ID", MESSAGES, "GOBRIDGE_OUTBOX WHERE OUTBOX = ?", outboxName());
		}
	}

	/**
	 * Deletes the session's dead letters, including those that a purge of its broker
	 * session has stored under {@code <session>/<client identifier>}.
	 */
	private void deleteDeadLetters(String session) {
		String rows = "GOBRIDGE_DEAD_LETTER WHERE (SESSION_NAME = ? OR POSITION(? IN SESSION_NAME) = 1) AND "
				+ "APPLICATION_NAME = ? AND ";
		List<Object> owner = List.of(session, session + "/",
				JdbcText.of("GOBRIDGE_DEAD_LETTER", "APPLICATION_NAME", this.identity.application()));
		JdbcSlice.all(this.database.store(), "").forEach((slice) -> {
			renew();
			deleteInParts(this.database, "ID", MESSAGES, rows + slice.condition(),
					Stream.concat(owner.stream(), Stream.of(slice.arguments())).toArray());
		});
	}

	private JdbcText outboxName() {
		return JdbcText.of("GOBRIDGE_OUTBOX", "OUTBOX", this.name);
	}

	void deleteInParts(JdbcRecordStore target, String key, int limit, String rows, Object... arguments) {
		while (true) {
			List<Object> keys = target.store()
				.callHere((template) -> template.query("SELECT " + key + " FROM " + rows + " LIMIT " + limit,
						(row, number) -> row.getObject(1), arguments));
			if (keys.isEmpty()) {
				return;
			}
			fenced(target,
					(transaction) -> transaction.update(
							"DELETE FROM " + rows + " AND " + key + " " + JdbcStatements.in(keys.size()),
							Stream.concat(Stream.of(arguments), keys.stream()).toArray()));
		}
	}

	/**
	 * Deletes a subscription history, its row in the ledger's fence table, and the lease
	 * that a purge of its broker session may have left.
	 */
	void deleteHistory(LedgerIdentity history) {
		fenced(this.database, (transaction) -> {
			transaction.update("DELETE FROM GOBRIDGE_LEDGER_FENCE WHERE SESSION_KEY = ?", history.key());
			JdbcSubscriptionLedger.delete(transaction, history);
		});
		deleteOptional(this.database, "GOBRIDGE_OUTBOX_LEASE", "OUTBOX",
				JdbcSubscriptionLedger.retirementLease(history));
	}

	/**
	 * Deletes the leases, and the rows that belong to them, as the erasure's last step.
	 */
	void deleteLeases() {
		if (this.outbox != null) {
			deleteOptional(this.outboxDatabase, "GOBRIDGE_OUTBOX_BROKER", "OUTBOX", outboxName());
			deleteOptional(this.outboxDatabase, "GOBRIDGE_OUTBOX_LEASE", "OUTBOX", outboxName());
		}

	}

	/**
	 * Deletes rows, unless their table is missing or the database user may not read it.
	 */
	void deleteOptional(JdbcRecordStore target, String table, String column, Object key) {
		if (target.hasRows(table, column, key)) {
			fenced(target,
					(transaction) -> transaction.update("DELETE FROM " + table + " WHERE " + column + " = ?", key));
		}
	}

}
