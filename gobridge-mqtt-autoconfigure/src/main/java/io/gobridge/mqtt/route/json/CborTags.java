package io.gobridge.mqtt.route.json;

import java.nio.ByteBuffer;

import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Limits the nesting of tags in a CBOR payload. Jackson does not treat tags as tokens, so
 * none of its limits counts them, and it takes quadratic time to collect nested tags.
 */
final class CborTags {

	private static final int BYTES = 2;

	private static final int TEXT = 3;

	private static final int TAG = 6;

	private static final int STRING_REFERENCE = 25;

	private CborTags() {
	}

	/**
	 * Checks the nesting of tags by reading the head of each data item (RFC 8949, section
	 * 3). A malformed item does not end the check.
	 * @return whether the payload has a string reference (tag 25), which repeats an
	 * earlier string
	 * @throws StreamConstraintsException if tags are nested too deeply
	 */
	static boolean check(byte[] payload, int maxDepth) {
		ByteBuffer input = ByteBuffer.wrap(payload);
		boolean references = false;
		int depth = 0;
		while (input.hasRemaining()) {
			int head = Byte.toUnsignedInt(input.get());
			int type = head >> 5;
			long argument = argument(head & 0x1F, input);
			depth = (type == TAG) ? depth + 1 : 0;
			if (depth > maxDepth) {
				throw new StreamConstraintsException("Tag nesting exceeds the maximum allowed (" + maxDepth
						+ "). Correct the publisher, or set maxNestingDepth in the StreamReadConstraints of the mapper");
			}
			references |= type == TAG && argument == STRING_REFERENCE;
			if ((type == BYTES || type == TEXT) && argument > 0 && argument <= input.remaining()) {
				input.position(input.position() + (int) argument);
			}
		}
		return references;
	}

	/**
	 * Reads the argument of an item's head, such as a length or tag number. Returns 0 for
	 * an indefinite length, whose chunks have heads of their own.
	 */
	private static long argument(int information, ByteBuffer input) {
		if (information < 24) {
			return information;
		}
		long argument = 0;
		for (int left = (information < 28) ? 1 << (information - 24) : 0; left > 0 && input.hasRemaining(); left--) {
			argument = (argument << Byte.SIZE) | Byte.toUnsignedInt(input.get());
		}
		return argument;
	}

}
