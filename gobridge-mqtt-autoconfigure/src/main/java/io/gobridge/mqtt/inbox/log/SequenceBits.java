package io.gobridge.mqtt.inbox.log;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * A set of sequence numbers that lie close together, at about one bit for each number of
 * their range. For one thread at a time.
 */
public final class SequenceBits {

	private static final int BLOCK = 1 << 16;

	/** The blocks by their first number. The numbers of a log can have wide gaps. */
	private final NavigableMap<Long, BitSet> blocks = new TreeMap<>();

	public void set(long sequence, boolean member) {
		this.blocks.computeIfAbsent(blockOf(sequence), (absent) -> new BitSet()).set((int) (sequence % BLOCK), member);
	}

	public boolean contains(long sequence) {
		BitSet block = this.blocks.get(blockOf(sequence));
		return block != null && block.get((int) (sequence % BLOCK));
	}

	private static long blockOf(long sequence) {
		return sequence - sequence % BLOCK;
	}

	/** The members within an inclusive range, in ascending order. */
	public LongStream between(long first, long last) {
		return this.blocks.tailMap(blockOf(first))
			.entrySet()
			.stream()
			.takeWhile((block) -> block.getKey() <= last)
			.flatMapToLong((block) -> block.getValue().stream().mapToLong((bit) -> block.getKey() + bit))
			.filter((sequence) -> sequence >= first && sequence <= last);
	}

	/** Encodes each block as its first number and its bits, all in the zlib format. */
	byte[] encode() throws IOException {
		FieldWriter fields = new FieldWriter(BLOCK / Byte.SIZE);
		this.blocks.forEach((first, block) -> fields.writeLong(first).writeBytes(block.toByteArray()));
		ByteArrayOutputStream encoded = new ByteArrayOutputStream();
		try (OutputStream deflating = new DeflaterOutputStream(encoded)) {
			deflating.write(fields.toByteArray());
		}
		return encoded.toByteArray();
	}

	static SequenceBits decode(byte[] encoded) throws IOException {
		SequenceBits bits = new SequenceBits();
		try (InputStream inflating = new InflaterInputStream(new ByteArrayInputStream(encoded))) {
			for (FieldReader fields = new FieldReader(inflating.readAllBytes()); fields.hasRemaining();) {
				bits.blocks.put(fields.readLong(), BitSet.valueOf(fields.readBytes()));
			}
		}
		return bits;
	}

}
