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
 * The database that a connection reaches, and how its transactions, tables and SQL differ
 * from those of the others. Its error codes are in {@link SqlError} and
 * {@link OutageTable}.
 * <p>
 * The known databases are private, so a caller can only ask for a fact or a statement. No
 * method sends a request. What depends on the driver, not the server, does not belong
 * here.
 *
 * @param name the product name, if the driver reports one. MySQL's driver calls MariaDB
 * "MySQL", which then gets MySQL's facts and scripts
 * @param transactions how its transactions behave
 * @param tables how its tables are changed and filled
 * @param sql its SQL for what has no standard
 */
public record Database(@Nullable String name, Transactions transactions, Tables tables, Sql sql) {

	/** PostgreSQL's, which its driver can send along with a savepoint. */
	public static final IdleTimeout PGJDBC_IDLE_TIMEOUT = new IdleTimeout(
			"SET LOCAL idle_in_transaction_session_timeout = %1$s", null,
			"(SELECT set_config('idle_in_transaction_session_timeout', '%1$s', true)) IS NOT NULL");

	/** In the order in which messages list them. */
	private static final List<Database> KNOWN = List.of(postgreSql(), innoDb("MySQL", 800), innoDb("MariaDB", 1006),
			plain("H2", true));

	private static Database postgreSql() {
		return new Database("PostgreSQL",
				new Transactions(/* abortOnError= */ true, /* commitImplicitly= */ false,
						/* isolatedBySql= */ true, PGJDBC_IDLE_TIMEOUT, null),
				new Tables(/* alteredByCopy= */ false, /* keepQueryTimeout= */ false, Encoding.OF_DATABASE,
						BulkWrite.ARRAYS, "SELECT CURRENT_USER, current_setting('search_path')"),
				new Sql((count) -> "ARRAY_TO_STRING((STRING_TO_ARRAY(TOPIC, '/'))[1:" + count + "], '/')", "TOPIC",
						"SET LOCAL enable_sort = off", "", Database::renewalBySubquery, null,
						// Not by application_name, which PgBouncer sometimes drops.
						"SELECT pid, CAST(EXTRACT(EPOCH FROM clock_timestamp() - query_start) * 1000 AS BIGINT) "
								+ "FROM pg_stat_activity WHERE state = 'active' AND pid <> pg_backend_pid() "
								+ "AND datname = current_database() AND usename = SESSION_USER"));
	}

	/**
	 * MySQL and MariaDB.
	 * @param skipsLockedFrom the first version with SKIP LOCKED, as 100 * major + minor.
	 * Older ones wait instead, for the rows in the order of their keys
	 */
	private static Database innoDb(String name, int skipsLockedFrom) {
		IdleTimeout idleTimeout = new IdleTimeout("SET @%3$s = @@SESSION.wait_timeout, SESSION wait_timeout = %2$s",
				"SET SESSION wait_timeout = @%3$s, @%3$s = NULL", null);
		String counts = "SHOW SESSION STATUS WHERE Variable_name IN ('" + Transactions.ROLLBACKS
				+ "', 'Com_commit', 'Com_begin', 'Com_create_table', 'Com_alter_table', 'Com_drop_table', "
				+ "'Com_rename_table', 'Com_truncate', 'Com_create_index', 'Com_lock_tables')";
		LeaseRenewal renewal = (server, table, query, most) -> {
			int version = server.getDatabaseMajorVersion() * 100 + server.getDatabaseMinorVersion();
			String skip = (version >= skipsLockedFrom) ? " SKIP LOCKED" : "";
			// The limit keeps the subquery from being merged, and the hints keep the
			// update from locking other rows.
			return "UPDATE (" + query + " LIMIT " + most + " FOR UPDATE" + skip + ") PASSED STRAIGHT_JOIN " + table
					+ " FORCE INDEX (PRIMARY) ON INBOX_ID = UNLOCKED SET BEAT = BEAT + 1";
		};
		return new Database(name,
				new Transactions(/* abortOnError= */ false, /* commitImplicitly= */ true,
						/* isolatedBySql= */ false, idleTimeout, counts),
				new Tables(/* alteredByCopy= */ false, /* keepQueryTimeout= */ false, Encoding.OF_COLUMN,
						BulkWrite.INSERT_IGNORE, null),
				// Grouping by the topic would ignore trailing spaces, and the end of a
				// long one.
				new Sql((count) -> "SUBSTRING_INDEX(TOPIC, '/', " + count + ")", "UNHEX(SHA2(TOPIC, 256))", null,
						" FORCE INDEX (PRIMARY)", renewal,
						"SELECT TIME * 1000 FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync ACK%'",
						"SELECT ID, TIME * 1000 FROM information_schema.PROCESSLIST "
								+ "WHERE COMMAND <> 'Sleep' AND ID <> CONNECTION_ID() AND DB <=> DATABASE() "
								+ "AND USER = SUBSTRING_INDEX(USER(), '@', 1)"));
	}

