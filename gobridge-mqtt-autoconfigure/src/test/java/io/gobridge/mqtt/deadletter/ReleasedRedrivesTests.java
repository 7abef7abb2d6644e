package io.gobridge.mqtt.deadletter;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.ReleasedData;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Reads failed redrives that were stored in format 1 or schema version 5. Covers
 * dead-letter identifiers with and without a {@link ValueFreeMark}.
 */
class ReleasedRedrivesTests {

	private static final FailedRedrive NOT_CONVERTED = new FailedRedrive(Instant.parse("2026-05-01T10:01:00Z"),
			"It could not be converted", "io.gobridge.mqtt.route.MqttConversionException", "No valid Zähler", true);

	@Test
	void redrivesOfFormat1AreReadFromTheEmbeddedStore(@TempDir Path directory) throws IOException {
		try (InputStream file = new ClassPathResource("released-data/redrive-1/gobridge.store").getInputStream()) {
			Files.copy(file, directory.resolve("gobridge.store"));
		}
		try (EmbeddedStore embedded = new EmbeddedStore(directory)) {
			DeadLetterStore store = new EmbeddedDeadLetterStore(embedded, 10, "gobridge.mqtt.");
			assertRedrives(store, store.list(null, 10));
		}
	}

	@ParameterizedTest
	@MethodSource({ "io.gobridge.mqtt.store.ReleasedData#fourth", "io.gobridge.mqtt.store.ReleasedData#fifth" })
	@Tag("slow")
	@Tag("promise")
	void redrivesThatAReleaseStoredAreReadable(ReleasedData data) {
		DeadLetterStore store = data.deadLetters();
		assertRedrives(store,
				store.list(null, 100).stream().filter((letter) -> "meters".equals(letter.route())).toList());
	}

	private static void assertRedrives(DeadLetterStore store, List<DeadLetterMetadata> letters) {
		assertThat(letters)
			.extracting(DeadLetterMetadata::code, DeadLetterMetadata::exceptionMessage,
					DeadLetterMetadata::hasValueFreeMessage)
			.containsExactly(tuple(DeadLetterCode.CONVERSION_FAILED, "No valid Zähler", true),
					tuple(DeadLetterCode.HANDLER_FAILED, "21,5", false),
					tuple(DeadLetterCode.SKIPPED, "an operator has skipped this message", true));
		List<String> ids = letters.stream().map(DeadLetterMetadata::id).toList();
		assertThat(store.lastRedrives(ids)).isEqualTo(Map.of(ids.get(0), NOT_CONVERTED, ids.get(1),
				new FailedRedrive(NOT_CONVERTED.at().plusSeconds(1), "Stopped", null, null, false)));
		assertThat(store.find(ids.get(0)).orElseThrow().delivery().payload()).asString().isEqualTo("21,5");
	}

	@Tag("slow")
	@Tag("promise")
	@ParameterizedTest
	@EnumSource
	void redrivesOfSchemaVersion5AreReadFromADatabase(DatabaseKind kind) {
		DataSource database = kind.createAsOf("0fc4182");
		String migration = "io/gobridge/mqtt/store/jdbc/migration/" + kind.platform() + "/R__gobridge_";
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released("0fc4182/data"),
				new ClassPathResource(migration + "003.sql"), new ClassPathResource(migration + "004.sql"),
				new ClassPathResource(migration + "005.sql"),
				new ClassPathResource("released-data/schema-5/redrives.sql"))
			.execute(database);
		TestDatabase.create(database, kind.platform());
		DeadLetterStore store = new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), () -> 0, "billing",
				true);
		List<String> ids = store.list(null, 100).stream().map(DeadLetterMetadata::id).toList();
		assertThat(ids).hasSizeGreaterThan(1);
		assertThat(store.lastRedrives(ids)).isEqualTo(Map.of("bare", NOT_CONVERTED));
	}

}
