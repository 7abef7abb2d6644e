package io.gobridge.mqtt.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Reading and writing completely, and making names durable.
 */
final class StoreIo {

	/** The most bytes of one read or write. */
	static final int PIECE = 1 << 20;

	private static final List<String> UNSUPPORTED_SYNC = List.of("Invalid argument", "not supported", "not implemented",
			"Bad file descriptor", "Is a directory");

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
	 * Makes the names in a directory durable, unless the platform cannot sync one.
	 */
	static void forceDirectory(Path directory) throws IOException {
		try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
			channel.force(true);
		}
		catch (AccessDeniedException ex) {
			// Windows opens no directory, and does not need it.
		}
		catch (IOException ex) {
			if (!isUnsupportedSync(ex)) {
				throw ex;
			}
		}
	}

	/** Some network file systems answer so. Java tells only the text of the error. */
	private static boolean isUnsupportedSync(IOException failure) {
		String text = String.valueOf(failure.getMessage());
		return UNSUPPORTED_SYNC.stream().anyMatch(text::endsWith) || text.equals(localTextOfUnsupportedSync());
	}

	/** The text follows the locale, so it is taken from a file that cannot be synced. */
	private static @Nullable String localTextOfUnsupportedSync() {
		try (FileChannel channel = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
			channel.force(true);
			return null;
		}
		catch (IOException ex) {
			return ex.getMessage();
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

	/** Renames a file atomically. */
	static void rename(Path from, Path to) throws IOException {
		Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
	}

}
