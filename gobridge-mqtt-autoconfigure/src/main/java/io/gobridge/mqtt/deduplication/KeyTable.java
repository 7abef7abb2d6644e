package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLTransactionRollbackException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcTransactions;
import io.gobridge.mqtt.transaction.AbortedTransactions;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.Database.BulkWrite;
import io.gobridge.mqtt.transaction.Database.IdleTimeout;
import io.gobridge.mqtt.transaction.DatabaseFailures;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionException;

/**
 * The statements on the table of keys. They take part in the calling thread's
 * transaction.
 * <p>
 * An insert skips the keys that exist, because a failed statement would abort a
 * PostgreSQL transaction. Each row carries the random claim of the transaction that wrote
 * it, by which that transaction recognizes its own rows.
 */
final class KeyTable {

	/** Keeps a statement far below every limit on parameters and packets. */
	private static final int PART = 500;

	private static final String INTO = " INTO GOBRIDGE_MESSAGE_KEY (KEY_DIGEST, PAYLOAD_DIGEST, CLAIM, EXPIRES_AT) ";

	private static final String ROW = "(?, ?, ?, ?)";

	private static final String SKIP_KNOWN = " ON CONFLICT (KEY_DIGEST) DO NOTHING";

	private static final String COLUMNS = "SELECT KEY_DIGEST, PAYLOAD_DIGEST, CLAIM FROM GOBRIDGE_MESSAGE_KEY WHERE ";

	/** A row lock needs a privilege that de-duplication can otherwise do without. */
	private static final String CAN_AWAIT_STANDBY = "SELECT current_setting('synchronous_standby_names', true) <> '' "
			+ "AND has_any_column_privilege('gobridge_message_key', 'UPDATE')";

	private final JdbcTemplate jdbc;

	private final JdbcTransactions transactions;

	private final KeySchema schema;

	private final JdbcStore store;

	private final KeyCensus census;

	KeyTable(DataSource dataSource, Predicate<Connection> creates, KeyCensus census) {
		this.census = census;
		this.jdbc = new JdbcTemplate(dataSource, true);
		this.store = new JdbcStore(dataSource, Runnable::run);
		this.transactions = this.store.transactions();
		this.schema = new KeySchema(dataSource, creates, census);
	}

	KeyCensus census() {
		return this.census;
	}

	KeySchema schema() {
		return this.schema;
	}

	/**
	 * Inserts the keys that are not known. Waits for transactions that have inserted one
	 * of them and are still open. Applies the idle timeout, since it takes locks.
	 * @param keys distinct, and sorted so that two batches cannot deadlock
	 * @return how many were inserted
	 */
	int insert(List<StoredKey> keys, long claim, long expiresAt) {
		PendingIdleTimeout idleTimeout = OpenTransaction.currentIdleTimeout();
		BulkWrite bulkWrite = this.schema.database().tables().bulkWrite();
		IdleTimeout sql = this.schema.database().transactions().idleTimeout();
		String condition = (sql != null && bulkWrite == BulkWrite.ARRAYS) ? sql.condition() : null;
		Integer inserted = (condition == null) ? null : idleTimeout
			.join((timeout) -> insertUnlessKnown(keys, claim, expiresAt, " WHERE " + timeout.format(condition)));
		if (inserted != null) {
			return inserted;
		}
		idleTimeout.send();
		return switch (bulkWrite) {
			case ARRAYS -> insertUnlessKnown(keys, claim, expiresAt, "");
			case INSERT_IGNORE -> parts(keys).mapToInt((part) -> this.jdbc.update(
					"INSERT IGNORE" + INTO + "VALUES " + ROW + (", " + ROW).repeat(part.size() - 1),
					values(part, claim, expiresAt)))
				.sum();
			case ROW_BY_ROW -> keys.stream().mapToInt((key) -> insertOne(key, claim, expiresAt)).sum();
		};
	}

	private int insertUnlessKnown(List<StoredKey> keys, long claim, long expiresAt, String where) {
		if (keys.size() != 1) {
			return insertArrays(keys, claim, expiresAt, where);
		}
		String row = where.isEmpty() ? "VALUES " + ROW : "SELECT ?, ?, ?, ?" + where;
		return this.jdbc.update("INSERT" + INTO + row + SKIP_KNOWN, values(keys, claim, expiresAt));
	}

