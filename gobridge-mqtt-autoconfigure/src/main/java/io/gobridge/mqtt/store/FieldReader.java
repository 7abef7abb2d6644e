package io.gobridge.mqtt.store;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * Decodes what {@link FieldWriter} wrote. Throws {@link UncheckedIOException} if a field
 * is truncated, or a required field is absent. Internal.
 */
public final class FieldReader {

	private final ByteBuffer buffer;

	/** Starts at the first field of a record. */
	public FieldReader(byte[] record) {
		this.buffer = ByteBuffer.wrap(record);
	}

	/** Reads one signed byte. */
	public byte readByte() {
		return require(1).get();
	}

	/** Reads one byte; anything but 0 is true. */
	public boolean readBoolean() {
		return readByte() != 0;
	}

	/** Reads four bytes. */
	public int readInt() {
		return require(Integer.BYTES).getInt();
	}

	/** Reads eight bytes. */
	public long readLong() {
		return require(Long.BYTES).getLong();
	}

	/** Reads UTF-8 text that must be present. */
	public String readText() {
		return new String(readBytes(), StandardCharsets.UTF_8);
	}

	/** Reads UTF-8 text that may be absent. */
	public @Nullable String readOptionalText() {
		byte[] bytes = readOptionalBytes();
		return (bytes != null) ? new String(bytes, StandardCharsets.UTF_8) : null;
	}

	/** Reads bytes that must be present. */
	public byte[] readBytes() {
		return read(readInt());
	}

	/** Reads bytes that may be absent. */
	public byte @Nullable [] readOptionalBytes() {
		int length = readInt();
		return (length >= 0) ? read(length) : null;
	}

	/** Reads the last field of a record, which has no length. */
	public byte[] readRest() {
		return read(this.buffer.remaining());
	}

	/** Reads a count, then each name and value. */
	public UserProperties readUserProperties() {
		List<UserProperties.Entry> entries = new ArrayList<>();
		for (int count = readInt(); count > 0; count--) {
			entries.add(new UserProperties.Entry(readText(), readText()));
		}
		return UserProperties.of(entries);
	}

	/**
	 * Whether another field follows. Later versions may have added fields to a record,
	 * which older records lack.
	 */
	public boolean hasRemaining() {
		return this.buffer.hasRemaining();
	}

	private byte[] read(int length) {
		// Check the length before allocating, since a damaged length could exhaust the
		// heap.
		require(length);
		byte[] bytes = new byte[length];
		this.buffer.get(bytes);
		return bytes;
	}

	private ByteBuffer require(int length) {
		if (length < 0 || length > this.buffer.remaining()) {
			throw new UncheckedIOException(new EOFException("A field of a stored record is missing or cut"));
		}
		return this.buffer;
	}

}
