package io.gobridge.mqtt.route.payload;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionException;

/**
 * Corrects or refuses what Spring's converters would misread in a topic variable, a user
 * property or a bare payload. JSON shares the checks of numbers.
 */
public final class TextRules {

	private static final Pattern DAY_OR_MONTH_FIRST = Pattern.compile("\\d\\d?[./-] ?\\d\\d?[./-]");

	/** Java reads "70F" as 70, and Spring reads "21 5" as 215. */
	private static final Pattern LOOSE_NUMBER = Pattern.compile("(?s)[-+.\\deE]++[fFdD]|\\S++\\s.*");

	private static final Pattern INTEGER = Pattern.compile("-?\\d++");

	private static final Pattern ZERO_FRACTION = Pattern.compile("\\.0++$");

	private static final Set<Class<?>> WHOLE = Set.of(Byte.class, Short.class, Integer.class, Long.class,
			BigInteger.class);

	private TextRules() {
	}

	static boolean appliesTo(Class<?> type) {
		return Number.class.isAssignableFrom(type) || type == Boolean.class || type.isEnum()
				|| TimeRules.appliesTo(type);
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
		if ((type == Integer.class || type == Long.class) && text.chars().allMatch(Character::isDigit)) {
			return usual.apply(text);
		}
		if (type == Boolean.class) {
			checkBoolean(clean);
			return usual.apply(text);
		}
		if (Number.class.isAssignableFrom(type)) {
			checkNumber(clean);
			if (!WHOLE.contains(type) || !TimeRules.isNumber(clean)) {
				return checkRange(usual.apply(text), clean);
			}
			checkFraction(clean);
			if (type == Byte.class) {
				checkByte(clean);
			}
			return usual.apply(ZERO_FRACTION.matcher(clean).replaceFirst(""));
		}
		if (type.isEnum()) {
			return constant(type, text, usual);
		}
		if (DAY_OR_MONTH_FIRST.matcher(clean).lookingAt()) {
			throw new RefusedValueException("either number of a date could be its month. Name the publisher's pattern "
					+ "in @DateTimeFormat on the parameter, or in a Converter bean");
		}
		// Spring reads no ISO 8601 into a Date or Calendar.
		return TimeRules.read(type, clean, zone, () -> (TimeRules.isDate(type) && TimeRules.isIsoDate(clean))
				? TimeRules.as(type, ZonedDateTime.parse(TimeRules.withT(clean))) : usual.apply(text));
	}

	private static @Nullable Object constant(Class<?> type, String text, Function<String, @Nullable Object> usual) {
		String name = text.strip();
		Object value;
		try {
			value = usual.apply(text);
		}
		catch (ConversionException ex) {
			throw TimeRules.isNumber(name) ? ambiguousPosition(type) : ex;
		}
		if (value instanceof Enum<?> constant && !constant.name().equals(name)) {
			if (Stream.of(type.getEnumConstants())
				.anyMatch((other) -> other != value && ((Enum<?>) other).name().equalsIgnoreCase(name))) {
				throw ambiguousConstant(type);
			}
			if (caseIsMeaningful(name, constant.name())) {
				throw ambiguousUnit(type);
			}
		}
		return value;
	}

	/**
	 * Whether a word may be another unit than a constant that differs in letter case, as
	 * mW is beside MW, and S beside s.
	 */
	public static boolean caseIsMeaningful(String word, String constant) {
		return isMilli(word) || isMilli(constant)
				|| (constant.length() == 1 && Character.isLowerCase(constant.charAt(0)));
	}

	private static boolean isMilli(String name) {
		return name.length() > 1 && name.charAt(0) == 'm' && Character.isUpperCase(name.charAt(1));
	}

	/** Refuses text that is only read as a number by dropping characters. */
	public static void checkNumber(String text) {
		if (LOOSE_NUMBER.matcher(text).matches()) {
			throw new RefusedValueException("a number has a unit or a space. Declare a String and convert it yourself");
		}
	}

	/** Refuses a decimal number that is not whole. */
	public static void checkFraction(String number) {
		if (new BigDecimal(number).stripTrailingZeros().scale() > 0) {
			throw new RefusedValueException(
					"a number has a fraction, which its type cannot hold. Declare a double or BigDecimal");
		}
	}

	/** Refuses a number that would become a negative byte. */
	public static void checkByte(String text) {
		if (TimeRules.isNumber(text) && Double.parseDouble(text) >= 128) {
			throw new RefusedValueException("a number above 127 does not fit a byte. Declare an int");
		}
	}

	/** Refuses a whole number other than 0 and 1 for a boolean. */
	public static void checkBoolean(String text) {
		if (!text.equals("0") && !text.equals("1") && INTEGER.matcher(text).matches()) {
			throw new RefusedValueException("a number other than 0 and 1 is neither true nor false. Declare an int");
		}
	}

	/** The refusal of a number for an enum that has no codes. */
	public static RefusedValueException ambiguousPosition(Class<?> type) {
		return new RefusedValueException("a number could stand for any constant of " + type.getSimpleName()
				+ ". For JSON, declare their codes with @JsonValue, or ask for positions with @JsonFormat(shape = NUMBER). "
				+ "For other text, add a Converter bean");
	}

	/** Refuses a finite number that has become infinite. */
	public static @Nullable Object checkRange(@Nullable Object value, String text) {
		if ((value instanceof Double || value instanceof Float) && Double.isInfinite(((Number) value).doubleValue())
				&& Character.isDigit(text.charAt(text.length() - 1))) {
			throw new RefusedValueException("a number is out of range for its type. Declare a BigDecimal");
		}
		return value;
	}

	/** The refusal of text whose letter case may make it another unit. */
	public static RefusedValueException ambiguousUnit(Class<?> type) {
		return new RefusedValueException("a value differs from a constant of " + type.getSimpleName()
				+ " in a letter case that can change a unit, as in mW and MW. Add a constant with that spelling, or map "
				+ "it with @JsonAlias. For a topic variable or user property, add a Converter bean");
	}

	/** The refusal of text that matches several constants if case is ignored. */
	public static RefusedValueException ambiguousConstant(Class<?> type) {
		return new RefusedValueException("a value matches several constants of " + type.getSimpleName()
				+ " except for its letter case. Map it with @JsonAlias or a Converter bean");
	}

}
