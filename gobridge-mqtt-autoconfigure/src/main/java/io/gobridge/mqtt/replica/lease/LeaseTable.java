package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.transaction.BlockedStatementException;

/** The statements on the lease of one client identifier. For one thread at a time. */
final class LeaseTable implements AutoCloseable {

	/** Names the inbox's table too, so that a replica without access never leads. */
	private static final String READ = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID FROM GOBRIDGE_SESSION_LEASE "
			+ "WHERE NOT EXISTS (SELECT 1 FROM GOBRIDGE_INBOX WHERE 1 = 0) AND INBOX_ID ";

	private static final String CREATE = "INSERT INTO GOBRIDGE_SESSION_LEASE (INBOX_ID, LEASE_NUMBER, HOLDER, BEAT, "
			+ "CLIENT_ID, APPLICATION_NAME) VALUES (?, ?, ?, 0, ?, ?)";

	private static final String TAKE = "UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = ?, BEAT = ?, HOLDER = ?, "
			+ "APPLICATION_NAME = ? WHERE INBOX_ID = ? AND LEASE_NUMBER = ? AND BEAT = ?";

	private final StatementRunner connection;

	private final ReplicaIdentity identity;

	LeaseTable(DataSource source, ReplicaIdentity identity) {
		this(new StatementRunner(source, SharedConnections.TIMEOUT, Use.LEASE), identity);
	}

	LeaseTable(StatementRunner connection, ReplicaIdentity identity) {
		this.connection = connection;
		this.identity = identity;
	}

	long inbox() {
		return this.identity.inbox();
	}

	/** Keeps the connections open until it is closed, as a statement does. */
	void retain() {
		this.connection.retain();
	}

	LeaseRow read() throws SQLException {
		return read(List.of(inbox())).getOrDefault(inbox(), LeaseRow.ABSENT);
	}

	/** Reads those of these leases that exist. */
	Map<Long, LeaseRow> read(List<Long> inboxes) throws SQLException {
		return this.connection
			.query(READ + JdbcStatements.in(inboxes.size()),
					(row) -> Map.entry(row.getLong("INBOX_ID"), LeaseRow.of(row)), inboxes.toArray())
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
	}

	/** The number of the last tenure that has left rows in the inbox, or 0. */
	long lastStoredTenure() throws SQLException {
		// The upper half of a file's number is its tenure, and a listing's is negated.
		return this.connection
			.query("SELECT MIN(FILE_ID), MAX(FILE_ID) FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?",
					(row) -> Math.max(-row.getLong(1), row.getLong(2)) >> Integer.SIZE, inbox())
			.get(0);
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

	/** Fails if the database only reads, or blocks writes to the lease. */
	void tryWrite() throws SQLException {
		this.connection.update("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT WHERE INBOX_ID = ?", inbox());
	}

	/**
	 * Fails if a commit has waited for a semi-synchronous standby through most of a lease
	 * time. {@link #tryWrite} changes nothing, and so does not wait there.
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

	/** A statement that only the holder's {@link Fence#arguments} let take effect. */
	static String change(String assignment, Fence fence) {
		return "UPDATE GOBRIDGE_SESSION_LEASE SET " + assignment + " WHERE " + fence.condition();
	}

	@Override
	public void close() {
		this.connection.close();
	}

}
