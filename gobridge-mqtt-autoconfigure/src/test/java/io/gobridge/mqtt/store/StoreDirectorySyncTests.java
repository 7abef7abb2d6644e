package io.gobridge.mqtt.store;

import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that the embedded store commits to a new file only after syncing its directory.
 * Otherwise a power loss could lose the whole file.
 */
class StoreDirectorySyncTests {

	private static final String ERROR = "Input/output error";

	@TempDir
	Path root;

	private PowerLossDisk disk;

	@BeforeEach
	void createDisk() {
		this.disk = new PowerLossDisk(this.root);
	}

	@Test
	void newFileTakesNoWriteUntilItsDirectoryIsSynced() {
		this.disk.faults().failDirectorySyncs(ERROR);
		try (EmbeddedStore store = new EmbeddedStore(this.disk.directory())) {
			assertFailsUntilHealed(store);
		}
	}

	@Test
	void newDirectoryIsNotLeftBehindUnsynced() {
		this.disk.faults().failDirectorySyncs(ERROR);
		try (EmbeddedStore store = new EmbeddedStore(this.disk.directory().resolve("new"))) {
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> put(store, 1));
			assertThat(this.root.resolve("new")).doesNotExist();
			assertFailsUntilHealed(store);
		}
	}

	@Test
	void compactedFileTakesNoWriteUntilItsDirectoryIsSynced() {
		try (EmbeddedStore store = new EmbeddedStore(this.disk.directory())) {
			put(store, 3 << 20);
			this.disk.faults().failDirectorySyncs(ERROR);
			put(store, 2 << 20);
			assertFailsUntilHealed(store);
		}
	}

	private void assertFailsUntilHealed(EmbeddedStore store) {
		for (int attempt = 0; attempt < 2; attempt++) {
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> put(store, 1))
				.withMessageContaining(ERROR);
		}
		this.disk.faults().heal();
		put(store, 7);
		byte[] value = store.call((transaction) -> transaction.get("table", "key"));
		assertThat(value).hasSize(7);
	}

	private static void put(EmbeddedStore store, int size) {
		store.call((transaction) -> {
			transaction.put("table", "key", new byte[size]);
			return null;
		});
	}

}
