package io.gobridge.mqtt.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.springframework.util.FileSystemUtils;

/**
 * The directory of an inbox, which outlives its processes. It is in memory where the
 * system offers that, since the runs sync all the time.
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

	/** The next process gets the files as they are now, whatever this one still does. */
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
