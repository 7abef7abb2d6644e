package io.gobridge.mqtt.store;

import java.util.UUID;

import javax.sql.DataSource;

import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A MariaDB database with the current tables and a dedicated user, whose privileges and
 * connections a test can restrict.
 */
public final class MariaDbUser implements AutoCloseable {

	private final MariaDb database = MariaDb.start();

	private final JdbcTemplate root = new JdbcTemplate(this.database.dataSource());

	private final String name = "user" + UUID.randomUUID().toString().substring(0, 8);

	private final String account = this.name + "@'127.0.0.1'";

	public MariaDbUser() {
		TestDatabase.create(this.database.dataSource(), MariaDb.platform());
		this.root.execute("CREATE USER " + this.account);
		allowDatabase(true);
	}

	/** Returns a data source without a pool that connects as this user. */
	public DataSource dataSource() {
		return new DriverManagerDataSource(this.database.url().replace("user=root", "user=" + this.name));
	}

	public void allowDatabase(boolean allowed) {
		this.root.execute((allowed ? "GRANT ALL ON * TO " : "REVOKE ALL ON * FROM ") + this.account);
	}

	/** Sets the user's {@code max_user_connections}, where 0 means no limit. */
	public void limitConnections(int limit) {
		this.root.execute("ALTER USER " + this.account + " WITH MAX_USER_CONNECTIONS " + limit);
	}

	public void endConnections() {
		this.root.queryForList("SELECT ID FROM INFORMATION_SCHEMA.PROCESSLIST WHERE USER = ?", Long.class, this.name)
			.forEach(this::end);
	}

	private void end(long connection) {
		try {
			this.root.execute("KILL " + connection);
		}
		catch (UncategorizedSQLException ex) {
			// The client has closed the connection in the meantime.
		}
	}

	/**
	 * Returns a template that accesses the same database as root, without this user's
	 * limits.
	 */
	public JdbcTemplate root() {
		return this.root;
	}

	@Override
	public void close() {
		this.root.execute("DROP USER " + this.account);
		this.database.close();
	}

}
