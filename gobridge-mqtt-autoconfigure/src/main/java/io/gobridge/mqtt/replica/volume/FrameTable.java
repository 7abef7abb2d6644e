package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Fence;
import io.gobridge.mqtt.replica.lease.FencedTable;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.store.JdbcStatements.Reader;
import io.gobridge.mqtt.transaction.Database.BulkWrite;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of one inbox, under one lease. A row is a piece of a file,
 * usually one frame (a batch of messages), or a {@link FileListing} with the names of the
 * files. Rows never change, and a file's number is never used again. A statement with an
 * unknown outcome therefore cannot overwrite newer data: it can be repeated, and does no
 * harm if it takes effect late. For one thread at a time.
 */
final class FrameTable extends FencedTable {

	/**
	 * The most bytes of a file in one row: well below the packet limit of a MariaDB with
	 * default settings.
	 */
	private static final int ROW_BYTES = 256 << 10;

	/**
	 * The most bytes in one {@link #INSERT_ROWS}: enough to store a typical frame in one
	 * round trip to PostgreSQL.
	 */
	private static final int STATEMENT_BYTES = 8 * ROW_BYTES;

	private static final String INTO = "INSERT INTO GOBRIDGE_INBOX (INBOX_ID, FILE_ID, START_AT, CONTENT) ";

	private static final String INSERT = INTO + "SELECT INBOX_ID, ?, ?, ? FROM GOBRIDGE_SESSION_LEASE WHERE ";

	/**
	 * An insert that splits its bytes into rows on the server, for
	 * {@link BulkWrite#ARRAYS}. Rows must stay small, since a read fetches whole rows.
	 */
	private static final String INSERT_ROWS = INTO + "SELECT INBOX_ID, ?, ? + N, SUBSTRING(WHOLE FROM N + 1 FOR "
			+ ROW_BYTES + ") FROM GOBRIDGE_SESSION_LEASE, CAST(? AS BYTEA) AS WHOLE, "
			+ "GENERATE_SERIES(0, OCTET_LENGTH(WHOLE) - 1, " + ROW_BYTES + ") AS N WHERE ";

	/** An insert of several {@link #PIECE pieces}, for {@link BulkWrite#ARRAYS}. */
	private static final String INSERT_PIECES = INTO
			+ "SELECT INBOX_ID, PIECES.* FROM GOBRIDGE_SESSION_LEASE, (VALUES %s) AS PIECES WHERE ";

	private static final String PIECE = "(CAST(? AS BIGINT), CAST(? AS BIGINT), CAST(? AS BYTEA))";

	private static final String DELETE = "DELETE FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? AND FILE_ID BETWEEN ? AND ? "
			+ "AND EXISTS (SELECT 1 FROM GOBRIDGE_SESSION_LEASE WHERE ";

	private static final String OF_FILE = " FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? AND FILE_ID = ? ";

	private static final String OF_LISTED = " FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? AND FILE_ID = LISTED.ID ";

	/**
	 * Reads the size of each listed file and its first 2 KiB, which cover a file header
	 * and most checkpoint files. The order names the whole primary key, or MySQL would
	 * sort all rows of each file.
	 */
	private static final String HEADS = "SELECT LISTED.ID, (SELECT START_AT + OCTET_LENGTH(CONTENT)" + OF_LISTED
			+ "ORDER BY INBOX_ID DESC, FILE_ID DESC, START_AT DESC LIMIT 1) AS END_AT, "
			+ "(SELECT SUBSTRING(CONTENT, 1, 2048)" + OF_LISTED + "AND START_AT = 0) AS HEAD FROM (%s) AS LISTED";

	private static final String ROW_AT = "SELECT START_AT" + OF_FILE
			+ "AND START_AT <= ? ORDER BY START_AT DESC LIMIT 1";

	private static final String READ = "SELECT START_AT, CONTENT" + OF_FILE + "AND START_AT >= ? AND START_AT < ?";

	private static final String FIRST = "SELECT FILE_ID, CONTENT FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? AND FILE_ID < 0 "
			+ "ORDER BY FILE_ID LIMIT 1";

	private static final String HAD_LISTING = "SELECT 1 AS ONE FROM GOBRIDGE_SESSION_LEASE WHERE INBOX_ID = ? "
			+ "AND (HAS_INBOX OR EXISTS (SELECT 1 FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?))";

