package io.gobridge.mqtt.benchmarks;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

import org.springframework.jdbc.core.JdbcTemplate;

import io.gobridge.mqtt.deduplication.BenchmarkKeys;

/**
 * A table of de-duplication keys in an application's database. It waits in a schema of
 * its own until it is swapped in, so that one JVM is measured on several tables.
 */
final class StoredKeys {

	private static final BenchmarkKeys KEYS = new BenchmarkKeys(Deployment.APPLICATION, Ingest.BATCH.id());

	private static final String TABLE = JdbcLoop.KEY_TABLE;

	/** How full random inserts leave the pages of an index, in percent. */
	private static final int RANDOM_FILL = 70;

	/**
	 * How full ascending keys leave the pages of an index, in percent. A full page is
	 * split in half, and the lower half gets no further keys.
	 */
	private static final int COUNTING_FILL = 50;

	private final String url;

	private final JdbcTemplate sql;

	private final String schema;

	private final boolean sorted;

	private final KeyedTraffic traffic;

	private final int size;

	private long nextMessage;

	/**
	 * Describes a table, which {@link #load()} creates.
	 * @param traffic the kind of keys that the table is filled with
	 * @param size how many keys it starts with; if none, it is emptied before each run
	 */
	StoredKeys(String url, boolean sorted, KeyedTraffic traffic, int size) {
		this.url = url;
		this.sql = PostgreSql.sql(url);
		this.schema = traffic.id() + "_" + size;
		this.sorted = sorted;
		this.traffic = traffic;
		this.size = size;
		this.nextMessage = size;
	}

	int size() {
		return this.size;
	}

	/**
	 * Creates the table, copies the keys into it in order of arrival, and then builds the
	 * indexes.
	 */
	void load() throws SQLException, IOException {
		String table = this.schema + "." + TABLE;
		int fill = (this.sorted && this.traffic == KeyedTraffic.COUNTING) ? COUNTING_FILL : RANDOM_FILL;
		try (Connection connection = DriverManager.getConnection(this.url);
				Statement statement = connection.createStatement()) {
			connection.setAutoCommit(false);
			statement.execute("create schema %s; create table %s (like %s)".formatted(this.schema, table, TABLE));
			copy(connection, table);
			statement.execute(String.format(Locale.ROOT, """
					set local maintenance_work_mem = '512MB';
					alter table %1$s add constraint %2$s primary key (key_digest) with (fillfactor = %3$d);
					alter index %4$s.%2$s reset (fillfactor);
					create index %4$s_expiry on %1$s (expires_at)""", table, this.schema + "_pk", fill, this.schema));
			connection.commit();
		}
		if (this.size > 0) {
			// Vacuums now, or autovacuum would run during the measurement.
			this.sql.execute("vacuum analyze " + table);
		}
	}

	private void copy(Connection connection, String table) throws SQLException, IOException {
		long firstExpiry = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
		try (DataOutputStream rows = new DataOutputStream(new BufferedOutputStream(new PGCopyOutputStream(
				connection.unwrap(PGConnection.class), "copy " + table + " from stdin (format binary, freeze)")))) {
			rows.write("PGCOPY\n\377\r\n\0".getBytes(StandardCharsets.ISO_8859_1));
			// The rest of the binary COPY header: no flags, and no header extension.
			rows.writeLong(0);
			for (long message = 0; message < this.size; message++) {
				byte[] key = key(this.traffic, message);
				long batch = message / Ingest.BATCH_SIZE;
				rows.writeShort(4);
				// Writes the key twice, the second time in place of the payload's digest.
				for (int column = 0; column < 2; column++) {
					rows.writeInt(key.length);
					rows.write(key);
				}
				rows.writeInt(Long.BYTES);
				rows.writeLong(batch);
				rows.writeInt(Long.BYTES);
				rows.writeLong(firstExpiry + batch);
			}
			rows.writeShort(-1);
		}
	}

	private byte[] key(KeyedTraffic traffic, long message) {
		return this.sorted ? KEYS.sorted(traffic.topic(message), traffic.value(message))
				: KEYS.digest(traffic.topic(message), traffic.value(message));
	}

	/**
	 * Makes this the application's table of keys, and reserves numbers for the given
	 * count of new messages.
	 * @return the first reserved number
	 */
	long swapIn(int messages) {
		this.sql.execute("""
				create schema parked; alter table %2$s set schema parked;
				alter table %1$s.%2$s set schema public""".formatted(this.schema, TABLE));
		if (this.size == 0) {
			this.sql.execute("truncate " + TABLE);
		}
		this.nextMessage += messages;
		return this.nextMessage - messages;
	}

	/**
	 * Fails unless the engine has stored a message under the same key that
	 * {@link #load()} would compute for it.
	 */
	void requireKeyOf(KeyedTraffic traffic, long message) {
		if (this.sql
			.queryForList("select claim from " + TABLE + " where key_digest = ?", (Object) key(traffic, message))
			.isEmpty()) {
			throw new IllegalStateException("The loaded keys do not have the engine's format");
		}
	}

	void swapOut() {
		this.sql.execute("""
				alter table %2$s set schema %1$s;
				alter table parked.%2$s set schema public; drop schema parked""".formatted(this.schema, TABLE));
	}

	/**
	 * The size of the table and its indexes, per key. Works only while the table is
	 * swapped out.
	 */
	double bytesPerKey() {
		return Objects.requireNonNull(
				this.sql.queryForObject("select pg_total_relation_size('%1$s.%2$s')::float / count(*) from %1$s.%2$s"
					.formatted(this.schema, TABLE), Double.class));
	}

}
