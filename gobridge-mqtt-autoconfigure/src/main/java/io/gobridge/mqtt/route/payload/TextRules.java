package io.gobridge.mqtt.route.payload;

import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Corrects or refuses what Spring's converters would misread in a topic variable, a user
 * property or a bare payload.
 */
public final class TextRules {

	private static final Pattern DAY_OR_MONTH_FIRST = Pattern.compile("\\d\\d?[./-] ?\\d\\d?[./-]");

	/** Java reads "70F" as 70, and Spring reads "21 5" as 215. */
	private static final Pattern LOOSE_NUMBER = Pattern.compile("(?s)[-+.\\deE]++[fFdD]|\\S++\\s.*");

	private static final Pattern ZERO_FRACTION = Pattern.compile("\\.0++$");

	private TextRules() {
	}

	static boolean appliesTo(Class<?> type) {
		return Number.class.isAssignableFrom(type) || type.isEnum() || TimeRules.appliesTo(type);
	}

	/**
	 * Reads text.
	 * @param zone the zone that the application has named, if any
	 * @param usual converts text as Spring does
	 * @throws RefusedValueException if the text is ambiguous
	 */
	static @Nullable Object read(Class<?> type, String text, @Nullable ZoneId zone,
			Function<String, @Nullable Object> usual) {
		String clean = text.strip();
		if (Number.class.isAssignableFrom(type)) {
			checkNumber(clean);
			boolean whole = type != Double.class && type != Float.class && type != BigDecimal.class
					&& type != Number.class && clean.endsWith("0");
			return checkRange(usual.apply(whole ? ZERO_FRACTION.matcher(clean).replaceFirst("") : text), clean);
		}
		if (type.isEnum()) {
			List<String> names = Stream.of(type.getEnumConstants()).map((each) -> ((Enum<?>) each).name()).toList();
			if (!names.contains(clean) && names.stream().filter(clean::equalsIgnoreCase).count() > 1) {
				throw ambiguousConstant(type);
			}
			return usual.apply(text);
		}
		if (DAY_OR_MONTH_FIRST.matcher(clean).lookingAt()) {
			throw new RefusedValueException("either number of a date could be its month. Name the publisher's pattern "
					+ "in @DateTimeFormat on the parameter, or in a Converter bean");
		}
		return TimeRules.read(type, clean, zone, () -> usual.apply(text));
	}

	/** Refuses text that is only read as a number by dropping characters. */
	public static void checkNumber(String text) {
		if (LOOSE_NUMBER.matcher(text).matches()) {
			throw new RefusedValueException("a number has a unit or a space. Declare a String and convert it yourself");
		}
	}

	/** Refuses a finite number that has become infinite. */
	public static @Nullable Object checkRange(@Nullable Object value, String text) {
		if ((value instanceof Double || value instanceof Float) && Double.isInfinite(((Number) value).doubleValue())
				&& Character.isDigit(text.charAt(text.length() - 1))) {
			throw new RefusedValueException("a number is out of range for its type. Declare a BigDecimal");
		}
		return value;
	}

	/** The refusal of text that matches several constants if case is ignored. */
	public static RefusedValueException ambiguousConstant(Class<?> type) {
		return new RefusedValueException("a value matches several constants of " + type.getSimpleName()
				+ " except for its letter case. Map it with @JsonAlias or a Converter bean");
	}

}
