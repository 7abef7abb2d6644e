package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreHome;
import io.gobridge.mqtt.store.TablePlace;
import io.gobridge.mqtt.transaction.AbortedTransactions;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.StringUtils;

/**
 * Finds the SQL name of the outbox table for the connection of a publisher, which is the
 * application thread that stores a message. The name must refer to the table that the
 * senders read, which are the threads that pass stored messages to the broker. Also warns
 * of transactions that cannot reach that table. Thread-safe.
 * <p>
 * If the publisher uses the same database server as the senders, the name is qualified
 * with the senders' schema. A tenant in another schema can then still insert the message
 * in its own transaction, and needs no second connection from the shared pool.
 * <p>
 * Otherwise, a table of the same name may belong to a tenant, or may be the senders'
 * table seen through another node or address. To find out, a thread of the store commits
 * a marker row with a new key, and the publisher tries to insert the same key. A
 * duplicate key proves that it is the same table, since no earlier copy of the database
 * has that key. Reading the marker would not work, because the publisher's transaction
 * may see an older snapshot.
 * <p>
 * After a restart of the database, one extra connection is needed to find out where the
 * senders' table is. If the pool is exhausted, that connection is opened outside the
 * pool, with the pool's settings. If those settings cannot be copied, the waiting
 * publishes fail after 10 s.
 */
public final class OutboxTable {

	static final String NAME = "GOBRIDGE_OUTBOX";

	static final String COLUMNS = "OUTBOX, MESSAGE, TOPIC, STORED_AT, STATE, CONTENT";

	private static final Logger logger = LoggerFactory.getLogger(OutboxTable.class);

	/**
	 * Inserts a marker row. The row has the state of a finished message, so it is never
	 * sent, and is deleted when it expires.
	 */
	private static final String MARK = "INSERT INTO " + NAME + " (" + COLUMNS + ") VALUES (?, ?, '', ?, 1, ?)";

	private static final String SAVEPOINT = "gobridge_outbox_trial";

	/**
	 * How often to check whether the default database has changed. It is also the first
	 * delay before an unreachable table is tested again, in case privileges have changed.
	 */
	private static final long RECHECK_NANOS = Duration.ofMinutes(1).toNanos();

	private static final long LONGEST_RECHECK_NANOS = Duration.ofDays(1).toNanos();

	private static final int MAX_PLACES = 10_000;

	private final Map<TablePlace, Finding> findings = new ConcurrentHashMap<>();

	private final AtomicBoolean warnedOfDatabase = new AtomicBoolean();

	private final AtomicBoolean warnedOfManager = new AtomicBoolean();

	private final StoreHome home;

	private final SessionClock clock;

	private volatile long askedAt;

	/**
	 * Creates the instance that all outboxes of a store share, without opening a
	 * connection.
	 */
	public OutboxTable(StoreHome home, SessionClock clock) {
		this.home = home;
		this.clock = clock;
		this.askedAt = clock.nanoTime();
	}

	/**
	 * Returns the table's name for a connection, or {@code null} if the connection cannot
	 * reach the table. Usually runs one query, and leaves the connection's transaction
	 * usable.
	 * @param outbox the outbox name to write into the marker row, if a marker is needed
	 */
	@Nullable String nameOn(Connection connection, JdbcText outbox) throws SQLException {
		TablePlace place = TablePlace.of(connection);
		long now = this.clock.nanoTime();
		if (now - this.askedAt >= RECHECK_NANOS) {
			this.askedAt = now;
			this.home.ask();
		}
		Finding finding = this.findings.get(place);
		if (finding == null || !finding.holds(this.home.knownTo(place), now)) {
			// Double the time until the next test, since servers and drivers log each
			// refused statement.
			long life = (finding != null) ? Math.min(2 * finding.life(), LONGEST_RECHECK_NANOS) : RECHECK_NANOS;
			finding = find(connection, place, outbox, now, life);
			if (this.findings.size() >= MAX_PLACES) {
				this.findings.clear();
			}
			this.findings.put(place, finding);
		}
		return finding.name();
	}

	private Finding find(Connection connection, TablePlace place, JdbcText outbox, long now, long life)
			throws SQLException {
		TablePlace senders = this.home.seenFrom(place);
		String schema = senders.schema();
		if (place.hasServerOf(senders) && StringUtils.hasLength(schema)) {
			String quote = connection.getMetaData().getIdentifierQuoteString();
			String qualified = quote + schema.replace(quote, quote + quote) + quote + "." + NAME;
			if (isUsable(connection, qualified)) {
				return new Finding(qualified, senders, now, life);
			}
		}
		if (place.hasTablesOf(senders)) {
			return new Finding(NAME, senders, now, life);
		}
		boolean shared = place.schema() != null && isUsable(connection, NAME) && findsMarker(connection, outbox);
		return shared ? new Finding(NAME, null, now, life) : new Finding(null, senders, now, life);
	}

