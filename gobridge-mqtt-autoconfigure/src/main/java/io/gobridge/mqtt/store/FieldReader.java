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
 * is cut, or a required one is absent.
 */
public final class FieldReader {

	private final ByteBuffer buffer;

	public FieldReader(byte[] record) {
		this.buffer = ByteBuffer.wrap(record);
	}

	public byte readByte() {
		return require(1).get();
	}

	public boolean readBoolean() {
		return readByte() != 0;
	}

	public int readInt() {
		return require(Integer.BYTES).getInt();
	}

	public long readLong() {
		return require(Long.BYTES).getLong();
	}

	public String readText() {
		return new String(readBytes(), StandardCharsets.UTF_8);
	}

	public @Nullable String readOptionalText() {
		byte[] bytes = readOptionalBytes();
		return (bytes != null) ? new String(bytes, StandardCharsets.UTF_8) : null;
	}

	public byte[] readBytes() {
		return read(readInt());
	}

	public byte @Nullable [] readOptionalBytes() {
		int length = readInt();
		return (length >= 0) ? read(length) : null;
	}

	public byte[] readRest() {
		return read(this.buffer.remaining());
	}

	public UserProperties readUserProperties() {
		List<UserProperties.Entry> entries = new ArrayList<>();
		for (int count = readInt(); count > 0; count--) {
			entries.add(new UserProperties.Entry(readText(), readText()));
		}
		return UserProperties.of(entries);
	}

	private byte[] read(int length) {
		// Checked first, since a damaged length could exhaust the heap.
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
