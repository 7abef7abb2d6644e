package io.gobridge.mqtt.benchmarks;

import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

/**
 * Tests for {@link RowTrace}.
 */
@Tag("slow")
class RowTraceTests {

	@Test
	void orderAndDelayCountEachReadingsFirstRow() throws Exception {
		assumeThatCode(PostgreSql::programs).doesNotThrowAnyException();
		try (PostgreSql server = new PostgreSql()) {
			ReadingTable table = new ReadingTable(server);
			RowTrace trace = new RowTrace(table);
			JdbcTemplate sql = PostgreSql.sql(table.url());
			// Only 3 counts as out of order: the second 1 is a duplicate, and negative
			// ids are ignored.
			List.of(1, 4, 3, 1, -1).forEach((id) -> sql.update(Readings.INSERT, id, "a", 0));
			sql.update(Readings.INSERT, 2, "b", 0);
			PostgreSql.sql(table.url() + "&ApplicationName=other").update(Readings.INSERT, 2, "a", 0);
			assertThat(trace.countOutOfOrder()).isEqualTo(1);

			Instant start = Instant.parse("2026-01-01T00:00:00Z");
			sql.update("update reading set inserted_at = ?", Timestamp.from(start.plusSeconds(2)));
			assertThat(trace.delays(start, 2, 1, 3)).containsExactly(1.0, 1.5, 2.0);
		}
	}

}
