package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** File operations that skip the test if the file system does not support them. */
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

}