	/** H2, and every unknown database. They differ only in their migrations. */
	private static Database plain(@Nullable String name, boolean h2) {
		return new Database(name,
				new Transactions(/* abortOnError= */ false, /* commitImplicitly= */ true,
						/* isolatedBySql= */ false, null, null),
				new Tables(/* alteredByCopy= */ h2, /* keepQueryTimeout= */ h2, Encoding.UNICODE, BulkWrite.ROW_BY_ROW,
						null),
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

	/** The name of the directory of its scripts: its own name in lower case. */
	public String platform() {
		return Objects.requireNonNull(this.name).toLowerCase(Locale.ROOT);
	}

	/**
	 * How the transactions of a database behave.
	 *
	 * @param abortOnError whether a failed statement makes all later ones fail, and turns
	 * the commit into a rollback. A probe then shows whether a transaction is intact
	 * @param commitImplicitly whether ordinary statements, such as DDL, commit one
	 * @param isolatedBySql whether each must ask for its isolation, with {@code SET
	 * TRANSACTION} or {@code BEGIN ISOLATION LEVEL}. JDBC would set it for the session,
	 * which PgBouncer hands to others
	 * @param idleTimeout {@code null} if the database cannot end an idle one
	 * @param countsQuery lists the session's counts by name: {@link #ROLLBACKS}, and
	 * those of the statements that commit. With {@code null}, nothing looks for a
	 * rollback that a handler has caught
	 */
	public record Transactions(boolean abortOnError, boolean commitImplicitly, boolean isolatedBySql,
			@Nullable IdleTimeout idleTimeout, @Nullable String countsQuery) {

		/** The name of the count of rollbacks, including those of single statements. */
		public static final String ROLLBACKS = "Handler_rollback";

	}

	/**
	 * How a database is told to end a transaction whose client is silent. Each part is a
	 * format with three arguments: the timeout in milliseconds, the same in seconds, and
	 * the name of a variable for the earlier value.
	 *
	 * @param statement sets the timeout
	 * @param restoration undoes that, or {@code null} if it ends with the transaction
	 * @param condition sets it as a condition that is always true. Only needed with
	 * {@link BulkWrite#ARRAYS}
	 */
	public record IdleTimeout(String statement, @Nullable String restoration, @Nullable String condition) {
	}

	/**
	 * How the tables of a database are changed and filled.
	 *
	 * @param alteredByCopy whether it alters a table by replacing it with a copy, which
	 * must not happen twice at once
	 * @param keepQueryTimeout whether the timeout of a migration would stay on its pooled
	 * connection
	 * @param encoding what limits the characters of a text column
	 * @param bulkWrite how a statement takes many rows
	 * @param placeQuery returns two columns that say whose new tables are and where they
	 * go, or {@code null} if JDBC's schema says that
	 */
	public record Tables(boolean alteredByCopy, boolean keepQueryTimeout, Encoding encoding, BulkWrite bulkWrite,
			@Nullable String placeQuery) {
	}

	/**
	 * The SQL of a database for what has no standard.
	 *
	 * @param firstLevels an expression for that many levels of the column TOPIC, or for
	 * all if it has fewer
	 * @param topicKey what to group by for one group per TOPIC, or {@code null} if the
	 * database would keep all groups in the application's heap
	 * @param avoidSorting makes the rest of a transaction read in the order of an index
	 * even with old statistics, or {@code null} if that is not needed
	 * @param primaryKeyHint follows a table's name in UPDATE and in {@code DELETE t FROM
	 * t}, or is empty. Without it, InnoDB scans and locks a whole table to change a large
	 * share of it
	 * @param leaseRenewal renews the leases of replicas
	 * @param semiSyncWaits lists the ages, in milliseconds, of the commits that wait for
	 * a semi-synchronous standby, or {@code null} if there is no such replication
	 * @param runningStatements lists this user's other running statements, each with the
	 * number of its connection and its age in milliseconds, or {@code null}
	 */
	public record Sql(IntFunction<String> firstLevels, @Nullable String topicKey, @Nullable String avoidSorting,
			String primaryKeyHint, LeaseRenewal leaseRenewal, @Nullable String semiSyncWaits,
			@Nullable String runningStatements) {
	}

	/** What limits the characters of a text column. */
	public enum Encoding {

		/** The database's encoding, which is asked for as on PostgreSQL. */
		OF_DATABASE,

		/** The column's and the connection's, which are tried as on MySQL. */
		OF_COLUMN,

		/** Nothing. */
		UNICODE

	}

	/** How a statement takes many rows. */
	public enum BulkWrite {

		/** With PostgreSQL's arrays, series and ON CONFLICT. */
		ARRAYS,

		/** With MySQL's INSERT IGNORE of several rows. */
		INSERT_IGNORE,

		/** It does not: each row has a standard INSERT, which may fail as a duplicate. */
		ROW_BY_ROW

	}

	/** Makes the statement that counts up the BEAT of leases, and skips locked ones. */
	public interface LeaseRenewal {

		/**
		 * Returns the statement.
		 * @param server has the version
		 * @param table the table of the leases
		 * @param query selects their INBOX_ID as UNLOCKED
		 * @param most how many it can select
		 */
		String statement(DatabaseMetaData server, String table, String query, int most) throws SQLException;

	}

}
