package io.gobridge.mqtt.route.json;

import java.util.Locale;
import java.util.regex.Pattern;

/** Compares a member's name with that of a property or field. */
final class Spelling {

	/** A separator is between words unless it is at an end, or inside a number. */
	private static final Pattern BETWEEN_WORDS = Pattern.compile("(?<=[^\\d_])_++(?!$)|(?<=\\d)_++(?=\\D)");

	/** The 1_2 of ch1_2 may mean 12, whereas the 1_0 of pm1_0 means 1.0. */
	private static final Pattern SPLIT_NUMBER = Pattern.compile("\\d[_-]++[1-9]");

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

	/** Whether two names with the same letters also have the same words. */
	static boolean haveSameWords(String one, String other) {
		return (isPlain(one) && isPlain(other)) || words(one).equals(words(other));
	}

	static boolean splitsNumber(String name) {
		return SPLIT_NUMBER.matcher(name).find();
	}

	/**
	 * Whether no separator is at an end or follows a digit. Spares most names a regex.
	 */
	private static boolean isPlain(String name) {
		for (int i = 0; i < name.length(); i++) {
			if ((name.charAt(i) == '_' || name.charAt(i) == '-')
					&& (i == 0 || i == name.length() - 1 || Character.isDigit(name.charAt(i - 1)))) {
				return false;
			}
		}
		return true;
	}

	private static String words(String name) {
		// Air sensors write PM2.5 in both ways, and there is no PM25.
		return BETWEEN_WORDS.matcher(name.toLowerCase(Locale.ROOT).replace('-', '_'))
			.replaceAll("")
			.replace("pm2_5", "pm25");
	}

}