	/** PostgreSQL compresses a row of about this size or more. */
	private static final int COMPRESSED_BYTES = 2000;

	/**
	 * Selects LZ4 until the commit. With PostgreSQL's default method, compression is the
	 * largest cost of a large insert. A method that is set on the column still wins.
	 */
	private static final String SELECT_LZ4 = "SELECT set_config('default_toast_compression', 'lz4', true)";

	private final long inbox;

	private @Nullable BulkWrite bulkWrite;

	private @Nullable Boolean hasLz4;

	private long lastReadFile;

	/**
	 * Where the last read has ended. A read that continues there need not search for its
	 * first row.
	 */
	private long lastReadEnd;

	FrameTable(Lease lease) {
		super(lease);
		this.inbox = lease.fence().inbox();
	}

	private boolean insertsSeveralRows() throws IOException {
		if (this.bulkWrite == null) {
			this.bulkWrite = repeat(StatementRunner::database).tables().bulkWrite();
		}
		return this.bulkWrite == BulkWrite.ARRAYS;
	}

	/**
	 * Returns the condition that an insert of this size begins with, which may be empty.
	 */
	private String compression(long bytes) throws IOException {
		if (bytes < COMPRESSED_BYTES) {
			return "";
		}
		if (this.hasLz4 == null) {
			this.hasLz4 = insertsSeveralRows() && repeat(FrameTable::acceptsLz4);
		}
		return this.hasLz4 ? "(" + SELECT_LZ4 + ") IS NOT NULL AND " : "";
	}

	private static boolean acceptsLz4(StatementRunner runner) throws SQLException {
		try {
			runner.query(SELECT_LZ4, (row) -> true);
			return true;
		}
		catch (SQLException ex) {
			if (DatabaseFailures.isOutage(ex)) {
				throw ex;
			}
			// The server is older than PostgreSQL 14, is built without LZ4, or forbids
			// set_config.
			return false;
		}
	}

	/**
	 * Stores the bytes that were appended to files, and then the listing if there is one.
	 * Small pieces share one commit where the database allows that.
	 */
	void store(List<StoredFile.Tail> tails, @Nullable Row listing) throws IOException {
		List<StoredFile.Tail> pieces = new ArrayList<>(tails);
		if (listing != null) {
			pieces.add(new StoredFile.Tail(listing.key(), 0, listing.content()));
		}
		long bytes = pieces.stream().mapToLong((piece) -> piece.bytes().length).sum();
		if (pieces.size() > 1 && bytes <= ROW_BYTES && insertsSeveralRows()) {
			insertTogether(pieces, bytes);
			return;
		}
		for (StoredFile.Tail tail : tails) {
			append(tail.file(), tail.at(), tail.bytes());
		}
		if (listing != null) {
			insert(listing.key(), 0, listing.content());
		}
	}

	private void insertTogether(List<StoredFile.Tail> pieces, long bytes) throws IOException {
		String statement = INSERT_PIECES.formatted(String.join(", ", Collections.nCopies(pieces.size(), PIECE)));
		Object[] values = pieces.stream()
			.flatMap((piece) -> Stream.<Object>of(piece.file(), piece.at(), piece.bytes()))
			.toArray();
		StoredFile.Tail last = pieces.get(pieces.size() - 1);
		insertFenced(statement + compression(bytes), last.file(), last.at(), values);
	}

