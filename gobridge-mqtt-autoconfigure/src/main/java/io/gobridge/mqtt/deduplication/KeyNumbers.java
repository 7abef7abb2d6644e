package io.gobridge.mqtt.deduplication;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first and the last number in the text of a de-duplication key. One of them is
 * usually a counter or timestamp, and sorting by it keeps consecutive keys on few index
 * pages. A date with a time, a version 7 UUID and a ULID each count as one number. Minus
 * signs are ignored: that reverses the order of negative numbers, but consecutive keys
 * still share index pages.
 * <p>
 * This is part of the {@link SortedKeyFormat stored format}.
 *
 * @param count how many numbers the text has
 * @param first the first number, unsigned
 * @param last the last number, unsigned; the same as the first if there is only one
 */
record KeyNumbers(int count, long first, long last) {

	private static final KeyNumbers NONE = new KeyNumbers(0, 0, 0);

	private static final String BASE_32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

	private static final Pattern NUMBER = Pattern.compile(
			"""
					(?=\\p{XDigit})(?:(?<time>\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d)(?::(?<seconds>\\d\\d)(?:[.,](?<fraction>\\d++))?)?\
					(?:[+-]\\d\\d:?\\d\\d)?\
					|(?<uuid>\\p{XDigit}{8}-\\p{XDigit}{4})-7\\p{XDigit}{3}-\\p{XDigit}{4}-\\p{XDigit}{12}\
					|(?<!\\p{Alnum})(?!\\d{26})(?<ulid>0[0-9A-HJKMNP-TV-Z]{9})[0-9A-HJKMNP-TV-Z]{16}(?!\\p{Alnum})\
					|(?<decimal>\\d\\.\\d{1,20}E\\+?\\d\\d?|\\d{10}\\.\\d{1,20})(?!\\d)\
					|(?<digits>\\d++))""");

	/** Every decimal number with up to this many digits fits an unsigned long. */
	private static final int MAX_DIGITS = 19;

	private static final int HEAD_DIGITS = 12;

	private static final int TAIL_DIGITS = 9;

	static KeyNumbers in(String text) {
		int digits = 0;
		while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
			digits++;
		}
		if (digits > 0 && digits == text.length() - 1 && text.endsWith("/")) {
			// Fast path without the regular expression, for a plain counter such as
			// "42/".
			return NONE.andDigits(text.substring(0, digits));
		}
		KeyNumbers numbers = NONE;
		Matcher match = NUMBER.matcher(text);
		while (match.find()) {
			numbers = numbers.and(match);
		}
		return numbers;
	}

	private KeyNumbers and(Matcher match) {
		String digits = match.group("digits");
		if (digits != null) {
			return andDigits(digits);
		}
		if (match.group("time") != null) {
			return and(millis(match));
		}
		if (match.group("uuid") != null) {
			return and(Long.parseLong(match.group("uuid").replace("-", ""), 16));
		}
		if (match.group("ulid") != null) {
			return and(match.group("ulid")
				.chars()
				.mapToLong(BASE_32::indexOf)
				.reduce(0, (sum, digit) -> sum * 32 + digit));
		}
		// The remaining case is epoch seconds with a fraction, possibly in the exponent
		// notation of a double. Convert them to milliseconds.
		return and(new BigDecimal(match.group("decimal")).movePointRight(3).longValue());
	}

	/**
	 * Adds a decimal number. A number that is too long for a long counts as two: its
	 * first digits and its last digits.
	 */
	private KeyNumbers andDigits(String digits) {
		int end = digits.length();
		int start = 0;
		while (start < end - 1 && digits.charAt(start) == '0') {
			start++;
		}
		if (end - start <= MAX_DIGITS) {
			return and(Long.parseUnsignedLong(digits, start, end, 10));
		}
		return and(Long.parseLong(digits, start, start + HEAD_DIGITS, 10))
			.and(Long.parseLong(digits, end - TAIL_DIGITS, end, 10));
	}

	private KeyNumbers and(long number) {
		return new KeyNumbers(this.count + 1, (this.count == 0) ? number : this.first, number);
	}

	/**
	 * Converts a date and time to approximate milliseconds. The result is only used for
	 * sorting, so the calculation gives every month 31 days and accepts invalid dates.
	 */
	private static long millis(Matcher match) {
		String time = match.group("time");
		long days = (Long.parseLong(time, 0, 4, 10) * 12 + Long.parseLong(time, 5, 7, 10)) * 31
				+ Long.parseLong(time, 8, 10, 10);
		long minutes = (days * 24 + Long.parseLong(time, 11, 13, 10)) * 60 + Long.parseLong(time, 14, 16, 10);
		return minutes * 60_000 + leading(match, "seconds", 2) * 1000 + leading(match, "fraction", 3);
	}

	private static long leading(Matcher match, String group, int digits) {
		String text = match.group(group);
		return (text != null) ? Long.parseLong(text + "00", 0, digits, 10) : 0;
	}

}
