package io.gobridge.mqtt.transaction;

import java.sql.SQLException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class StatementLogTests {

	@ParameterizedTest
	@ValueSource(strings = { "select 1;", " /* load */ SELECT d1_0.id FROM device d1_0 WHERE d1_0.id IN (?, ?)",
			"-- count\n(select count (*) from device)", "select exists(select 1 from device where (id = ?))",
			"select id from device for update", "select nextval('reading_seq')" })
	void aPlainSelectIsNoWrite(String sql) {
		assertThat(losesNothingAfter(sql)).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "update account set balance = 1", "select credit(?)", "select * from \"Credit\" (?)",
			"select 1; delete from device", "select * into copy from device", "{call credit()}", "selection",
			"with gone as (delete from device returning id) select * from gone", "/* select */ delete from device" })
	void everythingElseIsAWrite(String sql) {
		assertThat(losesNothingAfter(sql)).isFalse();
	}

	private static boolean losesNothingAfter(String sql) {
		StatementLog log = new StatementLog();
		log.attempted(sql);
		log.attempted("insert into payment values (?)");
		log.failed(new SQLException("duplicate", "23505"));
		return log.hasNothingToLose(true);
	}

}
