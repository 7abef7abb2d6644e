package io.gobridge.mqtt.deadletter;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Reads dead letters in which an earlier release escaped characters that the database
 * cannot store.
 */
@Tag("slow")
@Tag("promise")
class ReleasedEscapesTests {

	@ParameterizedTest
	@CsvSource({ "2658347e, H2", "2658347e, POSTGRESQL", "2658347e, MARIADB", "5448114b, H2", "5448114b, POSTGRESQL",
			"5448114b, MARIADB", "1113f8de, H2", "1113f8de, POSTGRESQL", "1113f8de, MARIADB" })
	void aDeadLetterIsFoundByItsRouteAndHasItsExactTexts(String release, DatabaseKind kind) {
		DataSource database = kind.createAsOf(release);
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released(release + "/escaped")).execute(database);
		DeadLetterStore store = new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), () -> 0, "billing",
				true);

		assertThat(store.list(DeadLetterFilter.ALL.withRoute("plants\0"), null, 9))
			.extracting(DeadLetterMetadata::route, DeadLetterMetadata::topic, DeadLetterMetadata::exceptionMessage)
			.containsExactly(tuple("plants\0", "plant/ä€ж😀/1", "\u001F and \u001F{E4}"));
	}

}
