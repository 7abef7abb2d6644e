package io.gobridge.mqtt.inbox;

import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class of inbox tests that run on a disk, and that {@link InboxOnDatabaseTests}
 * runs again on databases.
 */
abstract class OnMedium {

	@TempDir
	Path root;

	Medium medium;

	@BeforeEach
	void openMedium() {
		this.medium = newMedium();
	}

	@AfterEach
	void closeMedium() {
		this.medium.close();
	}

	Medium newMedium() {
		return new Medium.Disk(this.root);
	}

}
