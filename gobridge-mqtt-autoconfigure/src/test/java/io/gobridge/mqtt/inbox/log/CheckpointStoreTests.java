package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.store.StoreDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class CheckpointStoreTests {

	@TempDir
	Path path;

	private StoreDirectory directory;

	@BeforeEach
	void lock() {
		this.directory = StoreDirectory.lock(this.path, "gobridge.mqtt.");
	}

	@AfterEach
	void release() {
		this.directory.release();
	}

	@Test
	void newDirectoryHasNoCheckpoint() throws IOException {
		assertThat(new CheckpointStore(this.directory).hasFiles()).isFalse();
		assertThat(read()).isNull();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3 })
	void newestIsRead(int count) throws IOException {
		for (int i = 1; i <= count; i++) {
			write("number " + i);
		}
		assertThat(read()).isEqualTo("number " + count);
	}

	@Test
	void shorterCheckpointReplacesALongerOne() throws IOException {
		write("x".repeat(500), "y".repeat(500), "short");
		assertThat(read()).isEqualTo("short");
	}

	@Test
	void tornCheckpointGivesWayToTheOlderAndIsOverwrittenNext() throws IOException {
		write("older", "torn");
		byte[] older = Files.readAllBytes(this.path.resolve("progress-1"));
		LogFixture.corrupt(this.path.resolve("progress-0"), "torn");
		assertThat(read()).isEqualTo("older");

		write("newer");
		assertThat(read()).isEqualTo("newer");
		assertThat(this.path.resolve("progress-1")).hasBinaryContent(older);
	}

	@Test
	void fileWithADamagedPreambleIsCreatedAgain() throws IOException {
		write("lost");
		LogFixture.corrupt(this.path.resolve("progress-1"), 0);
		assertThat(read()).isNull();
		assertThat(new CheckpointStore(this.directory).hasFiles()).isTrue();
		write("created");
		assertThat(read()).isEqualTo("created");
	}

	/** Writes checkpoints through a new store, as after a restart. */
	private void write(String... checkpoints) throws IOException {
		CheckpointStore store = new CheckpointStore(this.directory);
		store.read();
		for (String checkpoint : checkpoints) {
			store.write(checkpoint.getBytes(StandardCharsets.UTF_8));
		}
	}

	private String read() throws IOException {
		byte[] checkpoint = new CheckpointStore(this.directory).read();
		return (checkpoint != null) ? new String(checkpoint, StandardCharsets.UTF_8) : null;
	}

}
