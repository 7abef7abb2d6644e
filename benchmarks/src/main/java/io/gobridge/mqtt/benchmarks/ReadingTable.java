package io.gobridge.mqtt.benchmarks;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Creates the table of readings in a database of its own, and counts its missing and
 * duplicate rows.
 */
final class ReadingTable {

	private final String url;

	private final JdbcTemplate sql;

	ReadingTable(PostgreSql server) {
		this.url = server.createDatabase();
		this.sql = PostgreSql.sql(this.url);
		this.sql.execute(Readings.TABLE);
		this.sql.execute(Readings.DEAD_LETTER_TABLE);
		this.sql.execute(DeviceRoutes.TABLE);
	}

	String url() {
		return this.url;
	}

	/**
	 * Adds a foreign key that allows only the given number of sites, from {@code site-0}
	 * upwards.
	 */
	void requireRegisteredSites(int sites) {
		this.sql.execute("create table site (name text primary key)");
		this.sql.update("insert into site select 'site-' || (n - 1) from generate_series(1, ?) as n", sites);
		this.sql.execute("alter table reading add foreign key (site) references site");
	}

	/**
	 * Makes inserts take longer in the database, so that they hold their connection.
	 * @param sites the sites that are affected, as a pattern of SQL's {@code like}
	 */
	void slowDownInserts(String sites, int millis) {
		this.sql.execute("create function slow() returns trigger language plpgsql as 'begin perform pg_sleep("
				+ millis / 1e3 + "); return new; end'");
		this.sql.execute("create trigger slow before insert on reading for each row when (new.site like '" + sites
				+ "') execute function slow()");
	}

	void restoreInserts() {
		this.sql.execute("drop function slow cascade");
	}

	/**
	 * Counts the sites that have, within this range of ids, a reading with at least
	 * {@code copies} rows.
	 */
	int countSites(long from, long to, int copies) {
		return this.sql
			.queryForList(
					"select distinct site from reading where id between ? and ? group by id, site having count(*) >= ?",
					from, to, copies)
			.size();
	}

	Count count(long firstId, long readings) {
		return this.sql.queryForObject("select count(distinct id), count(*) from reading where id between ? and ?",
				(row, number) -> new Count(readings - row.getLong(1), row.getLong(2) - row.getLong(1)), firstId,
				firstId + readings - 1);
	}

	/**
	 * Fails unless readings 1 to {@code readings} have exactly one row each, and then
	 * empties the table.
	 */
	void verifyAndClear(long readings) throws Exception {
		verify(readings);
		clear();
	}

	void verify(long readings) throws Exception {
		// Waits for the rows, since a handler reports its row as stored before the engine
		// commits the transaction.
		Await.until(readings + " rows", Track.TIMEOUT, () -> count(1, readings).missing() == 0);
		Count count = count(1, readings);
		if (count.doubled() > 0) {
			throw new IllegalStateException("Of " + readings + " rows: " + count);
		}
	}

	void clearReadings() {
		this.sql.execute("truncate reading");
	}

	/** Empties the table, and the de-duplication keys if there are any. */
	void clear() {
		clearReadings();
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
