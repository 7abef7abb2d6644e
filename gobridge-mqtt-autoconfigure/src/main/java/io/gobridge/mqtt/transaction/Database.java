package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * A database product, such as PostgreSQL, and how its transactions, tables and SQL differ
 * from those of other products. Its error codes are in {@link SqlError} and
 * {@link OutageTable}.
 * <p>
 * The known instances are private, so that callers ask for a trait or a statement instead
 * of testing for a product. No method sends a query. Differences between drivers do not
 * belong here.
 * <p>
 * For a new product, note that the shared SQL uses {@code LIMIT},
 * {@code SELECT ... FOR UPDATE} and {@code OCTET_LENGTH}, for example. If the product
 * lacks one of these, as SQL Server does, the statements that use it must first be moved
 * into this class.
 * <p>
 * Some vendor-specific SQL is outside this class. The trait {@code Encoding} selects SQL
 * in {@code JdbcText}, and {@code BulkWrite} selects SQL in {@code KeyTable} and
 * {@code FrameTable}. With the values {@code UNICODE} and {@code ROW_BY_ROW}, a new
 * product needs no SQL in those classes. Other code relies on the standard's SQL states,
 * such as class 28 for a refused login.
 *
 * @param name the product name, if the driver reports one. MySQL's driver calls MariaDB
 * "MySQL", so with that driver MariaDB gets MySQL's traits and scripts
 * @param transactions how its transactions behave
 * @param tables how its tables are changed and filled
 * @param sql its SQL for tasks that have no standard syntax
 */
public record Database(@Nullable String name, Transactions transactions, Tables tables, Sql sql) {

	/**
	 * PostgreSQL's SQL for the idle timeout. It is public so that code for the pgjdbc
	 * driver can send it in the same round trip as a savepoint.
	 */
	public static final IdleTimeout PGJDBC_IDLE_TIMEOUT = new IdleTimeout(
			"SET LOCAL idle_in_transaction_session_timeout = %1$s", null,
			"(SELECT set_config('idle_in_transaction_session_timeout', '%1$s', true)) IS NOT NULL");

	/** The supported databases, in the order in which error messages list them. */
	private static final List<Database> KNOWN = List.of(postgreSql(), innoDb("MySQL", 800), innoDb("MariaDB", 1006),
			plain("H2", true));

	private static Database postgreSql() {
		return new Database("PostgreSQL",
				new Transactions(/* abortOnError= */ true, /* commitImplicitly= */ false,
						/* isolatedBySql= */ true, PGJDBC_IDLE_TIMEOUT, null),
				new Tables(/* alteredByCopy= */ false, /* keepQueryTimeout= */ false, Encoding.OF_DATABASE,
						BulkWrite.ARRAYS, "SELECT CURRENT_USER, current_setting('search_path')",
						// The start time identifies the server. PostgreSQL's system
						// identifier cannot be used, since a copy of the server has the
						// same identifier.
						"SELECT CONCAT(EXTRACT(EPOCH FROM pg_postmaster_start_time()), ' ', current_database()), "
								+ "(SELECT nspname FROM pg_namespace WHERE oid = (SELECT relnamespace FROM pg_class "
								+ "WHERE oid = to_regclass('gobridge_outbox'))), CURRENT_USER"),
				new Sql((count) -> "ARRAY_TO_STRING((STRING_TO_ARRAY(TOPIC, '/'))[1:" + count + "], '/')", "TOPIC",
						"SET LOCAL enable_sort = off", "", Database::renewalBySubquery, null,
						// Running statements are filtered by user and not by
						// application_name, which PgBouncer sometimes drops.
						"SELECT pid, CAST(EXTRACT(EPOCH FROM clock_timestamp() - query_start) * 1000 AS BIGINT) "
								+ "FROM pg_stat_activity WHERE state = 'active' AND pid <> pg_backend_pid() "
								+ "AND datname = current_database() AND usename = SESSION_USER"));
	}

