package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * De-duplication keys are stored either as digests or in sorted form. Tests that looking
 * up a key in the form that is not configured misses nothing, and what the look-up costs.
 */
@Tag("slow")
class KeyLookUpTests {

	private static final int KEYS = 2000;

	@ParameterizedTest
	@CsvSource({ "H2, , 1", "POSTGRESQL, , 1", "POSTGRESQL, TRANSACTION_SERIALIZABLE, 2", "MARIADB, , 2",
			"MARIADB, TRANSACTION_READ_COMMITTED, 1" })
	void onlyATransactionWithASnapshotNeedsAnotherForTheLookUp(DatabaseKind kind, String isolation, int transactions) {
		DataSource database = kind.createEmpty();
		try (HikariDataSource pool = pool(database)) {
			pool.setTransactionIsolation(isolation);
			WatchedDatabase watched = new WatchedDatabase(pool);
			KeyedRoutes.application(database).run((older) -> sorted(watched).run((newer) -> {
				KeyedRoutes sorted = routes(newer);
				sorted.handle("readings", "{\"id\":1}");
				watched.reset();
				assertThat(sorted.handle("readings", "{\"id\":2}")).containsExactly(Verdict.NEW);
				assertThat(watched.transactions()).isEqualTo(transactions);

				routes(older).handle("readings", "{\"id\":3}");
				assertThat(
						sorted.handle("readings", "{\"id\":2}", "{\"id\":3}", "{\"id\":3,\"value\":1}", "{\"id\":4}"))
					.containsExactly(Verdict.DUPLICATE, Verdict.DUPLICATE, Verdict.REUSED, Verdict.NEW);
			}));
		}
	}

	@Test
	void anInstanceThatCannotDeleteStillNoticesSortedKeys() {
		DataSource database = DatabaseKind.H2.createEmpty();
		WatchedDatabase watched = new WatchedDatabase(database);
		watched.refuseDeletes();
		KeyedRoutes.application(watched).run((older) -> sorted(database).run((newer) -> {
			KeyedRoutes digests = routes(older);
			digests.handle("readings", "{\"id\":1}");
			new JdbcTemplate(database).update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = 1");
			routes(newer).handle("readings", "{\"id\":2}");
			older.getBean(JdbcDeduplication.class).deleteExpired();

			assertThat(digests.handle("readings", "{\"id\":2}")).containsExactly(Verdict.DUPLICATE);
		}));
	}

	@Test
	void besideALongTransactionDeletedSortedKeysAreNotReadInEveryRound() throws Exception {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		try (HikariDataSource pool = pool(database);
				Connection report = database.getConnection();
				Statement statement = report.createStatement()) {
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			report.setAutoCommit(false);
			statement.execute("select txid_current()");
			sorted(pool).run((context) -> {
				routes(context).handle("readings",
						IntStream.range(0, KEYS).mapToObj((id) -> "{\"id\":" + id + "}").toArray(String[]::new));
				jdbc.update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = get_byte(PAYLOAD_DIGEST, 0)");
				JdbcDeduplication deduplication = context.getBean(JdbcDeduplication.class);
				deduplication.deleteExpired();
				assertThat(KeyedRoutes.keys(pool)).isZero();
				long before = indexEntriesRead(jdbc);
				IntStream.range(1, ExpirySweep.ROUNDS_PER_RESTART).forEach((round) -> deduplication.deleteExpired());

				assertThat(indexEntriesRead(jdbc) - before).isLessThan(KEYS);
			});
		}
	}

