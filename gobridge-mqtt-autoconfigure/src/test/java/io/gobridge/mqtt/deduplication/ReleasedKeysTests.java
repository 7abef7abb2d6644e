package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.Releases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the de-duplication keys that an earlier release stored still match. */
class ReleasedKeysTests {

	@ParameterizedTest
	@EnumSource
	void messagesThatTheReleaseHandledAreDuplicates(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		new ResourceDatabasePopulator(kind.released("21927824/keys")).execute(database);
		List<String> unknown = KeyedApplication.topicsOf("new");
		List<String> all = Stream.concat(KeyedApplication.topicsOf("known").stream(), unknown.stream()).toList();

		assertThat(KeyedApplication.deliver(database, all)).containsExactlyInAnyOrderElementsOf(unknown);
	}

	@Tag("slow")
	@Tag("promise")
	@ParameterizedTest
	@MethodSource("withThreeForms")
	void keysOfAllThreeFormsMatch(String release, DatabaseKind kind) {
		DataSource database = restore(release, kind);

		assertThat(KeyedApplication.deliver(database, topicsOf("known", "new")))
			.containsExactlyInAnyOrderElementsOf(topicsOf("new"));
		KeyedRoutes.application(database).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			// Both ids round to the same double, but must be different keys.
			assertThat(routes.handle("readings", "{\"id\":1767225600.123456701}", "{\"id\":1767225600.123456702}"))
				.containsExactly(Verdict.DUPLICATE, Verdict.NEW);
		});
		assertThat(KeyedApplication.deliver(database, topicsOf("known", "sorted", "newer"),
				"gobridge.mqtt.route.deduplication-keys=sorted"))
			.containsExactlyInAnyOrderElementsOf(topicsOf("newer"));
	}

	/**
	 * A pending claim is a key that was committed implicitly before its handler
	 * succeeded. PostgreSQL is left out, because it never commits implicitly.
	 */
	@Tag("slow")
	@Tag("promise")
	@ParameterizedTest
	@MethodSource("withPendingClaims")
	void aPendingClaimDoesNotCount(String release, DatabaseKind kind) {
		DataSource database = restore(release, kind);
		int keys = KeyedRoutes.keys(database);

		KeyedRoutes.application(database).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("archive");
			assertThat(routes.handle("archive", "{\"id\":\"handled\"}", "{\"id\":\"failed\"}"))
				.containsExactly(Verdict.DUPLICATE, Verdict.NEW);
			assertThat(routes.handle("archive", "{\"id\":\"failed\"}")).containsExactly(Verdict.DUPLICATE);
		});
		assertThat(KeyedRoutes.keys(database)).as("the pending key had a row").isEqualTo(keys);
	}

	static Stream<Arguments> withPendingClaims() {
		return Releases.since("c43941ba", new DatabaseKind[] { DatabaseKind.H2, DatabaseKind.MARIADB });
	}

	static Stream<Arguments> withThreeForms() {
		return Releases.since("c798cb40", DatabaseKind.values());
	}

	private static DataSource restore(String release, DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		new ResourceDatabasePopulator(kind.released(release + "/keys")).execute(database);
		return database;
	}

	private static List<String> topicsOf(String... devices) {
		return Stream.of(devices).flatMap((device) -> KeyedApplication.topicsOf(device).stream()).toList();
	}

}
