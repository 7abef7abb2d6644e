package io.gobridge.mqtt.route.json;

import java.nio.charset.StandardCharsets;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Respells the {@code nan} and {@code inf} of C's {@code printf} as {@code NaN} and
 * {@code Infinity}, which Jackson can be told to read.
 */
final class NonFiniteSpelling {

	/** Also matches strings, to skip them. One that is cut off ends with the payload. */
	private static final Pattern TOKEN = Pattern.compile("(?is)\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?"
			+ "|(?<![\\w.])([+-]?)(?:(nan(?:\\(\\w{0,8}\\))?)|inf(?:inity)?)(?!\\w|\\s*+:)");

	private NonFiniteSpelling() {
	}

	/** Changes nothing but such numbers in UTF-8. */
	static byte[] normalize(byte[] json) {
		// Latin-1 keeps every byte.
		return TOKEN.matcher(new String(json, StandardCharsets.ISO_8859_1))
			.replaceAll(NonFiniteSpelling::replacement)
			.getBytes(StandardCharsets.ISO_8859_1);
	}

	private static String replacement(MatchResult token) {
		String sign = token.group(1);
		if (sign == null) {
			return "$0";
		}
		return (token.group(2) != null) ? "NaN" : sign + "Infinity";
	}

}
