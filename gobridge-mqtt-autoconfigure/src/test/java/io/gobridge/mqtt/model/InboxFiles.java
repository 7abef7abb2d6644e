package io.gobridge.mqtt.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.springframework.util.FileSystemUtils;

/**
 * The temporary directory of an inbox, which outlives the simulated processes. It is in
 * {@code /dev/shm} if possible, since the tests sync files constantly.
 */
final class InboxFiles implements AutoCloseable {

	private static final Path MEMORY = Path.of("/dev/shm");

	private final Path root;

	private int generation;

	InboxFiles() {
		try {
			this.root = Files.isWritable(MEMORY) ? Files.createTempDirectory(MEMORY, "inbox")
					: Files.createTempDirectory("inbox");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	Path directory() {
		return this.root.resolve(Integer.toString(this.generation));
	}

	/**
	 * Copies the files for the next process, so that later writes of a killed process
	 * have no effect.
	 */
	void freeze() {
		Path used = directory();
		this.generation++;
		try {
			FileSystemUtils.copyRecursively(used, directory());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close() {
		FileSystemUtils.deleteRecursively(this.root.toFile());
	}

}
