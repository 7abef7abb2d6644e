package io.gobridge.mqtt.benchmarks;

import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Has the database note when, in which order and by which application each reading is
 * inserted. The handlers' statement stays the same.
 */
final class RowTrace {

	private final JdbcTemplate sql;

	RowTrace(ReadingTable table) {
		this.sql = PostgreSql.sql(table.url());
		this.sql.execute("""
				alter table reading add position bigserial,
					add inserted_at timestamptz default clock_timestamp(),
					add member text default current_setting('application_name')""");
	}

	/**
	 * Counts the readings that an application first inserted after a later reading of the
	 * same site.
	 */
	long countOutOfOrder() {
		return Objects.requireNonNull(this.sql.queryForObject("""
				select count(*) from (
					select id, max(id) over (partition by member, site order by min(position)) as highest
					from reading where id > 0 group by id, member, site) as firsts
				where id < highest""", Long.class));
	}

	/**
	 * Returns the seconds from the scheduled publish to the insert, in ascending order,
	 * for the stored readings in a range of ids.
	 * @param start when reading 1 was due
	 */
	List<Double> delays(Instant start, int perSecond, long from, long to) {
		return this.sql.query("""
				select extract(epoch from min(inserted_at) - ?::timestamptz) - (id - 1.0) / ? as delay
				from reading where id between ? and ? group by id order by delay""", (row, number) -> row.getDouble(1),
				Timestamp.from(start), perSecond, from, to);
	}

}
