package io.gobridge.mqtt.replica.volume;

import java.util.List;

import io.gobridge.mqtt.replica.FaultyStatements;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Simulates a database standby that lags: a snapshot of the rows of an inbox and its
 * lease, which {@link #promote} restores.
 */
public final class LaggingStandby {

	private final JdbcTemplate sql;

	private final FaultyStatements statements;

	private final long inbox;

	private final List<Object[]> rows;

	private final Object[] lease;

	public LaggingStandby(StoredInbox primary) {
		this.sql = primary.sql;
		this.statements = primary.statements;
		this.inbox = primary.id();
		this.rows = this.sql.query("SELECT FILE_ID, START_AT, CONTENT FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?",
				(row, index) -> new Object[] { this.inbox, row.getLong(1), row.getLong(2), row.getBytes(3) },
				this.inbox);
		this.lease = this.sql.queryForObject(
				"SELECT LEASE_NUMBER, BEAT, HOLDER, HAS_INBOX FROM GOBRIDGE_SESSION_LEASE WHERE INBOX_ID = ?",
				(row, index) -> new Object[] { row.getLong(1), row.getLong(2), row.getString(3), row.getBoolean(4),
						this.inbox },
				this.inbox);
	}

	/** Whether the snapshot lacks a commit that was confirmed to the leader. */
	public boolean isBehind(StoredInbox.Tenure leader) {
		return leader.isAheadOf((long) this.lease[0], (long) this.lease[1],
				(file, at) -> this.rows.stream().anyMatch((row) -> row[1].equals(file) && row[2].equals(at)));
	}

	/**
	 * Restores the snapshot, so that all later commits are lost, as in a failover. May be
	 * called again.
	 */
	public void promote() {
		this.statements.dropAll();
		this.sql.update("DELETE FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?", this.inbox);
		this.sql.batchUpdate("INSERT INTO GOBRIDGE_INBOX (INBOX_ID, FILE_ID, START_AT, CONTENT) VALUES (?, ?, ?, ?)",
				this.rows);
		this.sql.update("UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = ?, BEAT = ?, HOLDER = ?, HAS_INBOX = ? "
				+ "WHERE INBOX_ID = ?", this.lease);
	}

}
