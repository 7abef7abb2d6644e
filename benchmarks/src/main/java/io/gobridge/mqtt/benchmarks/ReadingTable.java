package io.gobridge.mqtt.benchmarks;

import java.time.Duration;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The table of readings in a database of its own, as SQL sees it.
 */
final class ReadingTable {

	private final String url;

	private final JdbcTemplate sql;

	ReadingTable(PostgreSql server) {
		this.url = server.createDatabase();
		this.sql = PostgreSql.sql(this.url);
		this.sql.execute(Readings.TABLE);
	}

	String url() {
		return this.url;
	}

	/** Whether there is a reading with an id in this range. */
	boolean hasAny(long from, long to) {
		return !this.sql.queryForList("select id from reading where id between ? and ? limit 1", from, to).isEmpty();
	}

	Count count(long firstId, long readings) {
		return this.sql.queryForObject("select count(distinct id), count(*) from reading where id between ? and ?",
				(row, number) -> new Count(readings - row.getLong(1), row.getLong(2) - row.getLong(1)), firstId,
				firstId + readings - 1);
	}

	/**
	 * Fails unless readings 1 to {@code readings} are there once, and empties all data.
	 */
	void verifyAndClear(long readings) throws Exception {
		// A de-duplicating route commits after its handler has counted.
		Await.until(readings + " rows", Duration.ofSeconds(10), () -> hasAny(readings, readings));
		Count count = count(1, readings);
		if (count.missing() > 0 || count.doubled() > 0) {
			throw new IllegalStateException("Of " + readings + " rows: " + count);
		}
		clear();
	}

	/** Empties the table, and the de-duplication keys if there are any. */
	void clear() {
		this.sql.execute("truncate reading");
		if (this.sql.queryForObject("select to_regclass(?)::text", String.class, JdbcLoop.KEY_TABLE) != null) {
			this.sql.execute("truncate " + JdbcLoop.KEY_TABLE);
		}
	}

	/**
	 * How the rows differ from the messages.
	 *
	 * @param missing readings without a row
	 * @param doubled rows beyond the first of a reading
	 */
	record Count(long missing, long doubled) {
	}

}
