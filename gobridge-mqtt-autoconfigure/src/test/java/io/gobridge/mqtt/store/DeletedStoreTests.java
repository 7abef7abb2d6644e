package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.store.StoreFixture.content;
import static io.gobridge.mqtt.store.StoreFixture.putting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** An embedded store whose files are deleted while it is open. */
class DeletedStoreTests {

	@ParameterizedTest
	@ValueSource(strings = { "gobridge.lock", StoreFile.NAME })
	void aDeletedStoreRefusesChangesAndCanStillBeRead(String deleted, @TempDir Path root) throws IOException {
		try (EmbeddedStore store = new EmbeddedStore(root.resolve("store"))) {
			store.call(putting("before", "1"));
			remove(store.directory().resolve(deleted));
			assertRefusesChanges(store);
			assertThat(content(store)).containsOnlyKeys("before");
			assertRefusesChanges(store);
			assertThat(store.directory().resolve(deleted)).doesNotExist();
		}
	}

	@Test
	void newFilesWithTheSameNamesDoNotHideTheDeletion(@TempDir Path directory) throws IOException {
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			store.call(putting("before", "1"));
			replace(directory.resolve(StoreFile.NAME));
			replace(directory.resolve("gobridge.lock"));
			assertRefusesChanges(store);
		}
		assertThat(directory.resolve(StoreFile.NAME)).isEmptyFile();
	}

	private static void replace(Path file) throws IOException {
		remove(file);
		Files.createFile(file);
	}

	/**
	 * Renames a file and then deletes it, because on Windows a deleted file may keep its
	 * name while it is open.
	 */
	private static void remove(Path file) throws IOException {
		Files.delete(Files.move(file, file.resolveSibling(file.getFileName() + ".old")));
	}

	private static void assertRefusesChanges(EmbeddedStore store) {
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> store.call(putting("after", "2")))
			.withMessageContainingAll("is gone", "Restart the application");
	}

}
