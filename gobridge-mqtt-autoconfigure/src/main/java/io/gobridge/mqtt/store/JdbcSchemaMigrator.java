package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.SqlError;
import io.gobridge.mqtt.transaction.StatementCancel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.util.StringUtils;

/**
 * Finds and applies the numbered migrations that a database lacks. Internal.
 * <p>
 * Migrations only add to the schema, and each can safely run twice. So the next start
 * completes an interrupted migration. If two instances migrate at once and a statement
 * fails, the migration is simply repeated.
 */
public final class JdbcSchemaMigrator {

	private static final Logger logger = LoggerFactory.getLogger(JdbcSchemaMigrator.class);

	private static final int LATEST_VERSION = 7;

	private static final String VERSION = "SELECT MAX(VERSION) FROM GOBRIDGE_SCHEMA_VERSION";

	/**
	 * Versions 1 and 2 have no table for their number, and are known by their columns.
	 */
	private static final String PROBE_VERSION_2 = """
			SELECT LAST_SEEN_AT, EXPIRY_SECONDS, PROTOCOL_LEVEL, ORIGIN, DIRECTION
			FROM GOBRIDGE_LEDGER, GOBRIDGE_LEDGER_FILTER, GOBRIDGE_LEDGER_FENCE, GOBRIDGE_DEAD_LETTER,
			GOBRIDGE_OUTBOX, GOBRIDGE_OUTBOX_LEASE, GOBRIDGE_RETRY WHERE 1 = 0""";

	private static final int ATTEMPTS_PER_STATEMENT = 5;

	private static final Duration FIRST_DELAY = Duration.ofMillis(50);

	private static final Duration MAX_DELAY = Duration.ofMillis(200);

	/**
	 * The query timeout of migrations. It is short, since a waiting ALTER TABLE blocks
	 * the running instances' access to that table.
	 */
	private static final int TIMEOUT_SECONDS = 3;

	/**
	 * Lets only one migration run in this JVM, on databases that alter a table by
	 * replacing it with a copy.
	 */
	private static final Object COPYING = new Object();

	private final String platform;

	/**
	 * Creates a migrator.
	 * @param platform the id of the database in Spring Boot's {@code DatabaseDriver}
	 */
	public JdbcSchemaMigrator(String platform) {
		this.platform = platform;
	}

	/**
	 * Returns whether there are migrations for the platform.
	 * @return whether {@link #migrate} can be used
	 */
	public boolean isSupported() {
		return script(1).exists();
	}

	/**
	 * Brings the tables up to date.
	 * @param connection a connection that is not in a transaction
	 * @return whether a migration was applied
	 * @throws SQLException if a migration fails
	 */
	public boolean migrate(Connection connection) throws SQLException {
		if (!Database.ofPlatform(this.platform).tables().alteredByCopy()) {
			return withAutoCommit(connection, this::applyPending);
		}
		synchronized (COPYING) {
			return withAutoCommit(connection, this::applyPending);
		}
	}

	/**
	 * Returns the path of the first migration that existing tables lack. There is none if
	 * the database has no tables yet, or if the user may not read their version.
	 * @param connection a connection that is not in a transaction
	 */
	public @Nullable String firstMissing(Connection connection) throws SQLException {
		int version = withAutoCommit(connection, JdbcSchemaMigrator::existingVersion);
		return (version < LATEST_VERSION) ? script(version + 1).getPath() : null;
	}

	private static int existingVersion(Statement statement) throws SQLException {
		try {
			return recordedVersion(statement);
		}
		catch (SQLException ex) {
			if (!JdbcFailures.isMissingOrForbidden(ex)) {
				throw ex;
			}
			return (SqlError.NO_SUCH_TABLE.is(ex) && hasTables(statement)) ? Math.max(1, installedVersion(statement))
					: LATEST_VERSION;
		}
	}

	private static boolean hasTables(Statement statement) {
		try {
			return statement.execute("SELECT 1 FROM GOBRIDGE_LEDGER WHERE 1 = 0");
		}
		catch (SQLException ex) {
			return false;
		}
	}

