package io.gobridge.mqtt.application.replicas;

import org.springframework.jdbc.core.JdbcTemplate;

/** The table of one route. It has no key, so it shows what was handled twice. */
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

	/** It has no times, and so no {@link #longestPause}. */
	static ReadingTable createOnMariaDb(JdbcTemplate jdbc, String name) {
		jdbc.execute("create table " + name + " (position serial, member text, device int, number int, key (number))");
		return new ReadingTable(jdbc, name);
	}

	/** How many different readings from a number on it has. */
	int readings(int from) {
		return count("distinct number", from, Integer.MAX_VALUE);
	}

	/** How many pairs of member and device have a reading from a number on. */
	int sources(int from) {
		return count("distinct concat(member, ' ', device)", from, Integer.MAX_VALUE);
	}

	int missing(int from, int to) {
		return to - from - count("distinct number", from, to);
	}

	int doubled(int from, int to) {
		return count("*", from, to) - count("distinct number", from, to);
	}

	/** Among the first copies of each device, at each member. */
	int outOfOrder(int from, int to) {
		return this.jdbc.queryForObject(OUT_OF_ORDER.formatted(this.name), Integer.class, from, to);
	}

	/** In seconds. It tells a slow takeover from another cause of a loss. */
	double longestPause(int from, int to) {
		return this.jdbc.queryForObject(LONGEST_PAUSE.formatted(this.name), Double.class, from, to);
	}

	private int count(String what, int from, int to) {
		return this.jdbc.queryForObject(
				"select count(" + what + ") from " + this.name + " where number >= ? and number < ?", Integer.class,
				from, to);
	}

}