	private static boolean isUsable(Connection connection, String table) throws SQLException {
		return refusalOf(connection, "INSERT INTO " + table + " (" + COLUMNS + ") SELECT " + COLUMNS + " FROM " + table
				+ " WHERE 1 = 0") == null;
	}

	private boolean findsMarker(Connection connection, JdbcText outbox) throws SQLException {
		String id = UUID.randomUUID().toString();
		Object[] marker = { outbox, id, this.clock.now().toEpochMilli(), new byte[0] };
		this.home.write((template) -> template.update(MARK, marker));
		if (SqlError.DUPLICATE_KEY.is(refusalOf(connection, MARK, marker))) {
			// Leave the marker to expire. Deleting it would block, because on InnoDB the
			// publisher's failed insert has locked the row.
			return true;
		}
		refusalOf(connection, JdbcOutbox.DELETE, id);
		this.home.write((template) -> template.update(JdbcOutbox.DELETE, id));
		return false;
	}

	/**
	 * Tries a statement, and returns the exception with which the database refused it, or
	 * {@code null} if it succeeded.
	 * @throws SQLException if the failure concerns the server or the transaction, and so
	 * says nothing about the table
	 */
	private static @Nullable SQLException refusalOf(Connection connection, String sql, Object... arguments)
			throws SQLException {
		boolean aborts = Database.of(connection).transactions().abortOnError()
				&& AbortedTransactions.isInTransaction(connection);
		Savepoint savepoint = aborts ? setSavepoint(connection) : null;
		SQLException refusal = null;
		try {
			JdbcStatements.prepare(connection, sql, arguments, PreparedStatement::executeUpdate);
		}
		catch (SQLException ex) {
			// SQLState class 25 means an invalid transaction state, such as read-only.
			// Classes 57 and 70 mean that the statement was cancelled, as after a
			// timeout.
			if (DatabaseFailures.isOutage(ex) || DatabaseFailures.isLockConflict(ex)
					|| ex instanceof SQLTimeoutException || String.valueOf(ex.getSQLState()).matches("(25|57|70).*")) {
				throw ex;
			}
			refusal = ex;
		}
		if (aborts) {
			// Roll back with an SQL statement, since XA connections refuse JDBC's
			// rollback method.
			JdbcStatements.execute(connection, "ROLLBACK TO SAVEPOINT " + SAVEPOINT);
		}
		if (savepoint != null) {
			connection.releaseSavepoint(savepoint);
		}
		return refusal;
	}

	/**
	 * Sets a savepoint through JDBC, or else with an SQL statement, in which case it
	 * returns {@code null}. Both ways are needed: JTA may forbid the JDBC method, and
	 * Druid's firewall forbids the statement.
	 */
	private static @Nullable Savepoint setSavepoint(Connection connection) throws SQLException {
		try {
			return connection.setSavepoint(SAVEPOINT);
		}
		catch (SQLException ex) {
			JdbcStatements.execute(connection, "SAVEPOINT " + SAVEPOINT);
			return null;
		}
	}

	void warnOfOtherDatabase() {
		if (this.warnedOfDatabase.compareAndSet(false, true)) {
			logger.warn("A durable publish is in a transaction that does not reach the outbox's table, as in a "
					+ "tenant's database. Such messages are stored in the default database just before the commit. "
					+ "A rollback sends nothing, but a failed commit may still publish. This is logged once");
		}
	}

	void warnOfOtherManager() {
		if (this.warnedOfManager.compareAndSet(false, true)) {
			logger.warn("A durable publish is in a transaction whose manager does not use the outbox's DataSource. "
					+ "Such messages are sent even after a rollback, and again at each retry of a handler. Use the "
					+ "manager of the primary DataSource, or publish after the commit. This is logged once");
		}
	}

	/**
	 * The result of looking for the table from one {@link TablePlace}.
	 *
	 * @param name the table's name there, or {@code null} if it is out of reach
	 * @param senders where the senders' table was at the time of the test; the result is
	 * invalid once that changes. It is {@code null} if the marker row proved that the
	 * table is shared, since that result stays valid when the senders move to another
	 * node
	 * @param time when the place was tested, in monotonic time
	 * @param life after how many nanoseconds a table that is out of reach is tried again
	 */
	private record Finding(@Nullable String name, @Nullable TablePlace senders, long time, long life) {

		boolean holds(@Nullable TablePlace current, long now) {
			return (this.senders == null || this.senders.equals(current))
					&& (this.name != null || now - this.time < this.life);
		}

	}

}
