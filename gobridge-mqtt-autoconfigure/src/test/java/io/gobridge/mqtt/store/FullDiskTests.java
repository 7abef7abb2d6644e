package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link FullDisk}. {@link StoreFaultTests} fills a real file system. */
class FullDiskTests {

	@TempDir
	Path directory;

	@Test
	void withoutAFullDeviceTheUsableSpaceDecidesAboutATextInAnotherLanguage() {
		FullDisk fullDisk = new FullDisk(this.directory.resolve("missing"));
		IOException failure = new IOException("Espace insuffisant sur le disque");
		PowerLossDisk disk = new PowerLossDisk(this.directory);
		assertThat(fullDisk.explains(failure, disk.directory())).isFalse();
		disk.faults().limitTo(8192);
		assertThat(fullDisk.explains(failure, disk.directory())).isTrue();
		disk.faults().failEverything();
		assertThat(fullDisk.explains(failure, disk.directory())).isFalse();
	}

	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "Windows and macOS have no /dev/full")
	void withAFullDeviceAnotherErrorOnAFullDiskIsToldApart() {
		PowerLossDisk disk = new PowerLossDisk(this.directory);
		disk.faults().limitTo(8192);
		assertThat(FullDisk.SYSTEM.explains(new IOException("Eingabe-/Ausgabefehler"), disk.directory())).isFalse();
	}

}
