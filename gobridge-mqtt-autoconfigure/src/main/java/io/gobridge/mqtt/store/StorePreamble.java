package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.SecureRandom;
import java.util.zip.CRC32C;

/**
 * The first 64 bytes of the file. The identity of the file comes first and is never
 * rewritten; after it comes the length of the file when it was last closed, to detect a
 * file that was truncated or changed since.
 */
final class StorePreamble {

	static final int LENGTH = 64;

	static final FrameFile.Format STORE = new FrameFile.Format(0x474F425249444745L, 1);

	private static final int IDENTITY = 20;

	private static final int CLOSED_AT = 24;

	private static final int CLOSED_LENGTH = 8;

	private StorePreamble() {
	}

	/**
	 * Starts a new file.
	 * @return its salt
	 */
	static long create(FileChannel channel, FrameFile.Format format) throws IOException {
		long salt = new SecureRandom().nextLong();
		ByteBuffer bytes = ByteBuffer.allocate(LENGTH);
		bytes.putLong(format.magic()).putInt(format.version()).putLong(salt);
		bytes.putInt(checksum(bytes, 0, IDENTITY)).position(0);
		StoreIo.write(channel, bytes, 0);
		return salt;
	}

	/**
	 * Reads the identity of the file.
	 * @throws StoreException if it is not a store of this format or an earlier one
	 */
	static Identity read(FileChannel channel, FrameFile.Format expected, String name, StoreFailures failures)
			throws IOException {
		ByteBuffer bytes = ByteBuffer.allocate(LENGTH);
		if (channel.size() >= LENGTH) {
			StoreIo.read(channel, bytes, 0);
		}
		if (bytes.getLong(0) != expected.magic() || bytes.getInt(IDENTITY) != checksum(bytes, 0, IDENTITY)) {
			throw failures.corrupt(name + " does not begin like a store");
		}
		int format = bytes.getInt(8);
		if (format < 1 || format > expected.version()) {
			throw failures.unknownFormat(format);
		}
		boolean closed = bytes.getInt(CLOSED_AT + CLOSED_LENGTH) == checksum(bytes, CLOSED_AT, CLOSED_LENGTH);
		return new Identity(format, bytes.getLong(12), closed ? bytes.getLong(CLOSED_AT) : -1);
	}

	/**
	 * Marks the file as complete.
	 */
	static void markClosed(FileChannel channel, long length) throws IOException {
		ByteBuffer bytes = ByteBuffer.allocate(LENGTH);
		bytes.putLong(CLOSED_AT, length);
		bytes.putInt(CLOSED_AT + CLOSED_LENGTH, checksum(bytes, CLOSED_AT, CLOSED_LENGTH));
		StoreIo.write(channel, bytes.position(CLOSED_AT).limit(CLOSED_AT + CLOSED_LENGTH + 4), CLOSED_AT);
	}

	/**
	 * Removes that mark, before anything is appended.
	 */
	static void markOpen(FileChannel channel) throws IOException {
		StoreIo.write(channel, ByteBuffer.allocate(CLOSED_LENGTH + 4), CLOSED_AT);
	}

	private static int checksum(ByteBuffer bytes, int from, int length) {
		CRC32C crc = new CRC32C();
		// The checksum of zeros is not zero, so an empty slot is not valid.
		crc.update(bytes.array(), from, length);
		return (int) crc.getValue();
	}

	/**
	 * The identity of a file.
	 *
	 * @param version the number of its format
	 * @param salt the salt of the checksums in this file
	 * @param closedLength its length when it was closed, or -1 if it was not closed
	 */
	record Identity(int version, long salt, long closedLength) {
	}

}