	void append(long file, long at, byte[] bytes) throws IOException {
		boolean split = bytes.length > ROW_BYTES && insertsSeveralRows();
		int most = split ? STATEMENT_BYTES : ROW_BYTES;
		for (int from = 0; from < bytes.length; from += most) {
			byte[] part = (bytes.length <= most) ? bytes
					: Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + most));
			insert((part.length > ROW_BYTES) ? INSERT_ROWS : INSERT, file, at + from, part);
		}
	}

	/** Stores the content as a single row, so that the write is atomic. */
	void insert(long file, long at, byte[] content) throws IOException {
		insert(INSERT, file, at, content);
	}

	private void insert(String statement, long file, long at, byte[] content) throws IOException {
		Object[] values = { file, at, content };
		insertFenced(statement + compression(content.length), file, at, values);
	}

	/** Deletes the files with these numbers, and those between them. */
	void delete(long first, long last) throws IOException {
		if (!this.lease.isReadOnly()) {
			Fence fence = this.lease.fence();
			repeat((runner) -> runner.update(DELETE + fence.conditionOfDeletion() + ")",
					fence.arguments(this.inbox, first, last)));
		}
	}

	void recordImport(String names) throws IOException {
		changeLease("IMPORTED = ?", Fence.text("IMPORTED", names));
	}

	/**
	 * Reads the newest listing, which is the row with the lowest negative file number.
	 * Returns {@code null} if there is no listing.
	 */
	@Nullable Row newestListing() throws IOException {
		return query(FIRST, Row::of, this.inbox).stream().findFirst().orElse(null);
	}

	/**
	 * Notes in the lease's row that a listing is stored, so that an emptied table is not
	 * mistaken for a new inbox.
	 */
	void recordInbox() throws IOException {
		changeLease("HAS_INBOX = TRUE");
	}

	/**
	 * Whether this inbox has ever had a listing. Either the flag in the lease's row or
	 * any remaining row of the inbox proves that.
	 */
	boolean hadListing() throws IOException {
		return !query(HAD_LISTING, (row) -> true, this.inbox, this.inbox).isEmpty();
	}

	/** Reads the size and the first bytes of each file. A file without rows is empty. */
	List<Head> heads(List<Long> files) throws IOException {
		String listed = files.stream()
			.map((file) -> "SELECT " + file + " AS ID")
			.collect(Collectors.joining(" UNION ALL "));
		return query(HEADS.formatted(listed), (row) -> new Head(row.getLong(1), row.getLong(2),
				Objects.requireNonNullElse(row.getBytes(3), new byte[0])), this.inbox, this.inbox);
	}

	/**
	 * Reads the whole rows that cover a range. Missing rows are returned as zeros, which
	 * the inbox's checksums then detect as damage.
	 */
	Row read(long file, long from, long to) throws IOException {
		boolean beginsRow = from == 0 || (file == this.lastReadFile && from == this.lastReadEnd);
		List<Long> first = beginsRow ? List.of() : query(ROW_AT, (row) -> row.getLong(1), this.inbox, file, from);
		long start = first.isEmpty() ? from : first.get(0);
		List<Row> rows = query(READ, Row::of, this.inbox, file, start, to);
		byte[] bytes = new byte[Math.toIntExact(rows.stream().mapToLong(Row::end).reduce(to, Math::max) - start)];
		for (Row row : rows) {
			System.arraycopy(row.content(), 0, bytes, (int) (row.key() - start), row.content().length);
		}
		this.lastReadFile = file;
		this.lastReadEnd = start + bytes.length;
		return new Row(start, bytes);
	}

	/**
	 * Runs a query that checks the lease's {@link Fence} in the same statement. Without
	 * that check, the inbox would look damaged if the next leader has deleted rows, or if
	 * a database failover has lost rows.
	 */
	private <T> List<T> query(String sql, Reader<ResultSet, T> reader, Object... arguments) throws IOException {
		if (this.lease.isReadOnly()) {
			return repeat((runner) -> runner.query(sql, reader, arguments));
		}
		List<Optional<T>> rows = new ArrayList<>();
		// With the LEFT JOIN, an empty result is one row of nulls, and no row at all
		// means that the fence has failed.
		fenced((fence) -> rows.addAll(this.connection.query(
				"SELECT ASKED.* FROM GOBRIDGE_SESSION_LEASE LEFT JOIN (" + sql + ") ASKED ON 1 = 1 WHERE "
						+ fence.condition(),
				(row) -> (row.getObject(1) != null) ? Optional.of(reader.read(row)) : Optional.<T>empty(),
				fence.arguments(arguments))));
		return rows.stream().flatMap(Optional::stream).toList();
	}

	/**
	 * A piece of a file, or a listing.
	 *
	 * @param key the offset of the piece in its file; for a listing, its file number
	 */
	record Row(long key, byte[] content) {

		static Row of(ResultSet result) throws SQLException {
			return new Row(result.getLong(1), result.getBytes(2));
		}

		long end() {
			return this.key + this.content.length;
		}

	}

	/** The size and the first bytes of a file. */
	record Head(long file, long size, byte[] bytes) {
	}

}