	/**
	 * Describes MySQL or MariaDB.
	 * @param skipsLockedFrom the first version with SKIP LOCKED, as 100 * major + minor.
	 * Older versions wait for locked rows instead, in the order of their keys
	 */
	private static Database innoDb(String name, int skipsLockedFrom) {
		IdleTimeout idleTimeout = new IdleTimeout("SET @%3$s = @@SESSION.wait_timeout, SESSION wait_timeout = %2$s",
				"SET SESSION wait_timeout = @%3$s, @%3$s = NULL", null);
		LeaseRenewal renewal = (server, table, query, most) -> {
			int version = server.getDatabaseMajorVersion() * 100 + server.getDatabaseMinorVersion();
			String skip = (version >= skipsLockedFrom) ? " SKIP LOCKED" : "";
			// LIMIT keeps the optimizer from merging the subquery into the UPDATE, and
			// the hints keep the UPDATE from locking other rows.
			return "UPDATE (" + query + " LIMIT " + most + " FOR UPDATE" + skip + ") PASSED STRAIGHT_JOIN " + table
					+ " FORCE INDEX (PRIMARY) ON INBOX_ID = UNLOCKED SET BEAT = BEAT + 1";
		};
		return new Database(name,
				new Transactions(/* abortOnError= */ false, /* commitImplicitly= */ true,
						/* isolatedBySql= */ false, idleTimeout, "SELECT @@innodb_rollback_on_timeout"),
				new Tables(/* alteredByCopy= */ false, /* keepQueryTimeout= */ false, Encoding.OF_COLUMN,
						BulkWrite.INSERT_IGNORE, null,
						// The host name is not enough, since containers may share it. So
						// add the end of a UUID, which has the server's MAC address and a
						// random number that the server chose at its start.
						"SELECT CONCAT_WS(' ', @@hostname, @@port, SUBSTRING(UUID(), 20)), DATABASE(), CURRENT_USER()"),
				// Topics are grouped by their hash. Grouping by the text would ignore
				// trailing spaces, and the end of a long topic.
				new Sql((count) -> "SUBSTRING_INDEX(TOPIC, '/', " + count + ")", "UNHEX(SHA2(TOPIC, 256))", null,
						" FORCE INDEX (PRIMARY)", renewal,
						"SELECT TIME * 1000 FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync ACK%'",
						"SELECT ID, TIME * 1000 FROM information_schema.PROCESSLIST "
								+ "WHERE COMMAND <> 'Sleep' AND ID <> CONNECTION_ID() AND DB <=> DATABASE() "
								+ "AND USER = SUBSTRING_INDEX(USER(), '@', 1)"));
	}

	/**
	 * Describes H2 or an unknown database. The two differ only in the traits that concern
	 * schema migrations.
	 */
	private static Database plain(@Nullable String name, boolean h2) {
		return new Database(name,
				new Transactions(/* abortOnError= */ false, /* commitImplicitly= */ true,
						/* isolatedBySql= */ false, null, null),
				new Tables(/* alteredByCopy= */ h2, /* keepQueryTimeout= */ h2, Encoding.UNICODE, BulkWrite.ROW_BY_ROW,
						null, null),
				new Sql((count) -> "REGEXP_SUBSTR(TOPIC, '^[^/]*(/[^/]*){0," + (count - 1) + "}')", null, null, "",
						Database::renewalBySubquery, null, null));
	}

	private static String renewalBySubquery(DatabaseMetaData server, String table, String query, int most) {
		return "UPDATE " + table + " SET BEAT = BEAT + 1 WHERE INBOX_ID IN (" + query + " FOR UPDATE SKIP LOCKED)";
	}

	/** The database of a connection, by the exact name that its driver reports. */
	public static Database of(Connection connection) throws SQLException {
		String name = connection.getMetaData().getDatabaseProductName();
		return KNOWN.stream()
			.filter((known) -> Objects.equals(known.name, name))
			.findFirst()
			.orElseGet(() -> plain(name, false));
	}

	/** The database whose scripts are in a directory of this name. */
	public static Database ofPlatform(String platform) {
		return KNOWN.stream()
			.filter((known) -> known.platform().equals(platform))
			.findFirst()
			.orElseGet(() -> plain(platform, false));
	}

	/** Lists the known databases for a message, with "and" or "or" before the last. */
	public static String names(String conjunction) {
		String names = KNOWN.stream().map(Database::name).collect(Collectors.joining(", "));
		return names.replaceFirst(",(?=[^,]*$)", " " + conjunction);
	}

	/** Returns this, or fails if the driver reports no name. */
	public Database named() {
		Objects.requireNonNull(this.name, "The driver does not name its database");
		return this;
	}

	/**
	 * Returns the directory name of the database's SQL scripts, which is the product name
	 * in lower case.
	 */
	public String platform() {
		return Objects.requireNonNull(this.name).toLowerCase(Locale.ROOT);
	}

	/**
	 * How the transactions of a database behave.
	 *
	 * @param abortOnError whether a failed statement makes all later ones fail, and turns
	 * the commit into a rollback. Running any query then shows whether a transaction is
	 * intact
	 * @param commitImplicitly whether ordinary statements, such as DDL, commit an open
	 * transaction
	 * @param isolatedBySql whether each transaction must set its isolation level with
	 * {@code SET TRANSACTION} or {@code BEGIN ISOLATION LEVEL}. JDBC's
	 * {@code setTransactionIsolation} would change the whole database session, which
	 * PgBouncer later hands to other clients
	 * @param idleTimeout the SQL that limits how long a transaction may be idle, or
	 * {@code null} if the database has no such limit
	 * @param timeoutRollbackQuery asks whether a lock timeout rolls back the whole
	 * transaction. With {@code null}, the error's SQL state tells that
	 */
	public record Transactions(boolean abortOnError, boolean commitImplicitly, boolean isolatedBySql,
			@Nullable IdleTimeout idleTimeout, @Nullable String timeoutRollbackQuery) {
	}

