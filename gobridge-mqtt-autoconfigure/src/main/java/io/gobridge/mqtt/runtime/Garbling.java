package io.gobridge.mqtt.runtime;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ways in which a properties or {@code .env} file garbles a topic or a login. The
 * first constant that matches a value is its diagnosis. A value is never corrected, since
 * it may be intended. The texts of the problems and remedies never quote the value.
 */
public enum Garbling {

	/**
	 * Matches UTF-8 byte sequences that were decoded as Latin-1. A single pair of a
	 * letter and a symbol can be real text, as in "Maß²". So such a pair matches only if
	 * it is the UTF-8 form of a Latin, Greek or Cyrillic character.
	 */
	LATIN_1("has UTF-8 that was read as Latin-1",
			"Spring Boot reads properties files in that encoding. Use YAML, or write each character beyond ASCII "
					+ "as an escape, such as \\u00e4.",
			"[\\xC2-\\xDF][\\x80-\\x9F]|[\\xC2-\\xC6\\xCE-\\xD1][\\xA0-\\xBF]|([\\xC2-\\xDF][\\x80-\\xBF]){2}"
					+ "|[\\xE0-\\xF4][\\x80-\\xBF]{2}"),

	UNDECODED("has characters that were lost to a wrong encoding",
			"Save the file as UTF-8. For an environment variable, also set a locale such as LC_ALL=C.UTF-8.",
			"\\uFFFD"),

	COMMENT("has what looks like a comment", "Put the comment on a line of its own.", "[ \\t](#(?!\\d)|;|//)"),

	/**
	 * Matches a value in quotes. In a topic, quotes around some of the levels match too,
	 * since a placeholder may have inserted a quoted value. So does an opening quote
	 * alone, as in the first element of a quoted list.
	 */
	QUOTES("has quotes", "Remove them, since a properties or .env file can pass them on as part of the value.",
			"(^|/)(\"[^\"]*\"|'[^']*')(/|$)|^\"[^\"]*$|^[“„‘].*[”“’]$", "^([\"']).*\\1$|^[“„‘].*[”“’]$"),

	/** Logins are not checked for this, since a password may be binary data. */
	CONTROL("has a line break or a tab",
			"Save a .env file with LF line ends, and double each backslash in a properties file.", "[\\t\\n\\f\\r]",
			null),

	SPACE("has a space at the start or end of a value", "Remove it, since values are not trimmed.", "^ | $| /(?! )",
			"^ | $"),

	INVISIBLE("has an invisible character, such as a no-break space or a byte order mark",
			"Type the value again, and save the file without a byte order mark.", "[\\xA0\\xAD\\u200B\\uFEFF]"),

	/**
	 * Logins are not checked for this, since a backslash may follow the name of a Windows
	 * domain.
	 */
	ESCAPE("has a Unicode escape that was not resolved", "Outside a properties file, write the character itself.",
			"\\\\u\\p{XDigit}{4}", null),

	DECOMPOSED("has an accent that is stored apart from its letter",
			"Type the letter again as one character (NFC), since brokers compare bytes.",
			"[a-zA-Z][\\u0300-\\u030C\\u0327\\u0328]");

	private static final Logger logger = LoggerFactory.getLogger(Garbling.class);

	private final String problem;

	private final String remedy;

	private final Pattern inTopic;

	private final @Nullable Pattern inLogin;

	Garbling(String problem, String remedy, String inBoth) {
		this(problem, remedy, inBoth, inBoth);
	}

	Garbling(String problem, String remedy, String inTopic, @Nullable String inLogin) {
		this.problem = problem;
		this.remedy = remedy;
		this.inTopic = Pattern.compile(inTopic);
		this.inLogin = (inLogin != null) ? Pattern.compile(inLogin) : null;
	}

	static @Nullable Garbling ofTopic(String topic) {
		return Arrays.stream(values()).filter((kind) -> kind.inTopic.matcher(topic).find()).findFirst().orElse(null);
	}

	/**
	 * Diagnoses a user name, a password or a client identifier. Returns {@code null} if
	 * the value does not look garbled.
	 */
	public static @Nullable Garbling ofLogin(@Nullable String value) {
		return Arrays.stream(values())
			.filter((kind) -> value != null && kind.inLogin != null && kind.inLogin.matcher(value).find())
			.findFirst()
			.orElse(null);
	}

	/**
	 * Warns if a topic name, filter or template looks garbled.
	 * @param subject names where the topic is set, and begins the warning's sentence
	 */
	public static void warnOfTopic(String subject, String topic) {
		Garbling kind = ofTopic(topic);
		if (kind != null) {
			logger.warn("{} is used as given, but '{}' {}. {}", subject,
					LogText.escaped(String.format(Locale.ROOT, "%.120s", topic)), kind.problem, kind.remedy);
		}
	}

	/** Adds the diagnosis, if there is one, to the remedy for a refused topic. */
	public static String explain(String topic, String remedy) {
		Garbling kind = ofTopic(topic);
		return (kind != null) ? remedy + " The topic " + kind.problem + ". " + kind.remedy : remedy;
	}

	/** Describes the fault, as a phrase that follows the name of the value. */
	public String problem() {
		return this.problem;
	}

	/** What to do, in whole sentences. */
	public String remedy() {
		return this.remedy;
	}

}
