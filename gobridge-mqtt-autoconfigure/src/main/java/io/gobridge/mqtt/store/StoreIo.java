package io.gobridge.mqtt.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Reading and writing completely, and making names durable.
 */
final class StoreIo {

	private static final int PIECE = 1 << 20;

	private StoreIo() {
	}

	static void write(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
		int end = bytes.limit();
		long at = position;
		while (bytes.position() < end) {
			// In pieces: the JDK copies each into a buffer that the thread keeps.
			bytes.limit(Math.min(end, bytes.position() + PIECE));
			at += channel.write(bytes, at);
		}
	}

	/**
	 * Fills a buffer and rewinds it.
	 */
	static void read(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
		int end = bytes.limit();
		long at = position;
		while (bytes.position() < end) {
			bytes.limit(Math.min(end, bytes.position() + PIECE));
			int count = channel.read(bytes, at);
			if (count < 0) {
				throw new EOFException("The file ends at " + at);
			}
			at += count;
		}
		bytes.position(0);
	}

	/**
	 * Makes the names in a directory durable, if the operating system can.
	 */
	static void forceDirectory(Path directory) {
		try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
			channel.force(true);
		}
		catch (IOException ex) {
			// Not on Windows, which does not need it.
		}
	}

	static void deleteQuietly(Path file) {
		try {
			Files.deleteIfExists(file);
		}
		catch (IOException ex) {
			// It does no harm: the next one overwrites it.
		}
	}

	/**
	 * Payloads are nobody else's business: only the owner may read the file.
	 */
	static FileAttribute<?>[] onlyForTheOwner(Path file) {
		boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
		return posix
				? new FileAttribute<?>[] {
						PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")) }
				: new FileAttribute<?>[0];
	}

	/** Renames a file atomically and durably. */
	static void replace(Path from, Path to) throws IOException {
		Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
		forceDirectory(to.resolveSibling(".").normalize());
	}

}
