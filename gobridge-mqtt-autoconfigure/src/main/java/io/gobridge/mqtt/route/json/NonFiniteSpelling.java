package io.gobridge.mqtt.route.json;

import java.nio.charset.StandardCharsets;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Respells the {@code nan} and {@code inf} of C's {@code printf} as {@code NaN} and
 * {@code Infinity}, which Jackson can be told to read.
 */
final class NonFiniteSpelling {

	/**
	 * Matches a spelling of NaN or infinity. Also matches quoted strings, so that their
	 * content is skipped; an unterminated string extends to the end of the payload.
	 */
	private static final Pattern TOKEN = Pattern.compile("(?is)\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?"
			+ "|(?<![\\w.])([+-]?)(?:(nan(?:\\(\\w{0,8}\\))?)|inf(?:inity)?)(?!\\w|\\s*+:)");

	private NonFiniteSpelling() {
	}

	/** Respells NaN and infinity in UTF-8 JSON, and leaves all other bytes unchanged. */
	static byte[] normalize(byte[] json) {
		// Decode as Latin-1, so that every byte survives the round trip through a String.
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
