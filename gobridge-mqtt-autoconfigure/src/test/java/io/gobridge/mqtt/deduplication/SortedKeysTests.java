package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@code deduplication-keys=sorted}, alone and in a table that also has keys in the
 * default form, as digests.
 */
@Tag("slow")
class SortedKeysTests {

	private static final String SORTED = "gobridge.mqtt.route.deduplication-keys=sorted";

	@ParameterizedTest
	@EnumSource
	void sortedKeysAreStoredInOrderAndJudgedLikeDigests(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		sorted(database).run((context) -> {
			KeyedRoutes routes = routes(context, "readings");
			List<String> readings = IntStream.range(0, 300).mapToObj((id) -> reading(id, 0)).toList();
			assertThat(routes.handle("readings", readings.toArray(String[]::new))).containsOnly(Verdict.NEW);
			assertThat(new JdbcTemplate(database)
				.queryForList("select PAYLOAD_DIGEST from GOBRIDGE_MESSAGE_KEY order by KEY_DIGEST", byte[].class))
				.containsExactlyElementsOf(
						readings.stream().map((each) -> Key.digest(each.getBytes(StandardCharsets.UTF_8))).toList());

			assertThat(routes.handle("readings", reading(9, 0), reading(9, 1), reading(-9, 0), reading(-9, 0)))
				.containsExactly(Verdict.DUPLICATE, Verdict.REUSED, Verdict.NEW, Verdict.DUPLICATE);
			assertThat(routes.redrive("readings", reading(9, 1))).containsExactly(Verdict.NEW);
			assertThat(routes.redrive("readings", reading(9, 1))).containsExactly(Verdict.DUPLICATE);
			assertThat(routes.handle("readings", "{\"id\":\"9\"}")).as("a number as text").containsOnly(Verdict.REUSED);
			assertThat(storedKeys(database)).hasSize(302).allMatch((key) -> key.startsWith("000003"));
		});
	}