	private static <T> T withAutoCommit(Connection connection, JdbcStatements.Reader<Statement, T> work)
			throws SQLException {
		boolean autoCommit = connection.getAutoCommit();
		// Commit each statement alone: holding the locks of several tables could deadlock
		// with running instances.
		connection.setAutoCommit(true);
		StatementCancel cancel = StatementCancel.of(connection);
		try (Statement statement = connection.createStatement()) {
			return work.read(statement);
		}
		finally {
			if (!connection.isClosed()) {
				connection.setAutoCommit(autoCommit);
			}
			else if (cancel != null && cancel.outlivesConnection()) {
				// After a socket timeout, the statement still waits in the server, so
				// cancel it.
				CancelRequests.send(cancel);
			}
		}
	}

	/**
	 * Returns what to do about a failed migration.
	 * @return the remedy, in full sentences
	 */
	public String remedy() {
		return "Allow the database user to create and alter the GOBRIDGE_* tables and restart, or run the scripts in "
				+ "io/gobridge/mqtt/store/jdbc/migration/" + this.platform + " in order, as their owner.";
	}

	private boolean applyPending(Statement statement) throws SQLException {
		int installed = installedVersion(statement);
		if (!Database.ofPlatform(this.platform).tables().keepQueryTimeout()) {
			statement.setQueryTimeout(TIMEOUT_SECONDS);
		}
		for (int version = installed + 1; version <= LATEST_VERSION; version++) {
			logger.info("Migrating the gobridge-mqtt tables to schema version {}", version);
			apply(statement, script(version), "migration " + version);
		}
		return installed < LATEST_VERSION;
	}

	/** Returns 0 if a table of version 2 is missing, so that it is created again. */
	private static int installedVersion(Statement statement) {
		int version = 0;
		try {
			statement.execute(PROBE_VERSION_2);
			version = 2;
			return recordedVersion(statement);
		}
		catch (SQLException ex) {
			logger.debug("Assuming schema version {}: {}", version, ex.getMessage());
			return version;
		}
	}

	private static int recordedVersion(Statement statement) throws SQLException {
		try (ResultSet result = statement.executeQuery(VERSION)) {
			return Math.max(2, result.next() ? result.getInt(1) : 0);
		}
	}

	/**
	 * Runs an idempotent script, which other instances may be running at the same time.
	 * IF NOT EXISTS is not atomic, so two instances can collide, and each database
	 * reports that with a different error. The script is therefore repeated after any
	 * failure, and only a statement that keeps failing is an error.
	 */
	public static void apply(Statement statement, Resource script, String name) throws SQLException {
		List<String> statements = statements(script);
		int[] failures = new int[statements.size()];
		int next = 0;
		while (next < statements.size()) {
			try {
				statement.execute(statements.get(next));
				next++;
			}
			catch (SQLException ex) {
				if (++failures[next] == ATTEMPTS_PER_STATEMENT || statement.isClosed()) {
					throw new SQLException(name + " failed: " + ex.getMessage(), ex.getSQLState(), ex.getErrorCode(),
							ex);
				}
				logger.debug("Repeating {}: {}", name, ex.getMessage());
				LockSupport.parkNanos(Backoff.delay(FIRST_DELAY, 2, failures[next] - 1, MAX_DELAY).toNanos());
				// Repeat the whole script, since MySQL's scripts test for a column in one
				// statement and add it in a later one.
				next = 0;
			}
		}
	}

	private static List<String> statements(Resource script) {
		try {
			String sql = script.getContentAsString(StandardCharsets.UTF_8).replaceAll("(?m)^--.*", "");
			return List.of(StringUtils.tokenizeToStringArray(sql, ";"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private ClassPathResource script(int version) {
		return new ClassPathResource(
				String.format(Locale.ROOT, "jdbc/migration/%s/R__gobridge_%03d.sql", this.platform, version),
				JdbcSchemaMigrator.class);
	}

}