	/**
	 * How a database is told to end a transaction whose client is silent. Each component
	 * is a format string with three arguments: the timeout in milliseconds, the same in
	 * seconds, and the name of an SQL variable that saves the previous timeout.
	 *
	 * @param statement sets the timeout
	 * @param restoration restores the previous timeout, or {@code null} if the timeout
	 * ends with the transaction
	 * @param condition a WHERE condition that is always true, and sets the timeout as a
	 * side effect. Only needed with {@link BulkWrite#ARRAYS}
	 */
	public record IdleTimeout(String statement, @Nullable String restoration, @Nullable String condition) {
	}

	/**
	 * How the tables of a database are changed and filled.
	 *
	 * @param alteredByCopy whether it alters a table by replacing it with a copy, which
	 * must not happen twice at once
	 * @param keepQueryTimeout whether a statement's query timeout stays set on its
	 * connection, so that a migration's timeout would affect later users of the pool
	 * @param encoding what limits the characters of a text column
	 * @param bulkWrite the way to insert many rows
	 * @param placeQuery a query for the current user and the search path, which decide
	 * who owns new tables and where they are created. With {@code null}, the schema that
	 * JDBC reports is used
	 * @param identityQuery a query for the identity of the running server, the schema of
	 * the outbox's table, and the user. It must succeed even if that table is missing.
	 * With {@code null}, JDBC's metadata is used
	 */
	public record Tables(boolean alteredByCopy, boolean keepQueryTimeout, Encoding encoding, BulkWrite bulkWrite,
			@Nullable String placeQuery, @Nullable String identityQuery) {
	}

	/**
	 * The SQL of a database for tasks that have no standard syntax.
	 *
	 * @param firstLevels builds an expression for the first n topic levels of the column
	 * TOPIC, or all levels if there are fewer
	 * @param topicKey the GROUP BY expression that gives one group per TOPIC, or
	 * {@code null} if GROUP BY must be avoided, because an embedded database would keep
	 * all groups in the application's heap
	 * @param avoidSorting a statement that makes the transaction's later queries use an
	 * index instead of sorting, even if the table's statistics are outdated, or
	 * {@code null} if that is not needed
	 * @param primaryKeyHint the hint to use the primary key, or empty. It follows a
	 * table's name in UPDATE and in {@code DELETE t FROM t}. Without the hint, InnoDB
	 * scans and locks the whole table if a statement changes a large share of its rows
	 * @param leaseRenewal renews the leases of replicas
	 * @param semiSyncWaits lists the ages, in milliseconds, of the commits that wait for
	 * a semi-synchronous standby, or {@code null} if there is no such replication
	 * @param runningStatements lists this user's other running statements, each with the
	 * number of its connection and its age in milliseconds, or {@code null} if such
	 * statements are not looked for
	 */
	public record Sql(IntFunction<String> firstLevels, @Nullable String topicKey, @Nullable String avoidSorting,
			String primaryKeyHint, LeaseRenewal leaseRenewal, @Nullable String semiSyncWaits,
			@Nullable String runningStatements) {
	}

	/** Which setting limits the characters that a text column can store. */
	public enum Encoding {

		/** The encoding of the whole database, which is queried with PostgreSQL's SQL. */
		OF_DATABASE,

		/**
		 * The character sets of the column and the connection, which are tested with
		 * MySQL's SQL.
		 */
		OF_COLUMN,

		/** No setting limits them: every Unicode character can be stored. */
		UNICODE

	}

	/** The way to insert many rows. */
	public enum BulkWrite {

		/** One statement, with PostgreSQL's arrays, series and ON CONFLICT. */
		ARRAYS,

		/** MySQL's INSERT IGNORE, with several rows in each statement. */
		INSERT_IGNORE,

		/** A standard INSERT for each row, which may fail with a duplicate key. */
		ROW_BY_ROW

	}

	/**
	 * Builds the UPDATE that renews the leases of a replica by incrementing their
	 * heartbeat column, BEAT. It skips locked rows where the database can.
	 */
	public interface LeaseRenewal {

		/**
		 * Builds the UPDATE for the leases that a query selects.
		 * @param server the metadata with the server's version
		 * @param table the table of the leases
		 * @param query selects the INBOX_ID of the leases to renew, under the alias
		 * UNLOCKED
		 * @param most the most rows that the query can select
		 */
		String statement(DatabaseMetaData server, String table, String query, int most) throws SQLException;

	}

}
