package io.gobridge.mqtt.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields of a stored record for {@link FieldReader}. Numbers are big-endian.
 * Byte arrays and UTF-8 text are preceded by their length, which is -1 for {@code null}.
 * Internal.
 */
public final class FieldWriter {

	private ByteBuffer buffer;

	/** Creates a writer. If the expected size is exact, the result is never copied. */
	public FieldWriter(int expectedSize) {
		this.buffer = ByteBuffer.allocate(expectedSize);
	}

	/** Writes the lowest eight bits. */
	public FieldWriter writeByte(int value) {
		room(1).put((byte) value);
		return this;
	}

	/** Writes one byte, 0 or 1. */
	public FieldWriter writeBoolean(boolean value) {
		return writeByte(value ? 1 : 0);
	}

	/** Writes four bytes. */
	public FieldWriter writeInt(int value) {
		room(Integer.BYTES).putInt(value);
		return this;
	}

	/** Writes eight bytes. */
	public FieldWriter writeLong(long value) {
		room(Long.BYTES).putLong(value);
		return this;
	}

	/** Writes the length and the text in UTF-8. */
	public FieldWriter writeText(@Nullable String text) {
		return writeBytes((text != null) ? text.getBytes(StandardCharsets.UTF_8) : null);
	}

	/** Writes the length and the bytes. */
	public FieldWriter writeBytes(byte @Nullable [] bytes) {
		return (bytes != null) ? writeInt(bytes.length).writeRest(bytes) : writeInt(-1);
	}

	/** Writes the last field of a record, which needs no length. */
	public FieldWriter writeRest(byte[] bytes) {
		room(bytes.length).put(bytes);
		return this;
	}

	/** Writes the count, then each name and value. */
	public FieldWriter writeUserProperties(UserProperties properties) {
		writeInt(properties.size());
		for (UserProperties.Entry entry : properties) {
			writeText(entry.name()).writeText(entry.value());
		}
		return this;
	}

	/** Returns the record; the writer must not be used afterwards. */
	public byte[] toByteArray() {
		byte[] bytes = this.buffer.array();
		return this.buffer.hasRemaining() ? Arrays.copyOf(bytes, this.buffer.position()) : bytes;
	}

	private ByteBuffer room(int length) {
		if (this.buffer.remaining() < length) {
			int capacity = Math.max(2 * this.buffer.capacity(), this.buffer.position() + length);
			this.buffer = ByteBuffer.allocate(capacity).put(this.buffer.flip());
		}
		return this.buffer;
	}

}
