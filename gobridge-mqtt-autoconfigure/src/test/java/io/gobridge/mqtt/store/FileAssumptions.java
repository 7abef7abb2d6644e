package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Skips a test that needs what the file system cannot do. Each method tries that out, so
 * a quirk of Wine skips nothing on Windows.
 */
public final class FileAssumptions {

	private FileAssumptions() {
	}

	/** Creates a symbolic link, or skips the test. */
	public static Path symbolicLink(Path link, Path target) throws IOException {
		try {
			Files.createSymbolicLink(link, target);
		}
		catch (FileSystemException ex) {
			assumeFalse(OS.WINDOWS.isCurrentOs(), "A rule of Windows: a symbolic link needs a privilege");
			throw ex;
		}
		assumeTrue(Files.isSymbolicLink(link), "A quirk of Wine: it reports success, but creates no symbolic link");
		return link;
	}

	public static void assumeOpenFilesCanBeDeleted() {
		try {
			Path file = Files.createTempFile("open", null);
			FileChannel channel = FileChannel.open(file);
			try (channel) {
				Files.delete(file);
				assumeTrue(Files.notExists(file),
						"A quirk of Wine, and of Windows before version 1903: a deleted file stays while it is open");
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
