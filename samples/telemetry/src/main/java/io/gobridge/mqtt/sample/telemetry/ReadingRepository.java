package io.gobridge.mqtt.sample.telemetry;

import java.time.Instant;
import java.util.List;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/**
 * The table of readings. It has no unique key on a reading's id, so a reading that was
 * handled twice would show as two rows.
 */
@Repository
class ReadingRepository {

	/** How many readings the chart gets: enough for two minutes of three sites. */
	static final int NEWEST = 400;

	private final JdbcClient jdbc;

	ReadingRepository(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	void insert(String site, Reading reading, Instant receivedAt) {
		this.jdbc.sql("insert into reading (id, site, celsius, received_at) values (?, ?, ?, ?)")
			.params(reading.id(), site, reading.celsius(), receivedAt)
			.update();
	}

	void divideByThousand(Instant from) {
		this.jdbc.sql("update reading set celsius = celsius / 1000 where received_at >= ?").param(from).update();
	}

	void delete(Instant from) {
		this.jdbc.sql("delete from reading where received_at >= ?").param(from).update();
	}

	long count() {
		return this.jdbc.sql("select count(*) from reading").query(Long.class).single();
	}

	List<SiteReading> newestFirst() {
		return this.jdbc.sql("select site, celsius, received_at from reading order by seq desc limit " + NEWEST)
			.query((row, number) -> new SiteReading(row.getString(1), row.getDouble(2),
					row.getTimestamp(3).toInstant()))
			.list();
	}

}
