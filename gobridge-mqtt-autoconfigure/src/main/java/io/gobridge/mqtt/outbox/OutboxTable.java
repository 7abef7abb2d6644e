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
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.StringUtils;

/**
 * Finds the name under which a publisher's connection reaches the table that the senders
 * read, and warns of transactions that do not reach it. Thread-safe.
 * <p>
 * On the senders' server, the name includes their schema. So a tenant in another schema
 * keeps its atomicity, and needs no second connection from a pool that the tenants share.
 * <p>
 * Elsewhere, a table of the same name may be a tenant's, or the senders' as seen through
 * another node or address. To tell, a store's thread commits a new <i>marker</i> row, and
 * the publisher tries to insert the same key. No earlier copy of the database has that
 * key, and unlike a read, the insert finds it even from an older snapshot.
 * <p>
 * After a restart of the database, the transactions need one further connection to find
 * the table. If the pool is exhausted and its settings cannot be copied, the waiting
 * publishes fail after 10 s.
 */
public final class OutboxTable {

	static final String NAME = "GOBRIDGE_OUTBOX";

	static final String COLUMNS = "OUTBOX, MESSAGE, TOPIC, STORED_AT, STATE, CONTENT";

	private static final Logger logger = LoggerFactory.getLogger(OutboxTable.class);

	/** A marker has the state of a receipt, which is never sent, and expires. */
	private static final String MARK = "INSERT INTO " + NAME + " (" + COLUMNS + ") VALUES (?, ?, '', ?, 1, ?)";

	private static final String SAVEPOINT = "gobridge_outbox_trial";

	/** How soon new privileges, or another default database, can be noticed. */
	private static final long RECHECK_NANOS = Duration.ofMinutes(1).toNanos();

	private static final long LONGEST_RECHECK_NANOS = Duration.ofDays(1).toNanos();

	private static final int MAX_PLACES = 10_000;

	private final Map<TablePlace, Finding> findings = new ConcurrentHashMap<>();

	private final AtomicBoolean warnedOfDatabase = new AtomicBoolean();

	private final AtomicBoolean warnedOfManager = new AtomicBoolean();

	private final StoreHome home;

	private final SessionClock clock;

	private volatile long askedAt;

	/** Creates the table for all outboxes of a store, without opening a connection. */
	public OutboxTable(StoreHome home, SessionClock clock) {
		this.home = home;
		this.clock = clock;
		this.askedAt = clock.nanoTime();
	}

	/**
	 * Returns the table's name for a connection, or {@code null} if it is out of reach.
	 * Usually takes one query, and leaves the connection's transaction usable.
	 * @param outbox the outbox that a marker belongs to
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
			// Ever more rarely, since servers and drivers log each refused statement.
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
			// The marker is left to expire, since InnoDB has locked it for the publisher.
			return true;
		}
		refusalOf(connection, JdbcOutbox.DELETE, id);
		this.home.write((template) -> template.update(JdbcOutbox.DELETE, id));
		return false;
	}

	/**
	 * Tries a statement, and returns why it was refused, or {@code null}.
	 * @throws SQLException if the failure concerns the server or the transaction, and so
	 * says nothing about the table
	 */
	private static @Nullable SQLException refusalOf(Connection connection, String sql, Object... arguments)
			throws SQLException {
		boolean aborts = Database.of(connection).transactions().abortOnError() && !connection.getAutoCommit();
		Savepoint savepoint = aborts ? setSavepoint(connection) : null;
		SQLException refusal = null;
		try {
			JdbcStatements.prepare(connection, sql, arguments, PreparedStatement::executeUpdate);
		}
		catch (SQLException ex) {
			// Class 25 is an invalid state of the transaction, such as read-only.
			// Classes 57 and 70 are cancels, as after a timeout.
			if (DatabaseFailures.isOutage(ex) || DatabaseFailures.isLockConflict(ex)
					|| ex instanceof SQLTimeoutException || String.valueOf(ex.getSQLState()).matches("(25|57|70).*")) {
				throw ex;
			}
			refusal = ex;
		}
		if (aborts) {
			// In SQL, since XA connections refuse JDBC's rollback.
			JdbcStatements.execute(connection, "ROLLBACK TO SAVEPOINT " + SAVEPOINT);
		}
		if (savepoint != null) {
			connection.releaseSavepoint(savepoint);
		}
		return refusal;
	}

	/**
	 * Sets a savepoint, and returns {@code null} if that took SQL. JTA may forbid JDBC's
	 * method, and Druid's firewall forbids the SQL.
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
	 * The result of testing one place.
	 *
	 * @param name the table's name there, or {@code null} if it is out of reach
	 * @param senders their place at the time, or {@code null} if a marker was found,
	 * which stays true when they move to another node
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
