package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Truncates text to a number of bytes in UTF-8, without splitting a character, and marks
 * the cut with an ellipsis.
 */
final class StoredText {

	private static final String CUT = "\u2026";

	private static final int CUT_BYTES = 3;

	private StoredText() {
	}

	static String beginning(String text, int maxBytes) {
		// Encode one character more than can fit, to find out whether the text has to be
		// truncated.
		byte[] bytes = bytes(text, maxBytes + 1);
		if (bytes.length <= maxBytes) {
			return new String(bytes, StandardCharsets.UTF_8);
		}
		int end = maxBytes - CUT_BYTES;
		while (continues(bytes[end])) {
			end--;
		}
		return new String(bytes, 0, end, StandardCharsets.UTF_8) + CUT;
	}

	static String end(String text, int maxBytes) {
		byte[] bytes = bytes(text.substring(Math.max(0, text.length() - maxBytes - 1)), maxBytes + 1);
		if (bytes.length <= maxBytes) {
			return new String(bytes, StandardCharsets.UTF_8);
		}
		int start = bytes.length - maxBytes + CUT_BYTES;
		while (continues(bytes[start])) {
			start++;
		}
		return CUT + new String(bytes, start, bytes.length - start, StandardCharsets.UTF_8);
	}

	private static byte[] bytes(String text, int maxCharacters) {
		return Objects.requireNonNull(DeadLetterMetadata.storable(text, maxCharacters))
			.getBytes(StandardCharsets.UTF_8);
	}

	private static boolean continues(byte unit) {
		return (unit & 0xC0) == 0x80;
	}

}
