package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;

/** Puts the inbox on a disk that a test can fill or break, and collects dead letters. */
abstract class FaultyDiskFixture extends ReplayFixture {

	final List<DeadLetter> letters = new ArrayList<>();

	PowerLossDisk disk;

	@BeforeEach
	void createDisk() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(64 << 20);
		this.deadLetters = DeadLetterStores.writingWith((letter) -> {
			this.letters.add(letter);
			return CompletableFuture.completedFuture(null);
		});
	}

	@Override
	Path inbox() {
		return this.disk.directory().resolve(super.inbox().getFileName().toString());
	}

}
