package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps other processes out of a directory, with a lock on a separate file, because
 * compaction replaces the store's file. The operating system releases the lock when the
 * process ends, however that happens.
 */
final class StoreLock {

	private static final String NAME = "gobridge.lock";

	/**
	 * The directories that this process has locked. Checked before opening the file,
	 * because closing any channel of a file releases all locks that the process has on
	 * it.
	 */
	private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

	private final Path directory;

	private final FileChannel channel;

	private StoreLock(Path directory, FileChannel channel) {
		this.directory = directory;
		this.channel = channel;
	}

	static StoreLock acquire(Path directory, StoreFailures failures) throws IOException {
		create(directory.toAbsolutePath());
		Path real = directory.toRealPath();
		if (!HELD.add(real)) {
			throw failures.inUse("another context of this process");
		}
		try {
			return lock(real, failures);
		}
		catch (IOException | RuntimeException ex) {
			HELD.remove(real);
			throw ex;
		}
	}

	/** Each new level has to be durable, or the files below it are lost with it. */
	private static void create(Path directory) throws IOException {
		Path parent = directory.getParent();
		if (parent != null && !Files.isDirectory(directory)) {
			create(parent);
			Files.createDirectories(directory);
			try {
				StoreIo.forceDirectory(parent);
			}
			catch (IOException ex) {
				// Or the next attempt would take it for durable.
				StoreIo.deleteQuietly(directory);
				throw ex;
			}
		}
	}

	private static StoreLock lock(Path directory, StoreFailures failures) throws IOException {
		FileChannel channel = FileChannel.open(directory.resolve(NAME), StandardOpenOption.CREATE,
				StandardOpenOption.READ, StandardOpenOption.WRITE);
		try {
			if (!isLocked(channel)) {
				throw failures.inUse(owner(channel));
			}
			StoreLock lock = new StoreLock(directory, channel);
			lock.signIn();
			return lock;
		}
		catch (IOException | RuntimeException ex) {
			channel.close();
			throw ex;
		}
	}

	private static boolean isLocked(FileChannel channel) throws IOException {
		try {
			return channel.tryLock() != null;
		}
		catch (OverlappingFileLockException ex) {
			return false;
		}
	}

	/**
	 * Records who has the lock, for the error message of the next process.
	 */
	private void signIn() {
		try {
			byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
			this.channel.truncate(0);
			this.channel.write(ByteBuffer.wrap(pid), 0);
		}
		catch (IOException ex) {
			// Only for the message: a full disk must not keep the store from opening.
		}
	}

	private static String owner(FileChannel channel) {
		try {
			ByteBuffer bytes = ByteBuffer.allocate(20);
			channel.read(bytes, 0);
			return (bytes.position() > 0)
					? "process " + new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII)
					: "another process";
		}
		catch (IOException ex) {
			return "another process";
		}
	}

	void release() {
		try {
			this.channel.close();
		}
		catch (IOException ex) {
			// The operating system has released it in any case.
		}
		HELD.remove(this.directory);
	}

}
