package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * Puts log lines together.
 */
public final class LogText {

	private static final int MANY = 20;

	private LogText() {
	}

	/**
	 * Joins what is known into sentences.
	 * @param parts sentences with or without a capital and a full stop, addresses, and
	 * {@code null} for what is not known
	 */
	public static String sentences(@Nullable Object... parts) {
		StringBuilder text = new StringBuilder();
		for (Object part : parts) {
			if (part != null) {
				String sentence = escaped(part.toString());
				boolean first = text.isEmpty();
				text.append(first ? "" : (text.charAt(text.length() - 1) == '.') ? " " : ". ")
					.append((first || part instanceof Enum) ? sentence.charAt(0)
							: Character.toUpperCase(sentence.charAt(0)))
					.append(sentence, 1, sentence.length());
			}
		}
		return text.toString();
	}

	/**
	 * Escapes control characters, line separators and unpaired surrogates, so that text
	 * from a broker or publisher stays on one line.
	 * @return the same instance if there are none
	 */
	public static String escaped(String text) {
		StringBuilder escaped = null;
		for (int i = 0; i < text.length();) {
			int c = text.codePointAt(i);
			if (Character.isISOControl(c) || c == 0x2028 || c == 0x2029
					|| (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
				escaped = (escaped != null) ? escaped : new StringBuilder().append(text, 0, i);
				escaped.append(String.format(Locale.ROOT, "\\u%04X", c));
			}
			else if (escaped != null) {
				escaped.appendCodePoint(c);
			}
			i += Character.charCount(c);
		}
		return (escaped != null) ? escaped.toString() : text;
	}

	/** A delay as people say it. */
	public static String duration(Duration duration) {
		return (duration.toMillis() < 1000) ? duration.toMillis() + " ms" : duration.plusMillis(500).toSeconds() + " s";
	}

	/** A list that may have thousands of entries. */
	public static String some(List<?> all) {
		return (all.size() <= MANY) ? all.toString() : all.subList(0, MANY) + " and " + (all.size() - MANY) + " more";
	}

}
