package io.gobridge.mqtt.deduplication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that de-duplication keys are still recognized if they were stored in an earlier
 * format, or under a route's former id.
 */
@Tag("slow")
class KeyAliasTests {

	private static final String STORED = "{\"id\":1767225600.123456701}";

	/**
	 * A payload with another id than {@code STORED}, although both ids round to the same
	 * {@code double}.
	 */
	private static final String NEIGHBOUR = "{\"id\":1767225600.123456702}";

	@ParameterizedTest
	@EnumSource
	void aRoundedKeyMatchesItsOwnMessageAndNoOther(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database)
			.withPropertyValues("gobridge.mqtt.routes.renamed.formerly=readings")
			.run((context) -> {
				KeyedRoutes routes = new KeyedRoutes(context);
				routes.registerElsewhere("readings");
				routes.registerRaw("renamed");
				load(database, "form-1.csv");

				assertThat(routes.handle("readings", STORED)).containsExactly(Verdict.DUPLICATE);
				assertThat(routes.handle("renamed", NEIGHBOUR, STORED, NEIGHBOUR)).containsExactly(Verdict.NEW,
						Verdict.DUPLICATE, Verdict.DUPLICATE);
				assertThat(routes.handle("readings", STORED, NEIGHBOUR, "{\"id\":1}"))
					.containsExactly(Verdict.DUPLICATE, Verdict.NEW, Verdict.NEW);
				assertThat(routes.handle("readings", NEIGHBOUR)).containsExactly(Verdict.DUPLICATE);
			});
	}

	@Test
	void keysOfForm2AreStillKnown() {
		DataSource database = DatabaseKind.H2.createEmpty();
		KeyedRoutes.application(database).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			load(database, "form-2.csv");

			assertThat(routes.handle("readings", STORED, STORED + " ", NEIGHBOUR)).containsExactly(Verdict.DUPLICATE,
					Verdict.REUSED, Verdict.NEW);
		});
	}

	@ParameterizedTest
	@EnumSource
	void aRenamedRouteJudgesAsItsPredecessorsWould(DatabaseKind kind) {
		KeyedRoutes.application(kind.createEmpty())
			.withPropertyValues("gobridge.mqtt.routes.third.formerly=second,first")
			.run((context) -> {
				KeyedRoutes routes = new KeyedRoutes(context);
				routes.registerElsewhere("first", "second");
				routes.registerRaw("third", "other");
				routes.handle("first", reading(1, 0), reading(2, 0));
				routes.redrive("first", reading(2, 1));
				routes.handle("second", reading(3, 0));
				routes.handle("other", reading(4, 0));

				assertThat(routes.handle("third", reading(1, 0), reading(1, 1), reading(2, 1), reading(3, 0),
						reading(4, 0), reading(4, 0)))
					.containsExactly(Verdict.DUPLICATE, Verdict.REUSED, Verdict.DUPLICATE, Verdict.DUPLICATE,
							Verdict.NEW, Verdict.DUPLICATE);
				assertThat(routes.handle("third", reading(1, 1))).containsExactly(Verdict.REUSED);
				assertThat(routes.redrive("third", reading(1, 1))).containsExactly(Verdict.NEW);
				assertThat(routes.redrive("third", reading(1, 1))).containsExactly(Verdict.DUPLICATE);

				// The route's former id records the same key too, as can happen in a
				// rolling deployment.
				assertThat(routes.handle("first", reading(4, 1))).containsExactly(Verdict.NEW);
				assertThat(routes.handle("third", reading(4, 0), reading(4, 1), reading(4, 2)))
					.containsExactly(Verdict.DUPLICATE, Verdict.DUPLICATE, Verdict.REUSED);
			});
	}

	@Test
	void onlyKeysWithAnAliasAreLookedUpFirstAndABatchOnlyOnce() {
		AtomicInteger transactions = new AtomicInteger();
		KeyedRoutes.application(DataSources.counting(DatabaseKind.H2.createEmpty(), transactions)).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			transactions.set(0);

			routes.handle("readings", "{\"id\":21.5}", "{\"id\":1,\"other\":1767225600.123456701}");
			assertThat(transactions.getAndSet(0)).isOne();
			routes.handle("readings", STORED, NEIGHBOUR);
			assertThat(transactions).hasValue(2);
		});
	}

	private static String reading(int id, int value) {
		return "{\"id\":" + id + ",\"value\":" + value + "}";
	}

	private static void load(DataSource database, String fixture) throws IOException {
		String[] row = new ClassPathResource("released-data/deduplication-2/" + fixture)
			.getContentAsString(StandardCharsets.US_ASCII)
			.strip()
			.split(",");
		new JdbcTemplate(database).update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, ?)",
				HexFormat.of().parseHex(row[0]), HexFormat.of().parseHex(row[1]), Long.MAX_VALUE);
	}

}
