package io.gobridge.mqtt.replica.volume;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A file of an {@link InboxVolume}, with the appended bytes that are not in the database
 * yet. Guarded by the volume's lock.
 */
final class StoredFile {

	/**
	 * The {@code FILE_ID} of the file's rows. Replacing the content assigns a new number,
	 * since rows never change.
	 */
	long number;

	/** The size including the unstored bytes. */
	long size;

	/**
	 * Whether the {@link FileListing} in the database may still have this file's earlier
	 * number.
	 */
	boolean renumbered;

	/**
	 * The whole content of a small file, such as a checkpoint, if its last write was an
	 * overwrite that did not shrink it. Otherwise {@code null}. With this copy, the next
	 * overwrite need not read the file from the database.
	 */
	byte @Nullable [] content;

	private final List<byte[]> unstored = new ArrayList<>();

	private int unstoredBytes;

	StoredFile(long number) {
		this.number = number;
	}

	void append(byte[] bytes) {
		this.content = null;
		this.unstored.add(bytes);
		this.unstoredBytes += bytes.length;
		this.size += bytes.length;
	}

	void replace(long number, byte[] content) {
		this.number = number;
		this.renumbered = true;
		this.unstored.clear();
		this.unstoredBytes = 0;
		this.size = 0;
		append(content);
	}

	boolean isUnstored() {
		return this.unstoredBytes > 0;
	}

	/**
	 * Moves the unstored bytes, if there are any, to the list. The caller must store
	 * them.
	 */
	void drainTo(List<Tail> tails) {
		if (isUnstored()) {
			ByteBuffer bytes = ByteBuffer.allocate(this.unstoredBytes);
			this.unstored.forEach(bytes::put);
			tails.add(new Tail(this.number, this.size - this.unstoredBytes, bytes.array()));
			this.unstored.clear();
			this.unstoredBytes = 0;
		}
	}

	/** Bytes to be stored at the end of a file. */
	record Tail(long file, long at, byte[] bytes) {

	}

}
