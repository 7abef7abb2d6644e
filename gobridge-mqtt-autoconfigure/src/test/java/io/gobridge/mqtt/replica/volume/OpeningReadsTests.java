package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that a new leader opens an inbox with few statements, even if the inbox has many
 * files or a large file.
 */
@Tag("slow")
class OpeningReadsTests {

	private static final int FILES = 260;

	private static final int EMPTY_FILES = 10;

	private static final int STEP = 64 << 10;

	@ParameterizedTest
	@EnumSource
	void manyFilesAndTwoScansOfALargeOneTakeFewStatements(DatabaseKind kind) throws IOException {
		StoredInbox inbox = new StoredInbox(kind);
		StoredInbox.Tenure first = inbox.takeOver();
		byte[] large = new byte[32 * STEP];
		new Random(0).nextBytes(large);
		Files.write(first.directory().resolve("large"), large);
		for (int file = 0; file < FILES; file++) {
			Files.writeString(first.directory().resolve("file-" + file), "content " + file);
		}
		for (int file = 0; file < EMPTY_FILES; file++) {
			Files.createFile(first.directory().resolve("empty-" + file));
		}
		first.writeBack();

		AtomicInteger halves = new AtomicInteger();
		inbox.statements.atEachStatement(halves::incrementAndGet);
		Path directory = inbox.takeOver().directory();
		for (int file = 0; file < FILES; file++) {
			assertThat(Files.readString(directory.resolve("file-" + file))).isEqualTo("content " + file);
		}
		for (int file = 0; file < EMPTY_FILES; file++) {
			assertThat(Files.readAllBytes(directory.resolve("empty-" + file))).isEmpty();
		}
		for (int scan = 0; scan < 2; scan++) {
			try (InputStream bytes = Files.newInputStream(directory.resolve("large"))) {
				for (int at = 0; at < large.length; at += STEP) {
					assertThat(bytes.readNBytes(STEP)).isEqualTo(Arrays.copyOfRange(large, at, at + STEP));
				}
			}
		}
		assertThat(halves.get() / 2).isLessThanOrEqualTo(5);
		inbox.delete();
	}

}
