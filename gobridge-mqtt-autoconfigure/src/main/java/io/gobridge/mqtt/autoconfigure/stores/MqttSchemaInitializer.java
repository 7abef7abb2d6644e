package io.gobridge.mqtt.autoconfigure.stores;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;

import javax.sql.DataSource;

import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.store.JdbcSchemaMigrator;
import io.gobridge.mqtt.transaction.Database;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.DataSourceUtils;

/**
 * Brings the tables up to date when the context starts. If it may not change them, it
 * checks their version instead, which Spring Boot orders after Flyway and Liquibase. The
 * start does not fail if the database is unavailable, just as with a broker: then this
 * happens before the first operation that reaches it.
 */
public final class MqttSchemaInitializer extends DataSourceScriptDatabaseInitializer implements Runnable {

	private static final Logger logger = LoggerFactory.getLogger(MqttSchemaInitializer.class);

	private static final String KEY = "gobridge.mqtt.jdbc.initialize-schema";

	private static final int VALIDATION_TIMEOUT_SECONDS = 5;

	/** Guarded by the lock. */
	private @Nullable DatabaseInitializationMode mode;

	private final ReentrantLock lock = new ReentrantLock();

	private volatile boolean done;

	/**
	 * Creates an initializer.
	 * @param mode {@code null} if no session uses the database
	 */
	public MqttSchemaInitializer(DataSource dataSource, @Nullable DatabaseInitializationMode mode) {
		super(dataSource, new DatabaseInitializationSettings());
		this.mode = mode;
		this.done = mode == null;
	}

	@Override
	public boolean initializeDatabase() {
		this.lock.lock();
		try {
			if (this.done) {
				return false;
			}
			boolean initialized = migrateOrCheck();
			this.done = true;
			return initialized;
		}
		catch (SQLException | CannotGetJdbcConnectionException ex) {
			logger.warn("The database cannot be reached: {}. The tables of gobridge-mqtt will be created "
					+ "or checked once it can", ex.getMessage());
			return false;
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Returns whether a migration was applied.
	 * @throws SQLException if the database cannot be reached
	 */
	private boolean migrateOrCheck() throws SQLException {
		if (this.mode == DatabaseInitializationMode.EMBEDDED) {
			// Decide once, since asking waits for a connection.
			this.mode = isEmbeddedDatabase() ? DatabaseInitializationMode.ALWAYS : DatabaseInitializationMode.NEVER;
		}
		Connection connection = DataSourceUtils.getConnection(getDataSource());
		try {
			String product = Database.of(connection).name();
			JdbcSchemaMigrator migrator = new JdbcSchemaMigrator(DatabaseDriver.fromProductName(product).getId());
			if (this.mode == DatabaseInitializationMode.NEVER) {
				check(migrator.firstMissing(connection));
				return false;
			}
			if (!migrator.isSupported()) {
				throw new MqttConfigurationException(KEY,
						"asks for tables in the database '" + product + "', which is not supported",
						"Use " + Database.names("or") + ", or use the embedded store instead of 'jdbc'.");
			}
			try (Connection beside = MigrationConnection.beside(getDataSource(), connection)) {
				return migrate(migrator, (beside != null) ? beside : connection);
			}
		}
		finally {
			DataSourceUtils.releaseConnection(connection, getDataSource());
		}
	}

	private void check(@Nullable String missing) {
		if (missing != null) {
			// After the start, saying so once is enough. A statement that needs the
			// migration fails as in an outage, so its message waits.
			this.done = true;
			throw new MqttConfigurationException(KEY,
					"leaves the tables as they are, but they lack the migration " + missing,
					"Set it to 'always', or run that script and those after it, in order. "
							+ "They are in the jar gobridge-mqtt-autoconfigure.");
		}
	}

	private static boolean migrate(JdbcSchemaMigrator migrator, Connection connection) throws SQLException {
		try {
			return migrator.migrate(connection);
		}
		catch (SQLException ex) {
			if (!connection.isValid(VALIDATION_TIMEOUT_SECONDS)) {
				throw ex;
			}
			MqttConfigurationException failure = new MqttConfigurationException(KEY,
					"asks for current tables, but " + ex.getMessage(), migrator.remedy());
			failure.initCause(ex);
			throw failure;
		}
	}

	/**
	 * Called by a thread that is about to use the tables. If something prevents their
	 * creation, its operation will run into it as well.
	 */
	@Override
	public void run() {
		if (!this.done) {
			try {
				initializeDatabase();
			}
			catch (MqttConfigurationException ex) {
				logger.warn("{} {}. {}", KEY, ex.reason(), ex.action());
			}
			catch (RuntimeException ex) {
				logger.warn(
						"The tables of gobridge-mqtt could not be created. Create them with the scripts in "
								+ "io/gobridge/mqtt/store/jdbc/migration, or allow the user of the DataSource to do it",
						ex);
			}
		}
	}

}
