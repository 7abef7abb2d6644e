package io.gobridge.mqtt.autoconfigure.stores;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.support.JdbcUtils;

import io.gobridge.mqtt.transaction.Database;

/**
 * Opens a connection for schema migrations outside the application's pool, since a pool's
 * SQL filter may be unable to parse the migration scripts.
 */
final class MigrationConnection {

	private static final Logger logger = LoggerFactory.getLogger(MigrationConnection.class);

	private MigrationConnection() {
	}

	/**
	 * Opens an unpooled connection that would create tables in the same place as the
	 * given pooled connection.
	 * @return the connection, or {@code null} if no such connection can be opened. That
	 * can happen because some settings of a pool cannot be copied
	 */
	static @Nullable Connection beside(DataSource pool, Connection pooled) {
		Connection connection = null;
		try {
			DataSource unpooled = UnpooledDataSource.of(pool, () -> {
			});
			connection = (unpooled != null) ? unpooled.getConnection() : null;
			if (connection != null && place(connection).equals(place(pooled))) {
				// Replace the fixed network timeout of UnpooledDataSource with the pool's
				// timeout, since a migration may take long.
				connection.setNetworkTimeout(Runnable::run, pooled.getNetworkTimeout());
				return connection;
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("There is no connection beside the pool: {}", ex.getClass().getName());
		}
		JdbcUtils.closeConnection(connection);
		return null;
	}

	/**
	 * Returns the values that determine where a connection creates tables, and who owns
	 * them.
	 */
	private static List<String> place(Connection connection) throws SQLException {
		String catalog = Objects.toString(connection.getCatalog());
		String query = Database.of(connection).tables().placeQuery();
		if (query == null) {
			return List.of(catalog, Objects.toString(connection.getSchema()));
		}
		try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(query)) {
			row.next();
			return List.of(catalog, row.getString(1), row.getString(2));
		}
	}

}
