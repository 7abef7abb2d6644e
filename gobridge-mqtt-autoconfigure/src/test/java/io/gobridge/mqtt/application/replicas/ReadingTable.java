package io.gobridge.mqtt.application.replicas;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The table in which one route stores numbered readings. It has no unique key, so it
 * shows which readings were handled twice. The column {@code member} names a row's
 * source, usually a member of a shared subscription.
 */
record ReadingTable(JdbcTemplate jdbc, String name) {

	private static final String OUT_OF_ORDER = """
			select count(*) from (
				select number, lag(number) over (partition by member, device order by position) as previous
				from (select member, device, number, min(position) as position from %s
					where number >= ? and number < ? group by member, device, number) as first_copies) as pairs
			where number < previous""";

	private static final String LONGEST_PAUSE = """
			select coalesce(extract(epoch from max(pause)), 0) from (
				select stored_at - lag(stored_at) over (partition by member order by position) as pause
				from %s where number >= ? and number < ?) as pauses""";

	static ReadingTable create(JdbcTemplate jdbc, String name) {
		jdbc.execute("create table " + name + " (position bigserial, member text, device int, number int, "
				+ "stored_at timestamptz default clock_timestamp()); create index on " + name + " (number)");
		return new ReadingTable(jdbc, name);
	}

	/**
	 * Creates the table without timestamps, so {@link #longestPause} does not work on it.
	 */
	static ReadingTable createOnMariaDb(JdbcTemplate jdbc, String name) {
		jdbc.execute("create table " + name + " (position serial, member text, device int, number int, key (number))");
		return new ReadingTable(jdbc, name);
	}

	/** Counts the distinct readings whose number is at least {@code from}. */
	int readings(int from) {
		return count("distinct number", from, Integer.MAX_VALUE);
	}

	/**
	 * Counts the pairs of member and device that have a reading whose number is at least
	 * {@code from}.
	 */
	int sources(int from) {
		return count("distinct concat(member, ' ', device)", from, Integer.MAX_VALUE);
	}

	int missing(int from, int to) {
		return to - from - count("distinct number", from, to);
	}

	int doubled(int from, int to) {
		return count("*", from, to) - count("distinct number", from, to);
	}

	/**
	 * Counts the readings that a member stored directly after a later reading of the same
	 * device. Duplicates are ignored.
	 */
	int outOfOrder(int from, int to) {
		return this.jdbc.queryForObject(OUT_OF_ORDER.formatted(this.name), Integer.class, from, to);
	}

	/**
	 * Returns the longest time between two rows of a member, in seconds. It shows whether
	 * a slow change of leader explains a loss.
	 */
	double longestPause(int from, int to) {
		return this.jdbc.queryForObject(LONGEST_PAUSE.formatted(this.name), Double.class, from, to);
	}

	private int count(String what, int from, int to) {
		return this.jdbc.queryForObject(
				"select count(" + what + ") from " + this.name + " where number >= ? and number < ?", Integer.class,
				from, to);
	}

}
