package io.gobridge.mqtt.replica.lease;

import java.util.stream.Stream;

import io.gobridge.mqtt.store.JdbcText;

/**
 * The SQL condition that makes a leader's statement take no effect after a takeover or a
 * database failover. It requires that the lease still belongs to this tenure, and that
 * the database still has the last confirmed renewal and the last written inbox row. A
 * failover loses only the latest commits, so if these two exist, all earlier commits
 * exist too.
 *
 * @param inbox the key of the lease
 * @param number the lease number of the tenure
 * @param holder the leader's name. If a failover loses a whole tenure, the next tenure
 * can get the same number, and only the name tells the two apart
 * @param beat the lowest acceptable value of the lease's renewal counter
 * @param file the file number of the last written inbox row, or 0 before the first write
 * @param at the offset of that row in its file
 */
public record Fence(long inbox, long number, String holder, long beat, long file, long at) {

	private static final String HELD = "INBOX_ID = ? AND LEASE_NUMBER = ? AND HOLDER = ? AND BEAT >= ?";

	private static final String LAST_ROW = "SELECT 1 AS ONE FROM GOBRIDGE_INBOX WRITTEN "
			+ "WHERE WRITTEN.INBOX_ID = ? AND WRITTEN.FILE_ID = ? AND WRITTEN.START_AT = ?";

	/**
	 * The SQL condition, which matches the lease's row only while the fence holds. Its
	 * parameters are the {@link #arguments}.
	 */
	public String condition() {
		return (this.file == 0) ? HELD : HELD + " AND EXISTS (" + LAST_ROW + ")";
	}

	/**
	 * The {@link #condition} for a DELETE on the inbox table. MySQL lets a DELETE read
	 * its own table only through a derived table.
	 */
	public String conditionOfDeletion() {
		return condition().replace(LAST_ROW, "SELECT 1 FROM (" + LAST_ROW + " LIMIT 1) COPIED");
	}

	/** The arguments of a statement that ends with the {@link #condition}. */
	public Object[] arguments(Object... before) {
		Stream<Object> lease = Stream.of(this.inbox, this.number, text("HOLDER", this.holder), this.beat);
		Stream<Object> row = (this.file == 0) ? Stream.empty() : Stream.of(this.inbox, this.file, this.at);
		return Stream.of(Stream.of(before), lease, row).flatMap((part) -> part).toArray();
	}

	/** Wraps text as a statement argument for a column of the lease table. */
	public static JdbcText text(String column, String value) {
		return JdbcText.of("GOBRIDGE_SESSION_LEASE", column, value);
	}

	Fence withBeat(long reached) {
		return new Fence(this.inbox, this.number, this.holder, Math.max(this.beat, reached), this.file, this.at);
	}

	Fence withRow(long file, long at) {
		return new Fence(this.inbox, this.number, this.holder, this.beat, file, at);
	}

	boolean hasSameRow(Fence other) {
		return this.file == other.file && this.at == other.at;
	}

}
