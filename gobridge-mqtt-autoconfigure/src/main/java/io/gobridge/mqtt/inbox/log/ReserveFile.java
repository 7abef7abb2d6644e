package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A file that occupies disk space, and is deleted to make room when the volume is full.
 * Its content is never read.
 */
final class ReserveFile {

	private static final int PIECE = 64 << 10;

	private final Path path;

	private long size;

	ReserveFile(Path directory) {
		this.path = directory.resolve("reserve");
	}

	/** Reads the size of the file, in case an earlier run has left it behind. */
	void open() {
		try {
			this.size = Files.size(this.path);
		}
		catch (IOException ex) {
			this.size = 0;
		}
	}

	long size() {
		return this.size;
	}

	/** Grows or shrinks the file. After a failure, the file is deleted if possible. */
	void resize(long bytes) throws IOException {
		try (FileChannel channel = FileChannel.open(this.path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
			channel.truncate(bytes);
			byte[] piece = new byte[PIECE];
			for (long at = channel.size(); at < bytes;) {
				// Write random bytes, since zeros would take no room on a file system
				// that compresses.
				ThreadLocalRandom.current().nextBytes(piece);
				at += channel.write(ByteBuffer.wrap(piece, 0, (int) Math.min(PIECE, bytes - at)), at);
			}
			this.size = bytes;
		}
		catch (IOException ex) {
			delete();
			throw ex;
		}
	}

	void delete() {
		try {
			Files.deleteIfExists(this.path);
			this.size = 0;
		}
		catch (IOException ex) {
			// If the disk is failing, the next checkpoint reports it.
		}
	}

}