	@Test
	void aLookUpThatBeganOnAnEmptyTableDoesNotScanItOnceItHasGrown() {
		try (HikariDataSource pool = pool(DatabaseKind.POSTGRESQL.createEmpty())) {
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			KeyedRoutes.application(pool).run((context) -> {
				MessageKeys store = context.getBean(JdbcDeduplication.class).open("default", null);
				jdbc.execute("vacuum analyze GOBRIDGE_MESSAGE_KEY");
				// Repeat the query until the driver and PostgreSQL cache its plan.
				for (int round = 0; round < 20; round++) {
					lookUpAndFail(store);
				}
				jdbc.update(
						"insert into GOBRIDGE_MESSAGE_KEY (KEY_DIGEST, PAYLOAD_DIGEST, CLAIM, EXPIRES_AT) "
								+ "select sha256(i::text::bytea), sha256(''), 0, ? from generate_series(1, ?) i",
						Long.MAX_VALUE, KEYS);
				long before = rowsScanned(jdbc);

				lookUpAndFail(store);

				assertThat(rowsScanned(jdbc) - before).isLessThan(KEYS);
			});
		}
	}

	/**
	 * Looks up 100 keys and then fails, so that none is written. With only a few keys,
	 * PostgreSQL would not cache the query's plan.
	 */
	private static void lookUpAndFail(MessageKeys store) {
		List<MessageKeys.Key> keys = IntStream.range(0, 100)
			.mapToObj((id) -> MessageKeys.Key.digest(new byte[id]))
			.map((digest) -> TestKeys.of(digest, digest))
			.toList();
		assertThatThrownBy(() -> store.transactShared(keys, (verdicts) -> {
			throw new IllegalStateException("no key is written");
		})).hasMessage("no key is written");
	}

	private static long rowsScanned(JdbcTemplate jdbc) {
		jdbc.execute("select pg_stat_force_next_flush()");
		return jdbc.queryForObject(
				"select seq_tup_read from pg_stat_user_tables where relid = 'GOBRIDGE_MESSAGE_KEY'::regclass",
				Long.class);
	}

	@ParameterizedTest
	@EnumSource
	void valuesThatSortAlikeAreStillDifferentKeys(DatabaseKind kind) {
		String[] payloads = List
			.of("7", "-7", "7.0", "\"07\"", "\"+7\"", "\"7 \"", "\" 7\"", "\"7/\"", "[7]", "[7,7]", "\"7/7\"", "\"a7\"",
					"\"A7\"", "\"\u00e47\"", "\"a\u03087\"", "\"\u0667\"", "\"7\\u0000\"", "0", "\"00\"",
					"18446744073709551615", "18446744073709551616", "9999999999999999999", "1e99", "1.5e-99",
					"\"9999-99-99T99:99:99.9999999999\"", "\"" + "1".repeat(50_000) + "\"",
					"\"" + "1".repeat(50_001) + "\"")
			.stream()
			.map((id) -> "{\"id\":" + id + "}")
			.toArray(String[]::new);
		sorted(kind.createEmpty()).run((context) -> {
			KeyedRoutes routes = routes(context);
			assertThat(routes.handle("readings", payloads)).containsOnly(Verdict.NEW);
			assertThat(routes.handle("readings", payloads)).containsOnly(Verdict.DUPLICATE);
		});
	}

	private static long indexEntriesRead(JdbcTemplate jdbc) {
		jdbc.execute("select pg_stat_force_next_flush()");
		return jdbc.queryForObject("""
				select sum(idx_tup_read) from pg_stat_user_indexes
				where relid = 'GOBRIDGE_MESSAGE_KEY'::regclass""", Long.class);
	}

	/**
	 * Returns a pool with a single connection, because a PostgreSQL connection can flush
	 * only its own statistics.
	 */
	private static HikariDataSource pool(DataSource database) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database);
		pool.setMaximumPoolSize(1);
		return pool;
	}

	private static ApplicationContextRunner sorted(DataSource database) {
		return KeyedRoutes.application(database).withPropertyValues("gobridge.mqtt.route.deduplication-keys=sorted");
	}

	private static KeyedRoutes routes(ApplicationContext context) {
		KeyedRoutes routes = new KeyedRoutes(context);
		routes.registerRaw("readings");
		return routes;
	}

}
