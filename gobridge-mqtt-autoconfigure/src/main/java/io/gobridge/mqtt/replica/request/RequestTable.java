package io.gobridge.mqtt.replica.request;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the requests that standbys pass to the leader of one client
 * identifier. A request is one row, whose content the standby and the leader replace
 * alternately, in numbered steps. The standby's {@link ForwardedRequest} writes the even
 * steps, and the leader's {@link RequestResponder} the odd steps. The content of each
 * step is:
 * <ol start="0">
 * <li>The request.
 * <li>A random token, with which the leader claims the request.
 * <li>The same token, with which the standby confirms the claim, so that the request may
 * run. A request that only reads needs no claim, so its row begins at this step, with the
 * request as its content.
 * <li>A part of the answer, preceded by a byte that is 1 if another part follows. The
 * standby asks for the following part by writing the next step. An empty part means that
 * the leader is still working.
 * </ol>
 * A request that writes runs at most once, and the standby knows whether it may have run.
 * Neither guarantee relies on the database, which may lose commits: the leader runs a
 * write only for a token that it has in memory, and the standby remembers whether it has
 * sent step 2. Thread-safe.
 */
final class RequestTable {

	static final int CLAIMED = 1;

	static final int CONFIRMED = 2;

	static final int MAX_REQUEST_BYTES = 4 << 20;

	static final int PART_BYTES = 512 << 10;

	/**
	 * The longest that a step may take. If a step takes longer, the leader deletes the
	 * row.
	 */
	static final Duration LONGEST_STEP = Duration.ofSeconds(60);

	/**
	 * The limit on waiting requests, counted separately for reads and writes. Concurrent
	 * inserts can exceed it.
	 */
	static final int MAX_ROWS = 32;

	static final String TABLE = "GOBRIDGE_OPERATOR_REQUEST";

	private static final String ROW = " WHERE INBOX_ID = ? AND REQUEST_ID = ?";

	private static final String INSERT = "INSERT INTO " + TABLE
			+ " (INBOX_ID, REQUEST_ID, LEASE_NUMBER, IS_WRITE, STEP, CONTENT) SELECT ?, ?, ?, ?, ?, ? FROM "
			+ "(SELECT COUNT(*) AS TAKEN FROM " + TABLE + " WHERE INBOX_ID = ? AND IS_WRITE = ?) ALIKE WHERE TAKEN < "
			+ MAX_ROWS;

	private static final String READ = "SELECT STEP, CASE WHEN STEP = ? THEN CONTENT END, (SELECT L.LEASE_NUMBER "
			+ "FROM GOBRIDGE_SESSION_LEASE L WHERE L.INBOX_ID = ? AND L.HOLDER IS NOT NULL) FROM " + TABLE + ROW;

	private static final String LIST = "SELECT REQUEST_ID, LEASE_NUMBER, IS_WRITE, STEP, "
			+ "CASE WHEN STEP IN (0, 2) THEN CONTENT END FROM " + TABLE + " WHERE INBOX_ID = ?";

	private final DataSource source;

	private final long inbox;

	RequestTable(DataSource source, ReplicaIdentity identity) {
		this.source = source;
		this.inbox = identity.inbox();
	}

	/** The pauses between two polls of a row that has not changed. */
	static Backoff pauses() {
		return new Backoff(Duration.ofMillis(16), Duration.ofMillis(48));
	}

	/**
	 * Stores a request. Returns {@code false} if {@link #MAX_ROWS} requests of its kind
	 * already wait.
	 */
	boolean insert(long id, long leaseNumber, boolean write, byte[] request) throws SQLException {
		return update(INSERT, this.inbox, id, leaseNumber, write, firstStep(write), request, this.inbox, write);
	}

	static int firstStep(boolean write) {
		return write ? 0 : CONFIRMED;
	}

	/**
	 * Writes a step and its content. Returns {@code false} unless the row was at the
	 * preceding step.
	 */
	boolean advance(long id, int step, byte[] content) throws SQLException {
		return update("UPDATE " + TABLE + " SET STEP = ?, CONTENT = ?" + ROW + " AND STEP = ?", step, content,
				this.inbox, id, step - 1);
	}

	void delete(long id) throws SQLException {
		update("DELETE FROM " + TABLE + ROW, this.inbox, id);
	}

	List<Listed> list() throws SQLException {
		return StatementRunner.once(this.source, (runner) -> runner.query(LIST,
				(row) -> new Listed(row.getLong(1), row.getLong(2), row.getBoolean(3), row.getInt(4), row.getBytes(5)),
				this.inbox));
	}

	/**
	 * Reads a request's row, or returns {@code null} if the row is gone.
	 * @param step the expected step; at any other step, the content is not read
	 */
	@Nullable Found read(long id, int step) throws SQLException {
		List<Found> rows = StatementRunner.once(this.source, (runner) -> runner.query(READ,
				(row) -> new Found(row.getInt(1), row.getBytes(2), row.getLong(3)), step, this.inbox, this.inbox, id));
		return rows.isEmpty() ? null : rows.get(0);
	}

	private boolean update(String sql, Object... arguments) throws SQLException {
		return StatementRunner.once(this.source, (runner) -> runner.update(sql, arguments)) == 1;
	}

	/**
	 * A request as the leader reads it. The leader may run the request only if its own
	 * lease has the number {@code leaseNumber}. The content is {@code null} except at
	 * steps 0 and 2.
	 */
	record Listed(long id, long leaseNumber, boolean write, int step, byte @Nullable [] content) {
	}

	/**
	 * A request as the standby reads it, with the current lease number, which is 0 if the
	 * lease is free.
	 */
	record Found(int step, byte @Nullable [] content, long currentLease) {
	}

}