	@ParameterizedTest
	@EnumSource
	void instancesWithSortedKeysAndWithDigestsSeeEachOthersKeys(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database).run((older) -> sorted(database).run((newer) -> {
			KeyedRoutes digests = routes(older, "readings");
			KeyedRoutes sorted = routes(newer, "readings");
			sorted.handle("readings", reading(1, 0));
			cleanUp(newer);
			digests.handle("readings", reading(2, 0), reading(3, 0));
			digests.redrive("readings", reading(3, 1));

			assertThat(sorted.handle("readings", reading(2, 0), reading(2, 1), reading(3, 1), reading(4, 0)))
				.containsExactly(Verdict.DUPLICATE, Verdict.REUSED, Verdict.DUPLICATE, Verdict.NEW);
			assertThat(sorted.redrive("readings", reading(2, 1))).containsExactly(Verdict.NEW);
			assertThat(digests.redrive("readings", reading(2, 1))).containsExactly(Verdict.DUPLICATE);
			cleanUp(older);
			assertThat(digests.handle("readings", reading(4, 0))).containsExactly(Verdict.DUPLICATE);
		}));
	}

	@ParameterizedTest
	@EnumSource
	void digestsAreLookedUpUntilNoneIsLeftAndASortedKeyHasExpired(DatabaseKind kind) {
		WatchedDatabase database = new WatchedDatabase(kind.createEmpty());
		KeyedRoutes.application(database).run((older) -> sorted(database).run((newer) -> {
			KeyedRoutes digests = routes(older, "readings");
			KeyedRoutes sorted = routes(newer, "readings");
			sorted.handle("readings", reading(1, 0));
			expireAll(database);
			digests.handle("readings", reading(2, 0));
			cleanUp(newer);
			assertThat(lookUpsFor(database, sorted, 3)).as("a digest is left").isOne();

			expireAll(database);
			cleanUp(newer);
			assertThat(lookUpsFor(database, sorted, 4)).isZero();

			digests.handle("readings", reading(5, 0));
			cleanUp(newer);
			assertThat(sorted.handle("readings", reading(5, 0))).containsExactly(Verdict.DUPLICATE);
		}));
	}

	@ParameterizedTest
	@EnumSource
	void afterSwitchingBackToDigestsSortedKeysCountUntilTheyHaveExpired(DatabaseKind kind) {
		WatchedDatabase database = new WatchedDatabase(kind.createEmpty());
		sorted(database).run((context) -> routes(context, "readings").handle("readings", reading(1, 0)));
		KeyedRoutes.application(database)
			.withPropertyValues("spring.application.name=other")
			.run((context) -> assertThat(lookUpsFor(database, routes(context, "readings"), 1)).isZero());
		KeyedRoutes.application(database).run((context) -> {
			KeyedRoutes routes = routes(context, "readings");
			assertThat(routes.handle("readings", reading(1, 0), reading(1, 1), reading(2, 0)))
				.containsExactly(Verdict.DUPLICATE, Verdict.REUSED, Verdict.NEW);
			expireAll(database);
			cleanUp(context);
			assertThat(lookUpsFor(database, routes, 3)).isZero();
		});
	}

	@Test
	void aRenamedRouteFindsBothKindsUnderItsOldId() {
		DataSource database = DatabaseKind.H2.createEmpty();
		String exact = "{\"id\":1767225600.123456701}";
		KeyedRoutes.application(database).run((context) -> routes(context, "old").handle("old", reading(1, 0)));
		sorted(database).run((context) -> routes(context, "old").handle("old", reading(2, 0), exact));
		sorted(database).withPropertyValues("gobridge.mqtt.routes.readings.formerly=old")
			.run((context) -> assertThat(routes(context, "readings").handle("readings", reading(1, 0), reading(2, 0),
					exact, reading(2, 1), exact.replace("701", "702")))
				.containsExactly(Verdict.DUPLICATE, Verdict.DUPLICATE, Verdict.DUPLICATE, Verdict.REUSED, Verdict.NEW));
	}

	@Test
	void eachTenantsDatabaseEndsTheLookUpByItself() {
		WatchedDatabase north = new WatchedDatabase(DatabaseKind.H2.createEmpty());
		WatchedDatabase south = new WatchedDatabase(DatabaseKind.H2.createEmpty());
		AtomicReference<String> tenant = new AtomicReference<>("north");
		AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
			@Override
			protected Object determineCurrentLookupKey() {
				return tenant.get();
			}
		};
		router.setTargetDataSources(Map.of("north", north, "south", south));
		router.initialize();
		KeyedRoutes.application(north).run((context) -> routes(context, "readings").handle("readings", reading(1, 0)));
		sorted(router).run((context) -> {
			KeyedRoutes routes = routes(context, "readings");
			tenant.set("south");
			assertThat(routes.handle("readings", reading(1, 0))).containsExactly(Verdict.NEW);
			expireAll(south);
			cleanUp(context);
			assertThat(lookUpsFor(south, routes, 2)).isZero();
			tenant.set("north");
			assertThat(routes.handle("readings", reading(1, 0))).containsExactly(Verdict.DUPLICATE);
		});
	}

	@ParameterizedTest
	@EnumSource
	void digestsOfTheReleaseAndSortedKeysOfForm3AreStillKnown(DatabaseKind kind) throws Exception {
		DataSource database = kind.createEmpty();
		new ResourceDatabasePopulator(kind.released("21927824/keys")).execute(database);
		for (String line : new ClassPathResource("released-data/deduplication-3/form-3.csv")
			.getContentAsString(StandardCharsets.US_ASCII)
			.split("\\R")) {
			String[] row = line.split(",");
			new JdbcTemplate(database).update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, ?)",
					HexFormat.of().parseHex(row[0]), HexFormat.of().parseHex(row[1]), Long.MAX_VALUE);
		}
		List<String> topics = List.of("known", "sorted", "new")
			.stream()
			.flatMap((device) -> KeyedApplication.topicsOf(device).stream())
			.toList();

		assertThat(KeyedApplication.deliver(database, topics, SORTED))
			.containsExactlyInAnyOrderElementsOf(KeyedApplication.topicsOf("new"));
	}

	private static ApplicationContextRunner sorted(DataSource database) {
		return KeyedRoutes.application(database).withPropertyValues(SORTED);
	}

	private static KeyedRoutes routes(ApplicationContext context, String id) {
		KeyedRoutes routes = new KeyedRoutes(context);
		routes.registerRaw(id);
		return routes;
	}

	private static long lookUpsFor(WatchedDatabase database, KeyedRoutes routes, int id) throws Exception {
		database.reset();
		assertThat(routes.handle("readings", reading(id, 0))).containsExactly(Verdict.NEW);
		return database.lookUps();
	}

	private static void expireAll(DataSource database) {
		new JdbcTemplate(database).update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = 1");
	}

	private static void cleanUp(ApplicationContext context) {
		context.getBean(JdbcDeduplication.class).deleteExpired();
	}

	private static List<String> storedKeys(DataSource database) {
		return new JdbcTemplate(database).query("select KEY_DIGEST from GOBRIDGE_MESSAGE_KEY",
				(row, number) -> HexFormat.of().formatHex(row.getBytes(1)));
	}

	private static String reading(int id, int value) {
		return "{\"id\":" + id + ",\"value\":" + value + "}";
	}

}
