package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.reconcile.UnknownHistory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class InboxNameTests {

	private final StoreSettings stores = new StoreSettings(Path.of("store"), LedgerStorage.EMBEDDED, List.of(),
			UnknownHistory.FAIL, DeadLetterStorage.EMBEDDED, "dead", 1, null);

	@ParameterizedTest
	@CsvFileSource(resources = "/released-data/provided-session-1/directories.csv")
	void aProvidedSessionHasItsDirectoryOfFormat1(String session, String directory) {
		assertThat(this.stores.inbox(InboxName.ofProvided(session))).hasFileName(directory);
		assertThat(InboxName.providedSession(StoreSettings.sessionOf(Path.of(directory)))).isEqualTo(session);
	}

	@ParameterizedTest
	@ValueSource(strings = { "A", ".", "_" })
	void theMarkOfTheLongestNameFitsAFileName(String character) {
		assertThat(this.stores.inbox(InboxName.ofProvided(character.repeat(64))).getFileName() + ".has-inbox")
			.hasSizeLessThan(256);
	}

}
