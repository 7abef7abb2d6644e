package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pins the stored form of the marks that record which sessions have an inbox. Later
 * versions must find them under the same names.
 */
class InboxMarksTests {

	@TempDir
	Path directory;

	@Test
	void markInTheStoreIsTheSessionsNameWithoutAValue() {
		try (EmbeddedStore store = new EmbeddedStore(this.directory)) {
			store.update((transaction) -> transaction.put("inboxes", "stored.1", new byte[0])).join();
			InboxMarks marks = new InboxMarks(settings(), store);
			marks.update("plant a.b", true).join();
			assertThat(marks.sessions()).containsExactly("plant a.b", "stored.1");
			assertThat(store.<byte[]>call((transaction) -> transaction.get("inboxes", "plant a.b"))).isEmpty();
		}
	}

	@Test
	void markWithoutAStoreIsAnEmptyFileThatIsNamedAfterTheInbox() throws IOException {
		Files.createFile(this.directory.resolve("stored%2E1.has-inbox"));
		InboxMarks marks = new InboxMarks(settings(), null);
		marks.update("plant a.b", true).join();
		assertThat(marks.sessions()).containsExactly("plant a.b", "stored.1");
		assertThat(this.directory.resolve("plant+a%2Eb.has-inbox")).isEmptyFile();
	}

	private StoreSettings settings() {
		return new StoreSettings(this.directory, LedgerStorage.EMBEDDED, List.of(), UnknownHistory.FAIL,
				DeadLetterStorage.EMBEDDED, "dead", 1, null);
	}

}
