package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the format version in the inbox's files, by which a release refuses files that it
 * cannot read.
 */
class InboxFormatTests {

	@TempDir
	Path directory;

	@Test
	void everyFileThatIsWrittenToAnInboxOfFormatOneHasTheNewNumber() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/inbox-1"), this.directory);
		assertThat(versions("progress")).containsExactly(1, 1);
		SteppedInbox inbox = new SteppedInbox(this.directory, 1 << 20, "first");
		assertThat(versions("progress")).containsExactlyInAnyOrder(1, 2);
		inbox.append(9, 10, "first");
		inbox.run();
		inbox.close();
		assertThat(versions("progress")).containsExactly(2, 2);
		assertThat(versions(".inbox")).containsExactly(1, 2);
	}

	@Test
	void laterFormatIsRefused() throws IOException {
		FrameFile.create(this.directory.resolve("progress-0"), new FrameFile.Format(0x474F425245414453L, 3)).close();
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> new SteppedInbox(this.directory, 1 << 20))
			.extracting(StoreException::getKind)
			.isEqualTo(StoreException.Kind.UNKNOWN_FORMAT);
	}

	private List<Integer> versions(String part) throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.filter((file) -> file.getFileName().toString().contains(part))
				.sorted()
				.map(InboxFormatTests::version)
				.toList();
		}
	}

	private static int version(Path file) {
		try {
			return ByteBuffer.wrap(Files.readAllBytes(file)).getInt(8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
