package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Predicate;

import javax.sql.DataSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;

import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcSchemaMigrator;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.DatabaseFailures;

/**
 * Makes sure that the table of de-duplication keys exists in one database. The table's
 * SQL script is separate from the other schema migrations, so that only applications that
 * de-duplicate need the table.
 */
final class KeySchema {

	static final String SCRIPTS = "io/gobridge/mqtt/store/jdbc/deduplication/";

	static final String UNUSABLE = "deduplicateBy needs the table GOBRIDGE_MESSAGE_KEY, which is missing or cannot be used";

	private static final String PROBE = "SELECT KEY_DIGEST, PAYLOAD_DIGEST, CLAIM, EXPIRES_AT FROM GOBRIDGE_MESSAGE_KEY WHERE 1 = 0";

	private static final int VALIDATION_TIMEOUT_SECONDS = 5;

	private static final Logger logger = LoggerFactory.getLogger(KeySchema.class);

	private final DataSource dataSource;

	private final Predicate<Connection> creates;

	private final KeyCensus census;

	private volatile Database database = Database.ofPlatform("<platform>");

	private volatile boolean ready;

	private volatile String schemaAdvice = "";

	KeySchema(DataSource dataSource, Predicate<Connection> creates, KeyCensus census) {
		this.dataSource = dataSource;
		this.creates = creates;
		this.census = census;
	}

	/**
	 * Returns the database product, or a placeholder until {@link #prepare()} has
	 * connected.
	 */
	Database database() {
		return this.database;
	}

	/**
	 * Finds or creates the table, unless that has succeeded before.
	 * @throws CannotGetJdbcConnectionException if the database is unavailable
	 * @throws CannotCreateTransactionException if the database answers but lacks the
	 * table
	 */
	void prepare() {
		if (this.ready) {
			return;
		}
		// Use a separate connection, since the thread that registers a route may be in a
		// transaction.
		try (Connection connection = this.dataSource.getConnection()) {
			prepare(connection);
			this.schemaAdvice = "";
			this.ready = true;
		}
		catch (SQLException ex) {
			throw new CannotGetJdbcConnectionException("The database of the de-duplication keys cannot be reached", ex);
		}
	}

	/**
	 * Records that the database has refused a statement, so that the next transaction
	 * checks the table again. No message is at fault, so the returned exception counts as
	 * an outage.
	 */
	CannotCreateTransactionException refused(Throwable cause) {
		this.ready = false;
		return new CannotCreateTransactionException(UNUSABLE + ". " + remedy(), cause);
	}

	String remedy() {
		return this.schemaAdvice + "Set gobridge.mqtt.jdbc.initialize-schema=always, or run the script in " + SCRIPTS
				+ this.database.platform() + " (there are scripts for " + Database.names("and") + "). "
				+ "The database user must be allowed to select, insert, update and delete its rows.";
	}

	private void prepare(Connection connection) throws SQLException {
		// Look up the product again by its platform name, so that it is recognized
		// whatever letter case the driver reports.
		this.database = Database.ofPlatform(Database.of(connection).platform());
		// Use auto-commit, because PostgreSQL would abort a transaction if the test query
		// fails for a missing table.
		boolean autoCommit = connection.getAutoCommit();
		connection.setAutoCommit(true);
		try (Statement statement = connection.createStatement()) {
			probeOrCreate(connection, statement);
			this.census.update(connection);
		}
		catch (SQLException ex) {
			if (DatabaseFailures.isUnavailable(ex) || !connection.isValid(VALIDATION_TIMEOUT_SECONDS)) {
				throw ex;
			}
			this.schemaAdvice = JdbcFailures.schemaAdvice(connection);
			throw refused(ex);
		}
		finally {
			if (!autoCommit && !connection.isClosed()) {
				connection.setAutoCommit(false);
			}
		}
	}

	private void probeOrCreate(Connection connection, Statement statement) throws SQLException {
		try {
			statement.execute(PROBE);
		}
		catch (SQLException ex) {
			ClassPathResource script = new ClassPathResource(
					SCRIPTS + this.database.platform() + "/R__gobridge_deduplication_001.sql",
					KeySchema.class.getClassLoader());
			if (DatabaseFailures.isUnavailable(ex) || !script.exists() || !this.creates.test(connection)) {
				throw ex;
			}
			logger.info("Creating the table GOBRIDGE_MESSAGE_KEY for routes that de-duplicate");
			JdbcSchemaMigrator.apply(statement, script, "its creation");
			statement.execute(PROBE);
		}
	}

}
