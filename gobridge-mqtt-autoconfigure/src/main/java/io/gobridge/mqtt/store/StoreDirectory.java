package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A directory of {@link FrameFile}s that this process has locked. Internal.
 */
public final class StoreDirectory {

	private final StoreFailures failures;

	private final StoreLock lock;

	private StoreDirectory(StoreFailures failures, StoreLock lock) {
		this.failures = failures;
		this.lock = lock;
	}

	/**
	 * Locks a directory, creating it if necessary.
	 * @param directory the directory
	 * @param keys the prefix of the session's property keys, for messages
	 * @return the directory, to be released after use
	 * @throws StoreException if it is in use or not accessible
	 */
	public static StoreDirectory lock(Path directory, String keys) {
		StoreFailures failures = new StoreFailures(directory, keys);
		try {
			return new StoreDirectory(failures, StoreLock.acquire(directory, failures));
		}
		catch (IOException ex) {
			throw failures.io("opened", ex);
		}
	}

	/** Where it is. */
	public Path path() {
		return this.failures.directory();
	}

	/**
	 * Reads the salt of a file from its preamble.
	 * @param file a file of this directory
	 * @param format what it should be
	 * @return the salt, or {@code null} if the preamble is damaged
	 * @throws IOException if it cannot be read
	 * @throws StoreException if a later version wrote it
	 */
	public @Nullable Long salt(Path file, FrameFile.Format format) throws IOException {
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
			return StorePreamble.read(channel, format, String.valueOf(file.getFileName()), this.failures).salt();
		}
		catch (StoreException ex) {
			if (ex.getKind() != StoreException.Kind.CORRUPT) {
				throw ex;
			}
			return null;
		}
	}

	/** Renames a file atomically and durably. */
	public void replace(Path from, Path to) throws IOException {
		StoreIo.replace(from, to);
	}

	/** Says what a failure means and how to fix it; the action is a past participle. */
	public StoreException explain(String action, IOException failure) {
		return this.failures.io(action, failure);
	}

	/** Lets other processes use it. */
	public void release() {
		this.lock.release();
	}

}
