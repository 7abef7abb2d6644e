package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Objects;

import io.gobridge.mqtt.transaction.Database;
import org.jspecify.annotations.Nullable;

/**
 * The server and schema in which a connection finds our tables. In a multi-tenant
 * application, they depend on the tenant of the thread that took the connection. A copy
 * of a database is another place, although it has the same rows. Conversely, two
 * different places may have the very same tables, as the nodes of a cluster do. Internal.
 *
 * @param server identifies the running server. It includes the database's name if
 * statements cannot reach other databases on that server, as on PostgreSQL. It may be a
 * URL that contains secrets
 * @param schema the schema, or {@code null} if the tables are known to be missing
 * @param user whose privileges the connection has
 */
public record TablePlace(String server, @Nullable String schema, @Nullable String user) {

	/**
	 * Queries the place of a connection. Reads none of our tables, so a missing table
	 * cannot abort the transaction.
	 */
	public static TablePlace of(Connection connection) throws SQLException {
		String query = Database.of(connection).tables().identityQuery();
		if (query != null) {
			return JdbcStatements
				.query(connection, query, (row) -> new TablePlace(row.getString(1), row.getString(2), row.getString(3)))
				.get(0);
		}
		DatabaseMetaData server = connection.getMetaData();
		return new TablePlace(server.getURL() + " " + connection.getCatalog(),
				Objects.requireNonNullElse(connection.getSchema(), ""), server.getUserName());
	}

	/**
	 * Whether a statement in this place can reach the other place's tables, by qualifying
	 * their names with the schema.
	 */
	public boolean hasServerOf(TablePlace other) {
		return this.server.equals(other.server);
	}

	/** Whether an unqualified name certainly means the same table in both places. */
	public boolean hasTablesOf(TablePlace other) {
		return hasServerOf(other) && Objects.equals(this.schema, other.schema);
	}

	@Override
	public String toString() {
		return "schema " + this.schema;
	}

}
