package io.gobridge.mqtt.route.json;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares a member's name with that of a property or field. */
final class Spelling {

	/**
	 * Two digits that are another number without their separator, as in ch1_2 and ch12.
	 * Sensors write PM2.5 and PM0.3 in both ways, and the 8h of o3_8h is a word.
	 */
	private static final Pattern SPLIT_NUMBER = Pattern
		.compile("(?<!\\d[_-]?)(?!2[_-]5)([1-9])[_-](\\d)(?![_-]?\\d|[a-z])");

	private Spelling() {
	}

	/** Drops the letter case and all separators. Similar names have the same letters. */
	static String letters(String name) {
		return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
	}

	/**
	 * Whether a member may stand for another spelling of its letters. In short names the
	 * case has a meaning, as in T and t. A leading "_" marks metadata, and a leading "-"
	 * the opposite.
	 */
	static boolean mayVary(String member, String letters) {
		return letters.length() > 2 && !member.startsWith("_") && !member.startsWith("-");
	}

	/**
	 * Whether a member has the words of a name with the same letters. A name may have a
	 * further "_" at an end, as long_ has to avoid the keyword.
	 */
	static boolean haveSameWords(String member, String name) {
		return member.endsWith("-") == name.endsWith("-") && !name.startsWith("-")
				&& (!member.endsWith("_") || name.endsWith("_")) && splitNumber(member).equals(splitNumber(name));
	}

	/** Whether a member may split a name's number. The 1_0 of pm1_0 only means 1.0. */
	static boolean maySplitNumber(String member, String name) {
		String digits = splitNumber(member);
		return !digits.isEmpty() && !digits.endsWith("0") && splitNumber(name).isEmpty();
	}

	/** Returns the digits of a split number, or an empty string. */
	private static String splitNumber(String name) {
		// The loop spares most names the regex.
		for (int i = 1; i < name.length(); i++) {
			if ((name.charAt(i) == '_' || name.charAt(i) == '-') && Character.isDigit(name.charAt(i - 1))) {
				Matcher split = SPLIT_NUMBER.matcher(name);
				return split.find() ? split.group(1) + split.group(2) : "";
			}
		}
		return "";
	}

}
