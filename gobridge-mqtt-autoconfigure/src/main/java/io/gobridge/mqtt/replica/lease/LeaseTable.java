package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.transaction.BlockedStatementException;

/**
 * Reads, takes, renews and frees the lease of one client identifier in the database. For
 * one thread at a time.
 */
final class LeaseTable implements AutoCloseable {

	/**
	 * Reads leases. The query also names the inbox's table, so that it fails if the
	 * replica has no access to that table. Such a replica must never become the leader.
	 */
	static final String READ = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID FROM GOBRIDGE_SESSION_LEASE "
			+ "WHERE NOT EXISTS (SELECT 1 FROM GOBRIDGE_INBOX WHERE 1 = 0) AND INBOX_ID ";

	static final String CREATE = "INSERT INTO GOBRIDGE_SESSION_LEASE (INBOX_ID, LEASE_NUMBER, HOLDER, BEAT, "
			+ "CLIENT_ID, APPLICATION_NAME) VALUES (?, ?, ?, 0, ?, ?)";

	static final String TAKE = "UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = ?, BEAT = ?, HOLDER = ?, "
			+ "APPLICATION_NAME = ? WHERE INBOX_ID = ? AND LEASE_NUMBER = ? AND BEAT = ?";

	private final StatementRunner connection;

	private final ReplicaIdentity identity;

	LeaseTable(DataSource source, ReplicaIdentity identity) {
		this(new StatementRunner(source, StatementRunner.TIMEOUT, Use.LEASE), identity);
	}

	LeaseTable(StatementRunner connection, ReplicaIdentity identity) {
		this.connection = connection;
		this.identity = identity;
	}

	long inbox() {
		return this.identity.inbox();
	}

	/**
	 * Keeps the shared connections open until {@link #close}, even if this table runs no
	 * statement.
	 */
	void retain() {
		this.connection.retain();
	}

	LeaseRow read() throws SQLException {
		return read(List.of(inbox())).getOrDefault(inbox(), LeaseRow.ABSENT);
	}

	/**
	 * Reads the leases of the given inboxes. Missing leases have no entry in the result.
	 */
	Map<Long, LeaseRow> read(List<Long> inboxes) throws SQLException {
		return this.connection
			.query(READ + JdbcStatements.in(inboxes.size()),
					(row) -> Map.entry(row.getLong("INBOX_ID"), LeaseRow.of(row)), inboxes.toArray())
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
	}

	/**
	 * The highest lease number under which the inbox's remaining rows were written, or 0.
	 */
	long lastStoredTenure() throws SQLException {
		// The upper 32 bits of a FILE_ID are the lease number. Directory listings have
		// negated IDs.
		return this.connection
			.query("SELECT MIN(FILE_ID), MAX(FILE_ID) FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?",
					(row) -> Math.max(-row.getLong(1), row.getLong(2)) >> Integer.SIZE, inbox())
			.get(0);
	}

	String application() throws SQLException {
		List<String> names = this.connection.query(
				"SELECT APPLICATION_NAME FROM GOBRIDGE_SESSION_LEASE WHERE INBOX_ID = ?",
				(row) -> JdbcText.read(row, "APPLICATION_NAME"), inbox());
		return names.isEmpty() ? this.identity.application() : names.get(0);
	}

	/** Takes the lease, unless it has changed since it was read. */
	boolean take(LeaseRow read, Fence next) throws SQLException {
		JdbcText holder = Fence.text("HOLDER", next.holder());
		JdbcText application = Fence.text("APPLICATION_NAME", this.identity.application());
		if (read.equals(LeaseRow.ABSENT)) {
			JdbcText clientId = Fence.text("CLIENT_ID", this.identity.clientId());
			return this.connection.insert(CREATE, inbox(), next.number(), holder, clientId, application).isPresent();
		}
		return this.connection.update(TAKE, next.number(), next.beat(), holder, application, inbox(), read.number(),
				read.beat()) == 1;
	}

	/** Fails if the database is read-only, or blocks writes to the lease. */
	void tryWrite() throws SQLException {
		this.connection.update("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT WHERE INBOX_ID = ?", inbox());
	}

	/**
	 * Fails if a commit has waited for the database's semi-synchronous standby for more
	 * than half the lease's duration. {@link #tryWrite} cannot detect that: it changes
	 * nothing, and so does not wait for the standby.
	 */
	void checkSemiSync() throws SQLException {
		String waits = this.connection.database().sql().semiSyncWaits();
		if (waits != null && this.connection.query(waits, (row) -> row.getLong(1) > Lease.DURATION.toMillis() / 2)
			.contains(true)) {
			throw new BlockedStatementException(null);
		}
	}

	boolean renew(Fence fence) throws SQLException {
		return this.connection.update(change("BEAT = BEAT + 1", fence), fence.arguments()) == 1;
	}

	boolean release(Fence fence) throws SQLException {
		return this.connection.update(change("HOLDER = NULL", fence), fence.arguments()) == 1;
	}

	/**
	 * Builds an UPDATE of the lease that takes effect only while the fence holds. Its
	 * last parameters are the {@link Fence#arguments}.
	 */
	static String change(String assignment, Fence fence) {
		return "UPDATE GOBRIDGE_SESSION_LEASE SET " + assignment + " WHERE " + fence.condition();
	}

	@Override
	public void close() {
		this.connection.close();
	}

}
