package io.gobridge.mqtt.benchmarks;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The handlers' work, the same code behind every client.
 */
final class Readings {

	static final String TABLE = "create table reading (id bigint not null, site text not null, celsius double precision not null)";

	/** A plain insert into a table without a key, so that doubled rows show. */
	static final String INSERT = "insert into reading (id, site, celsius) values (?, ?, ?)";

	/**
	 * The table in which the clients other than GoBridge keep readings that violate a
	 * constraint.
	 */
	static final String DEAD_LETTER_TABLE = "create table dead_letter (id bigint not null, site text not null, celsius double precision not null, cause text not null)";

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transactions;

	private final SharedCounter stored;

	private volatile long delayMillis;

	Readings(JdbcTemplate jdbc, TransactionTemplate transactions, SharedCounter stored) {
		this.jdbc = jdbc;
		this.transactions = transactions;
		this.stored = stored;
	}

	/** Makes each single insert take this much longer. */
	void delay(long millis) {
		this.delayMillis = millis;
	}

	void store(String site, Reading reading) throws InterruptedException {
		if (this.delayMillis > 0) {
			Thread.sleep(this.delayMillis);
		}
		if (Fleet.Defect.EXCEPTION.affects(site)) {
			throw new NullPointerException("No calibration for " + site);
		}
		this.jdbc.update(INSERT, reading.id(), site, reading.celsius());
		this.stored.add(1);
	}

	void store(List<String> sites, List<Reading> readings) {
		List<Object[]> rows = new ArrayList<>();
		for (int i = 0; i < readings.size(); i++) {
			rows.add(new Object[] { readings.get(i).id(), sites.get(i), readings.get(i).celsius() });
		}
		this.transactions.executeWithoutResult((transaction) -> this.jdbc.batchUpdate(INSERT, rows));
		this.stored.add(rows.size());
	}

	void storeDeadLetter(String site, Reading reading, Exception cause) {
		this.jdbc.update("insert into dead_letter values (?, ?, ?, ?)", reading.id(), site, reading.celsius(),
				cause.toString());
	}

	long countDeadLetters() {
		return Objects.requireNonNull(this.jdbc.queryForObject("select count(*) from dead_letter", Long.class));
	}

	/**
	 * Reports an alarm message to the benchmark's process, without using the database.
	 */
	void alarm(byte[] time) {
		ReadingsApplication.report("alarm", new String(time, StandardCharsets.US_ASCII));
	}

	/**
	 * The payload of a reading.
	 *
	 * @param id its number
	 * @param celsius its value
	 * @param key the de-duplication key, which only {@link KeyedTraffic} sends
	 */
	public record Reading(long id, double celsius, @Nullable String key) {
	}

}