	/** One prepared statement for every size of batch. */
	private int insertArrays(List<StoredKey> keys, long claim, long expiresAt, String where) {
		return this.jdbc.update(
				"INSERT" + INTO + "SELECT K, P, ?, ? FROM UNNEST(?, ?) AS BATCH (K, P)" + where + SKIP_KNOWN,
				(statement) -> {
					Connection connection = statement.getConnection();
					statement.setLong(1, claim);
					statement.setLong(2, expiresAt);
					statement.setArray(3, connection.createArrayOf("bytea",
							keys.stream().map(StoredKey::value).toArray(byte[][]::new)));
					statement.setArray(4, connection.createArrayOf("bytea",
							keys.stream().map(StoredKey::payload).toArray(byte[][]::new)));
				});
	}

	private int insertOne(StoredKey key, long claim, long expiresAt) {
		try {
			return this.jdbc.update("INSERT" + INTO + "VALUES " + ROW, values(List.of(key), claim, expiresAt));
		}
		catch (DuplicateKeyException ex) {
			return 0;
		}
	}

	private static Object[] values(List<StoredKey> keys, long claim, long expiresAt) {
		return keys.stream()
			.flatMap((key) -> Stream.<Object>of(key.value(), key.payload(), claim, expiresAt))
			.toArray();
	}

	/** Reads the rows of those keys that exist. */
	Map<ByteBuffer, Row> find(List<byte[]> keys) {
		Map<ByteBuffer, Row> found = new HashMap<>();
		RowCallbackHandler collect = (row) -> found.put(ByteBuffer.wrap(row.getBytes(1)),
				new Row(row.getBytes(2), row.getLong(3)));
		if (this.schema.database().tables().bulkWrite() == BulkWrite.ARRAYS) {
			// No parameters: the plan of a prepared statement is kept, and one from when
			// the table was small would scan it.
			String wanted = keys.stream().map(HexFormat.of()::formatHex).collect(Collectors.joining(",", "'{", "}'"));
			this.jdbc.query("SELECT FOUND.* FROM UNNEST(" + wanted + "::text[]) AS WANTED (K), LATERAL (" + COLUMNS
					+ "KEY_DIGEST = DECODE(K, 'hex') LIMIT 1) AS FOUND", collect);
		}
		else {
			parts(keys).forEach((part) -> this.jdbc.query(COLUMNS + anyOf(part), collect, part.toArray()));
		}
		return found;
	}

	/** Also reads the second rows that a redrive may have written. */
	Map<ByteBuffer, Row> findWithPayloads(List<StoredKey> keys) {
		return find(keys.stream().flatMap((key) -> Stream.of(key.value(), key.withPayload().value())).toList());
	}

	/**
	 * Makes a PostgreSQL transaction that writes no key wait until the synchronous
	 * standby has a known one, which may come from a cancelled commit. The weakest row
	 * lock counts as a write there, and blocks no other copy of the message.
	 */
	void awaitStandbyFor(StoredKey known) {
		if (this.schema.database().tables().bulkWrite() == BulkWrite.ARRAYS
				&& Boolean.TRUE.equals(this.jdbc.queryForObject(CAN_AWAIT_STANDBY, Boolean.class))) {
			// No parameter, for the same reason as in find.
			this.jdbc.execute(COLUMNS + "KEY_DIGEST = DECODE('" + HexFormat.of().formatHex(known.value())
					+ "', 'hex') FOR KEY SHARE");
		}
	}

	/** Whether ordinary statements, such as DDL, commit a transaction that is open. */
	boolean commitsImplicitly() {
		return this.schema.database().transactions().commitImplicitly();
	}

	/** Whether a read leaves this transaction without a snapshot or locks. */
	boolean isReadCommitted() {
		Integer isolation = this.jdbc.execute((ConnectionCallback<Integer>) Connection::getTransactionIsolation);
		return isolation != null && isolation == Connection.TRANSACTION_READ_COMMITTED;
	}

	/** Deletes a key, and returns whether it still had this claim. */
	boolean release(byte[] key, long claim) {
		return this.jdbc.update(deleteOf(List.of(key)) + " AND CLAIM = ?", key, claim) == 1;
	}

	/** Keeps a key at least until a time. */
	void keep(byte[] key, long expiresAt) {
		this.jdbc.update("UPDATE GOBRIDGE_MESSAGE_KEY SET EXPIRES_AT = ? WHERE KEY_DIGEST = ? AND EXPIRES_AT < ?",
				expiresAt, key, expiresAt);
	}

	/**
	 * Returns the transaction that the statements are part of.
	 * @throws CannotCreateTransactionException if they would commit on their own
	 */
	ApplicationTransaction transaction() {
		ApplicationTransaction transaction = this.transactions.current();
		if (transaction == null) {
			throw new CannotCreateTransactionException(
					"deduplicateBy cannot write its key in the handler's transaction. "
							+ "Use a transaction manager that exposes its JDBC connection, such as JpaTransactionManager with Hibernate's JpaDialect",
					new IllegalStateException("No JDBC connection is bound to the transaction"));
		}
		return transaction;
	}

