package io.gobridge.mqtt.deadletter;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.actuate.DeadLetterLevel;
import io.gobridge.mqtt.deadletter.DeadLetterTopics.Count;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MeteredDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the rows read by one transaction do not grow with the dead-letter table,
 * because the transaction would time out. The failure time of row n is n seconds after
 * the test clock's start.
 */
@Tag("slow")
class LargeDeadLetterTableTests {

	private static final int ROWS = 100_000;

	private static final Duration RETENTION = Duration.ofDays(30);

	private final SteppedClock clock = new SteppedClock();

	@AutoClose
	private MeteredDatabase database;

	private JdbcDeadLetterStore store;

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void countsAndListsAreExactAndNoTransactionReadsTheWholeTable(DatabaseKind kind) throws SQLException {
		fill(kind);
		DeadLetterSearch rare = this.store.search(DeadLetterQuery.of(DeadLetterFilter.ALL.withRoute("rare")));
		assertThat(this.database.rowsReadBy(() -> {
			assertThat(this.store.count()).isEqualTo(ROWS);
			assertThat(this.store.search(DeadLetterQuery.ALL).groups()).extracting(DeadLetterGroup::count)
				.containsExactly(ROWS - 4L, 4L);
			List<DeadLetterMetadata> page = rare.list(null, 3);
			assertThat(page).extracting(DeadLetterMetadata::attempts).containsExactly(0, 30_000, 60_000);
			assertThat(rare.list(page.get(2).id(), 3)).extracting(DeadLetterMetadata::attempts).containsExactly(90_000);
			assertThat(new JdbcRecordStore(this.database.metered).groups()).extracting("count")
				.containsExactly((long) ROWS);
		}).getMax()).isLessThan(ROWS / 4);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void retentionReadsLittleBeyondTheOldRows(DatabaseKind kind) throws SQLException {
		fill(kind);
		DeadLetterRetention retention = retention("plant", this.clock);
		assertThat(this.database.rowsReadBy(() -> retention.sweep(() -> false)).getSum()).isLessThan(ROWS / 20);
		this.clock.advance(RETENTION.plusSeconds(1_250).minusMillis(1));
		assertThat(this.database.rowsReadBy(() -> retention.sweep(() -> false)).getSum()).isLessThan(ROWS / 2);
		assertThat(retention.expired("plant")).isEqualTo(1_250);
		assertThat(this.store.list(null, 1)).extracting(DeadLetterMetadata::attempts).containsExactly(1_250);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void topicsAreCountedInSlicesIfOneStatementTimesOut(DatabaseKind kind) throws SQLException {
		fill(kind);
		String longTopic = "t".repeat(500);
		this.database.sql.update("UPDATE GOBRIDGE_DEAD_LETTER SET TOPIC = ? WHERE ROUTE = 'rare'", longTopic);
		this.database.timeOut("GROUP BY");
		assertThat(this.store.search(DeadLetterQuery.ALL).topics(4).topics()).containsExactly(new Count("t/1", 33_333),
				new Count("t/2", 33_333), new Count("t/0", 33_330), new Count(longTopic, 4));
	}

	@Test
	void retentionRestsAfterALongSearchThroughTheRowsOfOthers() throws SQLException {
		fill(DatabaseKind.POSTGRESQL);
		this.clock.advance(RETENTION.multipliedBy(2));
		DeadLetterRetention retention = retention("another", slowedByReads());
		retention.sweep(() -> false);
		this.clock.advance(Duration.ofMinutes(1));
		assertThat(this.database.rowsReadBy(() -> retention.sweep(() -> false)).getSum()).isZero();
		this.clock.advance(Duration.ofHours(1));
		assertThat(this.database.rowsReadBy(() -> retention.sweep(() -> false)).getSum()).isPositive();
	}

	@Test
	void theGaugesOfAllSessionsShareASlowCount() throws SQLException {
		fill(DatabaseKind.POSTGRESQL);
		Runnable gauge = () -> assertThat(ReflectionTestUtils
			.<Long>invokeMethod(new DeadLetterLevel(this.store, () -> true, Runnable::run, this.clock), "stored"))
			.isEqualTo(ROWS);
		gauge.run();
		gauge.run();
		this.clock.advance(Duration.ofMinutes(1));
		assertThat(this.database.rowsReadBy(gauge).getSum()).isLessThan(ROWS / 20);
		this.clock.advance(Duration.ofHours(1));
		assertThat(this.database.rowsReadBy(gauge).getSum()).isGreaterThanOrEqualTo(ROWS);
	}

	/**
	 * Returns a clock that advances with each row read, so that reading the whole table
	 * appears to take at least ten seconds.
	 */
	private SessionClock slowedByReads() {
		SessionClock waited = this.clock;
		MeteredDatabase metered = this.database;
		return new SessionClock() {

			@Override
			public long nanoTime() {
				return waited.nanoTime() + metered.rowsRead() * 100_000;
			}

			@Override
			public Instant now() {
				return waited.now();
			}

		};
	}

	private DeadLetterRetention retention(String session, SessionClock time) {
		DeadLetterRetention retention = new DeadLetterRetention(List.of(this.store), null, time);
		retention.add(new DeadLetterRetention.Rule(session, RETENTION, () -> true, Losses.unobserved()));
		return retention;
	}

	private void fill(DatabaseKind kind) throws SQLException {
		this.database = new MeteredDatabase(kind, "GOBRIDGE_DEAD_LETTER");
		this.store = new JdbcDeadLetterStore(this.database.store, slowedByReads()::nanoTime, "app", true);
		JdbcTemplate sql = this.database.sql;
		boolean postgreSql = kind == DatabaseKind.POSTGRESQL;
		sql.execute("CREATE TABLE DIGIT (D BIGINT)");
		sql.execute("INSERT INTO DIGIT VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)");
		sql.execute("""
				INSERT INTO GOBRIDGE_DEAD_LETTER (ID, SESSION_NAME, ROUTE, TOPIC, QOS, RETAINED, ERROR_CODE, ATTEMPTS,
					RECEIVED_AT, FAILED_AT, PAYLOAD_SIZE, PAYLOAD, PROPERTIES, APPLICATION_NAME)
				SELECT CONCAT(LPAD(LOWER(%1$s(%2$s)), 12, '0'), REPEAT('0', 16)), 'plant',
					CASE MOD(N, 30000) WHEN 0 THEN 'rare' ELSE 'usual' END, CONCAT('t/', MOD(N, 3)), 1, FALSE,
					'REJECTED', N, 0, %2$s, 0, '', '', 'app'
				FROM (SELECT A.D + 10 * B.D + 100 * C.D + 1000 * E.D + 10000 * F.D AS N
					FROM DIGIT A, DIGIT B, DIGIT C, DIGIT E, DIGIT F) NUMBERS ORDER BY N"""
			.formatted(postgreSql ? "TO_HEX" : "HEX", this.clock.now().toEpochMilli() + " + 1000 * N"));
		sql.execute((postgreSql ? "ANALYZE" : "ANALYZE TABLE") + " GOBRIDGE_DEAD_LETTER");
	}

}
