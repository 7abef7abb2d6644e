package io.gobridge.mqtt.replica;

import java.sql.ResultSet;
import java.sql.SQLException;

import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;

/**
 * A lease as the database has it. It holds no time, so no clocks are compared.
 *
 * @param number rises with each tenure; 0 if there has been none
 * @param beat rises with each renewal
 * @param holder the leader, or {@code null} if the lease is free
 * @param imported the value of {@code store.import-from} whose import is complete
 */
public record LeaseRow(long number, long beat, @Nullable String holder, @Nullable String imported) {

	static final LeaseRow ABSENT = new LeaseRow(0, 0, null, null);

	static final String COLUMNS = "LEASE_NUMBER, BEAT, HOLDER, IMPORTED";

	/** Reads a row that begins with the {@link #COLUMNS}. */
	static LeaseRow of(ResultSet row) throws SQLException {
		return new LeaseRow(row.getLong(1), row.getLong(2), JdbcText.readOptional(row, "HOLDER"),
				JdbcText.readOptional(row, "IMPORTED"));
	}

}
