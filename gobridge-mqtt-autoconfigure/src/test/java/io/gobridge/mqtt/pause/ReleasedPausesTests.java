package io.gobridge.mqtt.pause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.RecordFiles;
import io.gobridge.mqtt.store.ReleasedData;
import io.gobridge.mqtt.store.Releases;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that route pauses stored in format 1 are read, and that unknown or damaged
 * records are refused.
 */
class ReleasedPausesTests {

	private static final Instant SINCE = Instant.parse("2020-05-01T10:15:30.123Z");

	private static final List<Pause> PAUSES = List.of(
			new Pause("readings", "default", true, true, SINCE, List.of("renamed")),
			new Pause("tenant/ä 1+#", "default", true, false, SINCE, List.of()),
			new Pause("alarms", "default", false, true, SINCE, List.of()));

	@Tag("slow")
	@Tag("promise")
	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#fifth")
	void pausesAreReadFromTheLedgerOfARelease(ReleasedData data) {
		assertThat(LedgerPauseStore.of(data.ledger(), "paused").read().join())
			.containsExactlyInAnyOrderElementsOf(PAUSES);
	}

	@ParameterizedTest
	@ValueSource(strings = "pause-1")
	@MethodSource("releases")
	void pausesAreReadFromTheDirectoryOfARelease(String name) throws IOException {
		Path fixture = new ClassPathResource("released-data/" + name).getFile().toPath();
		assertThat(directory(fixture).read().join()).containsExactlyInAnyOrderElementsOf(PAUSES);
	}

	@Tag("slow")
	@Tag("promise")
	@ParameterizedTest
	@EnumSource
	void storedPausesAreReadFromADatabase(DatabaseKind kind) {
		DataSource database = kind.create();
		new ResourceDatabasePopulator(new ClassPathResource("released-data/pause-1/ledger.sql")).execute(database);
		JdbcSubscriptionLedger ledger = new JdbcSubscriptionLedger(new JdbcStore(database, Runnable::run));
		PauseStore store = LedgerPauseStore.of(ledger, "billing");
		assertThat(store.read().join()).containsExactlyInAnyOrderElementsOf(PAUSES);
		PAUSES.forEach((pause) -> store.remove(pause).join());
		assertThat(store.read().join()).isEmpty();

		PauseStore other = LedgerPauseStore.of(ledger, "other");
		other.remove(PAUSES.get(0)).join();
		other.add(PAUSES.get(1)).join();
		assertThat(other.read().join()).containsExactly(PAUSES.get(1));
		assertThat(store.read().join()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "2/anything, UNKNOWN_FORMAT", "1/persistent, CORRUPT", "1/forever/declared/1/default/r, CORRUPT",
			"1/persistent/declared/noon/default/r, CORRUPT" })
	void anUnknownRecordIsNoMissingPause(String record, StoreException.Kind kind) {
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> Pause.decode(record, "here"))
			.extracting(StoreException::getKind)
			.isEqualTo(kind);
	}

	@Test
	void aDamagedFileIsNamedAndAnUnfinishedOneIgnored(@TempDir Path store) throws IOException {
		directory(store).add(PAUSES.get(0)).join();
		try (Stream<Path> files = Files.list(store.resolve("pauses"))) {
			Path file = files.findFirst().orElseThrow();
			Files.writeString(file.resolveSibling(file.getFileName() + ".new"), "1/pers");
			assertThat(directory(store).read().join()).containsExactly(PAUSES.get(0));
			Files.writeString(file, PAUSES.get(2).encode());
			assertThatException().isThrownBy(() -> directory(store).read().join())
				.withMessageContaining("damaged file " + file.getFileName());
		}
	}

	static Stream<String> releases() {
		return Releases.since("c43941ba");
	}

	private static PauseStore directory(Path store) {
		return new DirectoryPauseStore(new RecordFiles(store, "pauses", "gobridge.mqtt."), Runnable::run);
	}

}