	/**
	 * Fails unless a commit would still store some keys, and makes a pending claim on
	 * them final. After an error that the handler has caught, PostgreSQL ignores the
	 * commit; after a deadlock, the others have rolled back and begun anew.
	 */
	void confirm(List<byte[]> keys, long claim) {
		try {
			// Reading the table would make serializable transactions conflict.
			// The template's statement also checks the transaction's timeout.
			StatementCallback<Boolean> probe = AbortedTransactions::probe;
			boolean intact = !KeyClaims.isPending(claim) && Boolean.TRUE.equals(this.jdbc.execute(probe));
			if (!intact && parts(keys).mapToInt((part) -> replaceClaim(part, claim)).sum() != keys.size()) {
				throw rolledBack(new SQLTransactionRollbackException("The claim on a key is gone"));
			}
		}
		catch (DataAccessException ex) {
			throw DatabaseFailures.isUnavailable(ex) ? ex : rolledBack(ex);
		}
		catch (TransactionException ex) {
			// Spring would not roll back after one of these, such as a timeout.
			throw new IllegalStateException(ex.getMessage(), ex);
		}
	}

	private int replaceClaim(List<byte[]> keys, long claim) {
		String table = "GOBRIDGE_MESSAGE_KEY" + this.schema.database().sql().primaryKeyHint();
		return this.jdbc.update("UPDATE " + table + " SET CLAIM = ? WHERE CLAIM = ? AND " + anyOf(keys),
				Stream.concat(Stream.of(KeyClaims.newFinal(), claim), keys.stream()).toArray());
	}

	/** No TransactionException, after which Spring would not roll back. */
	private static RuntimeException rolledBack(Throwable cause) {
		return new IllegalStateException(
				"The database has rolled back the transaction after an SQL error that the handler caught. "
						+ "Let SQL errors propagate, or confine them to a savepoint",
				cause);
	}

	/** Reads the keys that expire first in a period, in a transaction of its own. */
	List<ExpiredKey> findExpired(long from, long to, int limit) {
		List<ExpiredKey> expired = this.store.call((template) -> {
			String avoidSorting = this.schema.database().sql().avoidSorting();
			if (avoidSorting != null) {
				// With old statistics, it would read and sort all expired keys each time.
				template.execute(avoidSorting);
			}
			return template.query(
					"SELECT KEY_DIGEST, EXPIRES_AT FROM GOBRIDGE_MESSAGE_KEY WHERE EXPIRES_AT BETWEEN ? AND ? ORDER BY EXPIRES_AT LIMIT "
							+ limit,
					(row, number) -> new ExpiredKey(row.getBytes(1), row.getLong(2)), from, to);
		});
		expired.forEach((each) -> this.census.expired(each.key()));
		return expired;
	}

	/**
	 * Deletes keys in a transaction of its own, unless they were kept or written again.
	 * @param expired one part, in the order of expiry
	 */
	void delete(List<ExpiredKey> expired) {
		List<byte[]> keys = expired.stream().map(ExpiredKey::key).toList();
		Object[] arguments = Stream.concat(keys.stream(), Stream.of(expired.get(keys.size() - 1).expiresAt()))
			.toArray();
		// The sum keeps the database from choosing the index of the expiry.
		this.store.call((template) -> template.update(deleteOf(keys) + " AND EXPIRES_AT + 0 <= ?", arguments));
	}

	/** Finds out which kinds of key there are, in a transaction of its own. */
	void updateCensus() {
		this.store.call((template) -> template.execute((ConnectionCallback<Boolean>) (connection) -> {
			this.census.update(connection);
			return true;
		}));
	}

	/** A scan would lock the whole table, and so wait for every open handler. */
	private String deleteOf(List<byte[]> keys) {
		String hint = this.schema.database().sql().primaryKeyHint();
		return "DELETE " + (hint.isEmpty() ? "" : "GOBRIDGE_MESSAGE_KEY ") + "FROM GOBRIDGE_MESSAGE_KEY" + hint
				+ " WHERE " + anyOf(keys);
	}

	private static String anyOf(List<byte[]> keys) {
		return "KEY_DIGEST " + JdbcStatements.in(keys.size());
	}

	/** Splits a list into as many as one statement takes. */
	static <T> Stream<List<T>> parts(List<T> all) {
		return JdbcStatements.parts(all, PART).stream();
	}

	record Row(byte[] payload, long claim) {
	}

	record ExpiredKey(byte[] key, long expiresAt) {
	}

}
