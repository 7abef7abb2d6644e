package io.gobridge.mqtt.store;

import java.sql.SQLException;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.transaction.Database;
import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Blocks writes on a private database server until it is closed. It has a connection of
 * its own, so it can list the server's other connections even if the server takes no
 * more.
 */
public final class WriteBlock implements AutoCloseable {

	/** How many more connections each replica may have while writes are blocked. */
	public static final int ALLOWANCE = 6;

	private final SingleConnectionDataSource connection;

	private final JdbcTemplate jdbc;

	private final boolean postgreSql;

	private boolean awaitsStandby;

	private WriteBlock(DataSource server) {
		try {
			this.connection = new SingleConnectionDataSource(server.getConnection(), true);
			this.postgreSql = Database.of(this.connection.getConnection()).platform().equals("postgresql");
			this.jdbc = new JdbcTemplate(this.connection);
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Blocks writes by running a statement in an open transaction, which keeps its locks.
	 */
	public static WriteBlock byLock(DataSource server, String statement) {
		WriteBlock block = new WriteBlock(server);
		block.jdbc.execute("BEGIN");
		block.jdbc.execute(statement);
		return block;
	}

	/** Makes PostgreSQL wait for a synchronous standby that never connects. */
	public static WriteBlock byAbsentStandby(DataSource server) {
		WriteBlock block = new WriteBlock(server);
		block.awaitsStandby = true;
		nameStandby(block.jdbc, "absent");
		// Force a checkpoint, because synchronous_standby_names applies only once
		// PostgreSQL's checkpointer has read it.
		block.jdbc.execute("CHECKPOINT");
		return block;
	}

	/** Sets {@code synchronous_standby_names}, which is empty by default. */
	public static void nameStandby(JdbcTemplate jdbc, String name) {
		jdbc.execute("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
		jdbc.execute("SELECT pg_reload_conf()");
		Awaitility.await()
			.until(() -> jdbc.queryForObject("SHOW synchronous_standby_names", String.class).equals(name));
	}

	/** Returns the ids of the server's other client connections. */
	public List<Long> connections() {
		return list("TRUE", "TRUE");
	}

	/** Returns the ids of the other connections that are running a statement. */
	public List<Long> busyConnections() {
		return list("state = 'active'", "COMMAND <> 'Sleep'");
	}

	/** Returns the ids of the connections whose commit waits for PostgreSQL's standby. */
	public List<Long> waitingCommits() {
		return list("wait_event = 'SyncRep'", "FALSE");
	}

	private List<Long> list(String onPostgreSql, String onMariaDb) {
		if (!this.postgreSql) {
			return this.jdbc.queryForList("SELECT ID FROM information_schema.PROCESSLIST "
					+ "WHERE ID <> CONNECTION_ID() AND COMMAND <> 'Daemon' AND " + onMariaDb, Long.class);
		}
		this.jdbc.execute("SELECT pg_stat_clear_snapshot()");
		return this.jdbc.queryForList("SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid() "
				+ "AND backend_type = 'client backend' AND " + onPostgreSql, Long.class);
	}

	/** Cancels a connection's wait, as an administrator of PostgreSQL does. */
	public void cancel(long connection) {
		this.jdbc.execute("SELECT pg_cancel_backend(" + connection + ")");
	}

	@Override
	public void close() {
		if (this.awaitsStandby) {
			nameStandby(this.jdbc, "");
		}
		this.connection.destroy();
	}

}
