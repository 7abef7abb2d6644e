package io.gobridge.mqtt.topic;

import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

/**
 * The rules common to topic names, filters and templates: they are UTF-8 encoded strings
 * (MQTT 5, section 1.5.4) of at least one character (section 4.7.3).
 */
final class TopicSyntax {

	static final char SEPARATOR = '/';

	static final char SINGLE_LEVEL = '+';

	static final char MULTI_LEVEL = '#';

	static final String SHARE = "$share";

	static final String SHARE_PREFIX = SHARE + SEPARATOR;

	private static final int MAX_BYTES = 65_535;

	private static final int MAX_PRINTED = 120;

	private TopicSyntax() {
	}

	/**
	 * Says why a text can be neither a topic name nor a topic filter.
	 * @param text the text to look at
	 * @return the reason, or {@code null} if there is none
	 */
	static @Nullable String problem(String text) {
		if (text.isEmpty()) {
			return "it is empty";
		}
		String placeholder = placeholder(text);
		if (placeholder != null) {
			return "it contains the unresolved placeholder " + printable(placeholder);
		}
		long bytes = 0;
		int length = text.length();
		for (int i = 0; i < length; i++) {
			char c = text.charAt(i);
			if (c == 0) {
				return "it contains the null character U+0000 at index " + i;
			}
			if (c < 0x80) {
				bytes++;
			}
			else if (c < 0x800) {
				bytes += 2;
			}
			else if (!Character.isSurrogate(c)) {
				bytes += 3;
			}
			else if (Character.isHighSurrogate(c) && i + 1 < length && Character.isLowSurrogate(text.charAt(i + 1))) {
				bytes += 4;
				i++;
			}
			else {
				return "it cannot be encoded in UTF-8: unpaired surrogate at index " + i;
			}
		}
		if (bytes > MAX_BYTES) {
			return "it is " + bytes + " bytes long in UTF-8, the limit is " + MAX_BYTES;
		}
		return null;
	}

	/**
	 * Quotes text for a log or exception message: control characters and unpaired
	 * surrogates are escaped, so that it stays on one line, and long text is truncated.
	 * @param text the text to show
	 * @return the text in quotes
	 */
	static String printable(String text) {
		if (text.length() <= MAX_PRINTED) {
			return "'" + LogText.escaped(text) + "'";
		}
		return printable(text.substring(0, MAX_PRINTED)) + " (the first " + MAX_PRINTED + " of " + text.length()
				+ " characters)";
	}

	/**
	 * Returns the end of the level that starts at an index.
	 * @param text a topic name or filter
	 * @param start the index of the first character of the level
	 * @return the index of the next separator, or the length of the text
	 */
	static int levelEnd(String text, int start) {
		int end = text.indexOf(SEPARATOR, start);
		return (end < 0) ? text.length() : end;
	}

	private static @Nullable String placeholder(String text) {
		int start = text.indexOf("${");
		if (start < 0) {
			start = text.indexOf("#{");
		}
		if (start < 0) {
			return null;
		}
		int end = text.indexOf('}', start);
		return (end < 0) ? text.substring(start) : text.substring(start, end + 1);
	}

}
