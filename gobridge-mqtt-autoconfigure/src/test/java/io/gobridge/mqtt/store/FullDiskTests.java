package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a full disk is recognized. {@link StoreFaultTests} fills a real file system.
 */
class FullDiskTests {

	@TempDir
	Path directory;

	@Test
	void theUsableSpaceDecidesAboutATextInAnotherLanguage() {
		IOException failure = new IOException("Espace insuffisant sur le disque");
		PowerLossDisk disk = new PowerLossDisk(this.directory);
		StoreFailures failures = new StoreFailures(disk.directory(), "gobridge.mqtt.");
		assertThat(failures.io("written", failure).getKind()).isEqualTo(StoreException.Kind.IO);
		disk.faults().limitTo(8192);
		assertThat(failures.io("written", failure).getKind()).isEqualTo(StoreException.Kind.FULL);
		disk.faults().failEverything();
		assertThat(failures.io("written", failure).getKind()).isEqualTo(StoreException.Kind.IO);
	}

}
