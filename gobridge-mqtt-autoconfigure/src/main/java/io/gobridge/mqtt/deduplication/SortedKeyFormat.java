package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.route.key.MessageKeys;

/**
 * The layout of a sorted de-duplication key: the key's digest, with its first bytes
 * replaced by fields to sort by. This is form 3 of a stored format. If the layout were
 * changed, no existing sorted key would be found.
 *
 * <pre>
 * 3 bytes         the number of the form
 * 2 bytes         of the digest of the application's name
 * 4 bytes         the hash code of route id and topic
 * up to 88 bits   the first and the last number in the value
 * 96 bits or more what is left of the digest
 * </pre>
 *
 * The digest alone makes a key unique. The other fields only keep consecutive keys on the
 * same index pages. That works for counters, epoch and ISO times, version 7 UUIDs and
 * ULIDs, also with text around them, but not for hashes or hexadecimal counters.
 */
final class SortedKeyFormat {

	private static final int FORM = 3;

	private static final int KEY_BYTES = 32;

	private static final int FORM_BYTES = 3;

	private static final int PREFIX_BYTES = FORM_BYTES + 2;

	private static final int NUMBERS_START = (PREFIX_BYTES + Integer.BYTES) * Byte.SIZE;

	private static final int DIGEST_START = 20;

	/**
	 * Each number is preceded by its length in bits, so that short numbers sort before
	 * long numbers. The length field has this many bits.
	 */
	private static final int LENGTH_BITS = 7;

	/**
	 * The maximum number of bits for the first number, if a key has two. That is enough
	 * for epoch milliseconds, and leaves 32 bits for the last number.
	 */
	private static final int FIRST_OF_TWO_BITS = 42;

	/**
	 * The range of keys that sort after the sorted keys of all applications. It contains
	 * only plain digests.
	 */
	static final KeyRange DIGESTS = new KeyRange(padded(new byte[] { 0, 0, FORM + 1 }, 0), padded(new byte[0], -1));

	private final byte[] prefix;

	SortedKeyFormat(String application) {
		byte[] name = MessageKeys.Key.digest(application.getBytes(StandardCharsets.UTF_8));
		this.prefix = new byte[] { 0, 0, FORM, name[0], name[1] };
	}

	/** Returns the range that holds this application's sorted keys. */
	KeyRange range() {
		return new KeyRange(padded(this.prefix, 0), padded(this.prefix, -1));
	}

	/**
	 * Makes a sorted key.
	 * @param digest the key as it would be stored without sorting
	 * @param series the hash code of route id and topic
	 * @param numbers the numbers in the text of the key's value
	 */
	byte[] key(byte[] digest, int series, KeyNumbers numbers) {
		byte[] key = digest.clone();
		ByteBuffer.wrap(key).put(this.prefix).putInt(series);
		int position = NUMBERS_START;
		if (numbers.count() > 1) {
			position = write(key, position, numbers.first(), FIRST_OF_TWO_BITS);
		}
		if (numbers.count() > 0) {
			write(key, position, numbers.last(), Long.SIZE);
		}
		return key;
	}

	/**
	 * Returns a key that sorts next to the given sorted key: it has the same sort fields,
	 * followed by the rest of the given digest.
	 */
	static byte[] beside(byte[] key, byte[] digest) {
		byte[] neighbor = digest.clone();
		System.arraycopy(key, 0, neighbor, 0, DIGEST_START);
		return neighbor;
	}

	/** Writes the leading bits of an unsigned number, and returns the next position. */
	private static int write(byte[] key, int position, long number, int maxBits) {
		int length = Long.SIZE - Long.numberOfLeadingZeros(number);
		int start = writeBits(key, position, length, LENGTH_BITS);
		int bits = Math.min(length, Math.min(maxBits, DIGEST_START * Byte.SIZE - start));
		return writeBits(key, start, number >>> (length - bits), bits);
	}

	private static int writeBits(byte[] key, int position, long value, int bits) {
		for (int i = 0; i < bits; i++) {
			int index = (position + i) / Byte.SIZE;
			int shift = Byte.SIZE - 1 - (position + i) % Byte.SIZE;
			int bit = (int) (value >>> (bits - 1 - i)) & 1;
			key[index] = (byte) ((key[index] & ~(1 << shift)) | (bit << shift));
		}
		return position + bits;
	}

	private static byte[] padded(byte[] start, int filler) {
		byte[] key = Arrays.copyOf(start, KEY_BYTES);
		Arrays.fill(key, start.length, KEY_BYTES, (byte) filler);
		return key;
	}

	/** A range of stored keys, including both bounds. */
	record KeyRange(byte[] first, byte[] last) {

		boolean contains(byte[] key) {
			return Arrays.compareUnsigned(this.first, key) <= 0 && Arrays.compareUnsigned(key, this.last) <= 0;
		}

	}

}
