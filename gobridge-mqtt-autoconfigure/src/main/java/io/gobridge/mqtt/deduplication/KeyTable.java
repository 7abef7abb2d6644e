package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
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
 * The statements on the table of de-duplication keys. They take part in the calling
 * thread's transaction.
 * <p>
 * An insert skips the keys that exist, because a failed statement would abort a
 * PostgreSQL transaction. The column {@code CLAIM} has a random number by which a
 * transaction recognizes the rows that it wrote; see {@link KeyClaims}.
 */
final class KeyTable {

	/**
	 * The maximum number of keys in one statement. It is far below the databases' limits
	 * on parameters and packet size.
	 */
	private static final int PART = 500;

	private static final String INTO = " INTO GOBRIDGE_MESSAGE_KEY (KEY_DIGEST, PAYLOAD_DIGEST, CLAIM, EXPIRES_AT) ";

	private static final String ROW = "(?, ?, ?, ?)";

	private static final String SKIP_KNOWN = " ON CONFLICT (KEY_DIGEST) DO NOTHING";

	private static final String INSERT_ARRAYS = "INSERT" + INTO
			+ "SELECT K, P, C, ? FROM UNNEST(?, ?, ?) AS BATCH (K, P, C)";

	/** Two inserts in one request. Counting the rows of the first makes it run first. */
	private static final String INSERT_AFTER_PLAIN = "WITH PLAIN AS (" + INSERT_ARRAYS + SKIP_KNOWN + " RETURNING 1) "
			+ INSERT_ARRAYS + ", (SELECT COUNT(*) FROM PLAIN) AS DONE";

	private static final String COLUMNS = "SELECT KEY_DIGEST, PAYLOAD_DIGEST, CLAIM FROM GOBRIDGE_MESSAGE_KEY WHERE ";

