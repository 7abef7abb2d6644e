package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.Statement;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the clean-up of expired de-duplication keys reads few index entries, and
 * misses no key although it resumes where its last round ended.
 */
@Tag("slow")
class ExpirySweepTests {

	private static final int KEYS = Integer.getInteger("sweep.keys", 27_000);

	@ParameterizedTest
	@CsvSource({ "1, 100", "1, 1000000000", "9, 100" })
	void theCleanUpReadsFewIndexEntriesPerKeyBesideALongTransaction(int rounds, int keysPerMillisecond)
			throws Exception {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		try (HikariDataSource pool = new HikariDataSource();
				Connection report = database.getConnection();
				Statement statement = report.createStatement()) {
			pool.setDataSource(database);
			// Use a single connection, because pg_stat_force_next_flush() flushes only
			// the statistics of its own connection.
			pool.setMaximumPoolSize(1);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			report.setAutoCommit(false);
			statement.execute("select txid_current()");
			KeyedRoutes.application(pool).run((context) -> {
				new KeyedRoutes(context).registerRaw("readings");
				int keys = KEYS / rounds;
				for (int round = 0; round < rounds; round++) {
					jdbc.update("""
							insert into GOBRIDGE_MESSAGE_KEY
							select sha256(int4send(n)), sha256(''), 1, n / ? from generate_series(?, ?) as n""",
							keysPerMillisecond, round * keys + 1, (round + 1) * keys);
					context.getBean(JdbcDeduplication.class).deleteExpired();
				}
				jdbc.execute("select pg_stat_force_next_flush()");
				double perKey = jdbc.queryForObject("""
						select sum(idx_tup_read) from pg_stat_user_indexes
						where relid = 'GOBRIDGE_MESSAGE_KEY'::regclass""", Double.class) / KEYS;
				System.out.printf("%d keys in %d rounds, %d to a millisecond: %.1f index entries per key%n", KEYS,
						rounds, keysPerMillisecond, perKey);

				assertThat(KeyedRoutes.keys(pool)).isZero();
				// The bound allows for each query of 20,000 keys to scan the already
				// deleted keys with the same expiry time again.
				assertThat(perKey).isPositive().isLessThan(3 + Math.min(KEYS, keysPerMillisecond) / 20_000.0);
			});
		}
	}

	@ParameterizedTest
	@EnumSource
	void keysThatExpireWithOrBeforeTheLastDeletedOneAreDeletedToo(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database).run((context) -> {
			new KeyedRoutes(context).registerRaw("readings");
			JdbcDeduplication deduplication = context.getBean(JdbcDeduplication.class);
			insert(database, 1, 2000);
			deduplication.deleteExpired();
			insert(database, 2, 2000);
			deduplication.deleteExpired();
			assertThat(KeyedRoutes.keys(database)).isZero();

			insert(database, 3, 1000);
			IntStream.range(0, ExpirySweep.ROUNDS_PER_RESTART).forEach((round) -> deduplication.deleteExpired());
			assertThat(KeyedRoutes.keys(database)).isZero();
		});
	}

	private static void insert(DataSource database, int number, long expiresAt) {
		byte[] key = ByteBuffer.allocate(32).putInt(-number).array();
		new JdbcTemplate(database).update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, ?)", key, key, expiresAt);
	}

}
