package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/**
 * A row that a step writes. Each row has a new id, so that the table shows doubled work,
 * and no two calls wait for each other's locks.
 */
@Entity
@Table(name = "entry")
class Entry {

	/** The id of a row that exists from the start. */
	static final long TAKEN_ID = 0;

	static final List<String> SCHEMA = List.of(
			"create table entry (id bigint primary key, run int, attempt int, message int, name varchar(20) not null)",
			"create index entry_run on entry (run)", "insert into entry values (0, 0, 0, 0, 'taken')",
			"create table archive (id int)");

	static final String INSERT = "insert into entry values (?, ?, ?, ?, ?)";

	private static final AtomicLong IDS = new AtomicLong();

	@Id
	long id;

	int run;

	int attempt;

	int message;

	String name;

	Entry() {
	}

	Entry(Run run, Effect effect) {
		this.id = IDS.incrementAndGet();
		this.run = run.id;
		this.attempt = effect.call();
		this.message = effect.message();
		this.name = effect.name();
	}

	Object[] values() {
		return new Object[] { this.id, this.run, this.attempt, this.message, this.name };
	}

	/** Returns the values with commas between them, and the name in the given quotes. */
	String text(String quote, String nullValue) {
		return this.id + "," + this.run + "," + this.attempt + "," + this.message + ","
				+ ((this.name != null) ? quote + this.name + quote : nullValue);
	}

}