	/**
	 * Asks PostgreSQL whether the database user may lock rows, as
	 * {@link #awaitStandbyFor} does to make a commit wait for the synchronous standby.
	 * The result is NULL if the server has no such standby. Locking needs the UPDATE
	 * privilege. Ordinary de-duplication works without that privilege, so it may not have
	 * been granted.
	 */
	private static final String MAY_LOCK = "SELECT CASE WHEN current_setting('synchronous_standby_names', true) <> '' "
			+ "THEN has_any_column_privilege('gobridge_message_key', 'UPDATE') END";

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
	 * Inserts the keys that are not in the table yet. Blocks while another open
	 * transaction has inserted one of the keys. Also sets the transaction's idle timeout,
	 * since the insert takes locks.
	 * <p>
	 * The plain keys of replayed messages are inserted first, since a device's copy may
	 * follow in the same batch. They are not counted, and their claim is final at once.
	 * @param keys distinct, and sorted so that two batches cannot deadlock
	 * @return how many were inserted
	 */
	int insert(List<StoredKey> keys, long claim, long expiresAt) {
		PendingIdleTimeout idleTimeout = OpenTransaction.currentIdleTimeout();
		BulkWrite bulkWrite = this.schema.database().tables().bulkWrite();
		List<StoredKey> plain = (bulkWrite != BulkWrite.ARRAYS) ? plainKeys(keys) : List.of();
		if (!plain.isEmpty()) {
			insert(plain, KeyClaims.newFinal(), expiresAt);
		}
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

	/** The plain keys of those messages that are replayed. */
	private static List<StoredKey> plainKeys(List<StoredKey> keys) {
		return keys.stream().map(StoredKey::plain).filter(Objects::nonNull).sorted(StoredKey.ORDER).toList();
	}

	private int insertUnlessKnown(List<StoredKey> keys, long claim, long expiresAt, String where) {
		if (keys.size() != 1 || keys.getFirst().plain() != null) {
			return insertArrays(keys, claim, expiresAt, where);
		}
		String row = where.isEmpty() ? "VALUES " + ROW : "SELECT ?, ?, ?, ?" + where;
		return this.jdbc.update("INSERT" + INTO + row + SKIP_KNOWN, values(keys, claim, expiresAt));
	}

	/**
	 * Passes the keys as arrays, so that one prepared statement serves every batch size.
	 */
	private int insertArrays(List<StoredKey> keys, long claim, long expiresAt, String where) {
		List<StoredKey> plain = plainKeys(keys);
		return this.jdbc.update((plain.isEmpty() ? INSERT_ARRAYS : INSERT_AFTER_PLAIN) + where + SKIP_KNOWN,
				(statement) -> {
					int before = plain.isEmpty() ? 0 : bind(statement, 0, plain, KeyClaims.newFinal(), expiresAt);
					bind(statement, before, keys, claim, expiresAt);
				});
	}

	/** Sets the parameters of one {@link #INSERT_ARRAYS}, and returns the last index. */
	private static int bind(PreparedStatement statement, int before, List<StoredKey> keys, long claim, long expiresAt)
			throws SQLException {
		Connection connection = statement.getConnection();
		statement.setLong(before + 1, expiresAt);
		statement.setArray(before + 2,
				connection.createArrayOf("bytea", keys.stream().map(StoredKey::value).toArray(byte[][]::new)));
		statement.setArray(before + 3,
				connection.createArrayOf("bytea", keys.stream().map(StoredKey::payload).toArray(byte[][]::new)));
		statement.setArray(before + 4, connection.createArrayOf("int8",
				keys.stream().map((key) -> KeyClaims.ofRow(claim, key.arrival())).toArray(Long[]::new)));
		return before + 4;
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
			.flatMap((key) -> Stream.<Object>of(key.value(), key.payload(), KeyClaims.ofRow(claim, key.arrival()),
					expiresAt))
			.toArray();
	}

	/** Reads the rows of those keys that exist. */
	Map<ByteBuffer, Row> find(List<byte[]> keys) {
		Map<ByteBuffer, Row> found = new HashMap<>();
		RowCallbackHandler collect = (row) -> found.put(ByteBuffer.wrap(row.getBytes(1)),
				new Row(row.getBytes(2), row.getLong(3)));
		if (this.schema.database().tables().bulkWrite() == BulkWrite.ARRAYS) {
			// The keys are literals, not parameters: the database caches the plan of a
			// prepared statement, and a plan from when the table was small would scan the
			// whole table.
			String wanted = keys.stream().map(HexFormat.of()::formatHex).collect(Collectors.joining(",", "'{", "}'"));
			this.jdbc.query("SELECT FOUND.* FROM UNNEST(" + wanted + "::text[]) AS WANTED (K), LATERAL (" + COLUMNS
					+ "KEY_DIGEST = DECODE(K, 'hex') LIMIT 1) AS FOUND", collect);
		}
		else {
			parts(keys).forEach((part) -> this.jdbc.query(COLUMNS + anyOf(part), collect, part.toArray()));
		}
		return found;
	}

	/**
	 * Reads the rows of the keys, and the extra rows that are written when a dead letter
	 * is redriven with a known key but another payload.
	 */
	Map<ByteBuffer, Row> findWithPayloads(List<StoredKey> keys) {
		return find(keys.stream().flatMap((key) -> Stream.of(key.value(), key.withPayload().value())).toList());
	}

	/**
	 * Makes a PostgreSQL transaction that has inserted no key wait for the synchronous
	 * standby at its commit. Without the wait, a duplicate could be acknowledged although
	 * its stored key is not replicated yet. A key can be in that state if its commit was
	 * cancelled while waiting for the standby.
	 * <p>
	 * PostgreSQL waits only if the transaction has written something. So this method
	 * takes the weakest row lock, which counts as a write but blocks no other copy of the
	 * message. If the database user may not lock rows, it inserts a random key and undoes
	 * the insert instead.
	 */
	void awaitStandbyFor(StoredKey known) {
		Boolean mayLock = (this.schema.database().tables().bulkWrite() == BulkWrite.ARRAYS)
				? this.jdbc.queryForObject(MAY_LOCK, Boolean.class) : null;
		if (Boolean.FALSE.equals(mayLock)) {
			byte[] random = new byte[known.value().length];
			ThreadLocalRandom.current().nextBytes(random);
			JdbcStatements.writeAndUndo(this.jdbc, "INSERT" + INTO + "VALUES " + ROW, random, known.payload(), 0, 0);
		}
		else if (mayLock != null) {
			// The key is a literal, not a parameter, since the cached plan of a prepared
			// statement may scan the whole table.
			this.jdbc.execute(COLUMNS + "KEY_DIGEST = DECODE('" + HexFormat.of().formatHex(known.value())
					+ "', 'hex') FOR KEY SHARE");
		}
	}

	/** Whether ordinary statements, such as DDL, commit a transaction that is open. */
	boolean commitsImplicitly() {
		return this.schema.database().transactions().commitImplicitly();
	}

	/**
	 * Whether the current transaction is READ COMMITTED. At that level, a read neither
	 * fixes the transaction's snapshot nor keeps locks.
	 */
	boolean isReadCommitted() {
		Integer isolation = this.jdbc.execute((ConnectionCallback<Integer>) Connection::getTransactionIsolation);
		return isolation != null && isolation == Connection.TRANSACTION_READ_COMMITTED;
	}

	/** Deletes a key if it still has the given claim, and returns whether it did. */
	boolean release(byte[] key, long claim) {
		return this.jdbc.update(deleteOf(List.of(key)) + " AND CLAIM = ?", key, claim) == 1;
	}

	/** Extends a key's expiry to the given time, unless it is already later. */
	void keep(byte[] key, long expiresAt) {
		this.jdbc.update("UPDATE GOBRIDGE_MESSAGE_KEY SET EXPIRES_AT = ? WHERE KEY_DIGEST = ? AND EXPIRES_AT < ?",
				expiresAt, key, expiresAt);
	}

	/**
	 * Returns the transaction that the statements are part of.
	 * @throws CannotCreateTransactionException if the statements would commit separately
	 * from the handler's transaction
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
	 * Checks that a commit would still store the given keys. If their claim is pending,
	 * it is made final. The keys can be gone if the handler has caught an SQL error.
	 * PostgreSQL turns the commit into a rollback after any error. Other databases roll
	 * back after a deadlock, and begin a new transaction.
	 */
	void confirm(List<byte[]> keys, long claim) {
		try {
			// Test whether the transaction is intact without reading the table, because a
			// read would make serializable transactions conflict. JdbcTemplate also
			// checks the transaction's timeout.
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
			// Wrap the exception, because Spring does not roll back if a before-commit
			// callback throws a TransactionException, such as a timeout.
			throw new IllegalStateException(ex.getMessage(), ex);
		}
	}

	/** Makes the claims final, and keeps their arrivals. */
	private int replaceClaim(List<byte[]> keys, long claim) {
		String table = "GOBRIDGE_MESSAGE_KEY" + this.schema.database().sql().primaryKeyHint();
		Stream<Long> claims = Stream.of(claim, KeyClaims.newFinal(), claim, claim | KeyClaims.ARRIVAL);
		return this.jdbc.update(
				"UPDATE " + table + " SET CLAIM = CLAIM - ? + ? WHERE CLAIM BETWEEN ? AND ? AND " + anyOf(keys),
				Stream.concat(claims, keys.stream()).toArray());
	}

	/**
	 * Returns the exception that prevents the commit. It must not be a
	 * {@code TransactionException}, or Spring would not roll back.
	 */
	private static RuntimeException rolledBack(Throwable cause) {
		return new IllegalStateException(
				"The database has rolled back the transaction after an SQL error that the handler caught. "
						+ "Let SQL errors propagate, or confine them to a savepoint",
				cause);
	}

	/**
	 * Reads up to {@code limit} keys that expire between two times, earliest first. Runs
	 * in a transaction of its own.
	 */
	List<ExpiredKey> findExpired(long from, long to, int limit) {
		List<ExpiredKey> expired = this.store.callHere((template) -> {
			String avoidSorting = this.schema.database().sql().avoidSorting();
			if (avoidSorting != null) {
				// Force the use of the index. With outdated statistics, the database
				// would read and sort all expired keys for each query.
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
	 * Deletes keys in a transaction of its own, except keys whose expiry has been
	 * extended since they were read.
	 * @param expired no more keys than fit one statement, in the order of expiry
	 */
	void delete(List<ExpiredKey> expired) {
		List<byte[]> keys = expired.stream().map(ExpiredKey::key).toList();
		Object[] arguments = Stream.concat(keys.stream(), Stream.of(expired.get(keys.size() - 1).expiresAt()))
			.toArray();
		// The "+ 0" keeps the database from choosing the index on EXPIRES_AT.
		this.store.callHere((template) -> template.update(deleteOf(keys) + " AND EXPIRES_AT + 0 <= ?", arguments));
	}

	/**
	 * Lets the {@link KeyCensus} query which kinds of key the table holds, in a
	 * transaction of its own.
	 */
	void updateCensus() {
		this.store.callHere((template) -> template.execute((ConnectionCallback<Boolean>) (connection) -> {
			this.census.update(connection);
			return true;
		}));
	}

	/**
	 * Builds the DELETE for some keys, with a hint to use the primary key. A scan would
	 * lock the whole table, and so wait for the transaction of every running handler.
	 */
	private String deleteOf(List<byte[]> keys) {
		String hint = this.schema.database().sql().primaryKeyHint();
		return "DELETE " + (hint.isEmpty() ? "" : "GOBRIDGE_MESSAGE_KEY ") + "FROM GOBRIDGE_MESSAGE_KEY" + hint
				+ " WHERE " + anyOf(keys);
	}

	private static String anyOf(List<byte[]> keys) {
		return "KEY_DIGEST " + JdbcStatements.in(keys.size());
	}

	/** Splits a list into parts that each fit one statement. */
	static <T> Stream<List<T>> parts(List<T> all) {
		return JdbcStatements.parts(all, PART).stream();
	}

	record Row(byte[] payload, long claim) {
	}

	record ExpiredKey(byte[] key, long expiresAt) {
	}

}
