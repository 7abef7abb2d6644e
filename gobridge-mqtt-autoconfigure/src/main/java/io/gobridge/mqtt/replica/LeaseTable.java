package io.gobridge.mqtt.replica;

import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.store.JdbcText;

/** The statements on the lease of one client identifier. For one thread at a time. */
final class LeaseTable implements AutoCloseable {

	/** Names the other table too, so that a replica without access to it never leads. */
	private static final String READ = "SELECT " + LeaseRow.COLUMNS + ", INBOX_ID FROM GOBRIDGE_SESSION_LEASE "
			+ "WHERE NOT EXISTS (SELECT 1 FROM GOBRIDGE_INBOX WHERE 1 = 0) AND ";

	private static final String CREATE = "INSERT INTO GOBRIDGE_SESSION_LEASE (INBOX_ID, LEASE_NUMBER, HOLDER, BEAT, "
			+ "CLIENT_ID, APPLICATION_NAME) VALUES (?, ?, ?, 0, ?, ?)";

	private static final String TAKE = "UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = ?, BEAT = ?, HOLDER = ?, "
			+ "APPLICATION_NAME = ? WHERE INBOX_ID = ? AND LEASE_NUMBER = ? AND BEAT = ?";

	private final DirectConnection connection;

	private final ReplicaIdentity identity;

	LeaseTable(DataSource source, ReplicaIdentity identity) {
		// An answer that takes longer than the lease lasts proves nothing.
		this(new DirectConnection(source, Lease.DURATION, Use.LEASE), identity);
	}

	LeaseTable(DirectConnection connection, ReplicaIdentity identity) {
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
			.query(READ + among(inboxes.size()), (row) -> Map.entry(row.getLong("INBOX_ID"), LeaseRow.of(row)),
					inboxes.toArray())
			.stream()
			.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
	}

	/** Selects leases by as many arguments. */
	static String among(int count) {
		return "INBOX_ID IN (" + String.join(", ", Collections.nCopies(count, "?")) + ")";
	}

	/** The number of the last tenure that has left rows in the inbox, or 0. */
	long lastStoredTenure() throws SQLException {
		return this.connection
			.query("SELECT MIN(FILE_ID), MAX(FILE_ID) FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?",
					(row) -> FileListing.tenureOf(Math.max(-row.getLong(1), row.getLong(2))), this.identity.inbox())
			.get(0);
	}

	/** Takes the lease, unless it has changed since it was read. */
	boolean take(LeaseRow read, Fence next) throws SQLException {
		if (!read.equals(LeaseRow.ABSENT)) {
			return this.connection.update(TAKE, next.number(), next.beat(), text("HOLDER", next.holder()),
					text("APPLICATION_NAME", this.identity.application()), next.inbox(), read.number(),
					read.beat()) == 1;
		}
		try {
			this.connection.update(CREATE, next.inbox(), next.number(), text("HOLDER", next.holder()),
					text("CLIENT_ID", this.identity.clientId()), text("APPLICATION_NAME", this.identity.application()));
			return true;
		}
		catch (SQLException ex) {
			if (DirectConnection.isDuplicateKey(ex)) {
				return false;
			}
			throw ex;
		}
	}

	/** Fails if the database only reads. */
	void tryWrite() throws SQLException {
		this.connection.update(TrialWrites.LEASE);
	}

	boolean renew(Fence fence) throws SQLException {
		return this.connection.update(change("BEAT = BEAT + 1", fence), fence.arguments()) == 1;
	}

	boolean release(Fence fence) throws SQLException {
		return this.connection.update(change("HOLDER = NULL", fence), fence.arguments()) == 1;
	}

	static JdbcText text(String column, String value) {
		return JdbcText.of("GOBRIDGE_SESSION_LEASE", column, value);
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
