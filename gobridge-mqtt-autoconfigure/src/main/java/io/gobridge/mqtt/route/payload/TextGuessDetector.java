package io.gobridge.mqtt.route.payload;

import java.sql.Time;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.format.annotation.NumberFormat;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;

/**
 * Warns if Spring's own converters have had to guess the meaning of a text, such as the
 * zone of a time. An instance checks one topic variable, user property or plain-text
 * payload, and changes no value. Thread-safe.
 *
 * @param service the service that converts the text
 * @param warnings the warnings of the route
 * @param place where the text is in a message
 */
public record TextGuessDetector(ConversionService service, RouteWarnings warnings, Place place) {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	private static final Pattern DAY_OR_MONTH_FIRST = Pattern.compile("\\d\\d?[./-] ?\\d\\d?[./-]");

	private static final Pattern SUFFIXED = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?[fFdD]");

	/**
	 * Checks the conversion of a header. Both the header and the converted value may have
	 * one element or several.
	 * @param texts the header's value, or {@code null} if the header is absent
	 */
	public void checkEach(@Nullable Object texts, @Nullable Object value, TypeDescriptor target) {
		TypeDescriptor element = RouteConversionService.elementOf(target);
		if (texts == null || value == null) {
			return;
		}
		if (element != null && value instanceof Optional<?> optional) {
			checkEach(texts, optional.orElse(null), element);
			return;
		}
		if (element == null) {
			Object first = (texts instanceof List<?> list && !list.isEmpty()) ? list.get(0) : texts;
			if (first instanceof String text) {
				check(text, value, target);
			}
			return;
		}
		Object[] all = (texts instanceof List<?> list) ? list.toArray()
				: StringUtils.commaDelimitedListToStringArray(texts.toString());
		Object[] values = (value instanceof Collection<?> collection) ? collection.toArray()
				: ObjectUtils.toObjectArray(value);
		for (int i = 0; i < all.length && all.length == values.length; i++) {
			checkEach(all[i], values[i], element);
		}
	}

	/** Checks the value to which a text was converted, and warns if it is a guess. */
	public void check(String text, @Nullable Object value, TypeDescriptor target) {
		if (value instanceof Number) {
			checkNumber(text, value, target);
		}
		else if (value instanceof Instant) {
			if (TimeGuesses.isImplausible(value) && isNews(Guess.TIME_UNIT, text, value, target)) {
				TimeGuesses.checkUnit(this.warnings, this.place, value, text);
			}
		}
		else if (value instanceof Date || value instanceof Calendar) {
			checkZone(text, value, target);
		}
		else if (value instanceof Temporal time && time.isSupported(ChronoField.EPOCH_DAY)) {
			checkOrder(text, value, target);
		}
	}

	/**
	 * Warns if a number was read by ignoring characters: Java reads the F of "70F" as the
	 * suffix of a float, and Spring reads "21 5" as 215.
	 */
	private void checkNumber(String text, Object value, TypeDescriptor target) {
		if (isPlain(text)) {
			return;
		}
		String number = text.strip();
		boolean loose = StringUtils.containsWhitespace(number) || SUFFIXED.matcher(number).matches();
		if (loose && !target.hasAnnotation(NumberFormat.class) && isNews(Guess.NUMBER_TEXT, text, value, target)) {
			this.warnings.announce(Guess.NUMBER_TEXT, this.place,
					"text was read as a number without its last letter, which may be a unit, or without the spaces in it",
					"Declare a String and convert it yourself, or have the publisher send only the number");
		}
	}

	private static boolean isPlain(String number) {
		for (int i = 0; i < number.length(); i++) {
			char c = number.charAt(i);
			if (c < '+' || c > '9') {
				return false;
			}
		}
		return true;
	}

	private void checkZone(String text, Object value, TypeDescriptor target) {
		// Without @DateTimeFormat, java.sql.Date and Time need no warning: they are both
		// parsed and displayed in the JVM's zone.
		DateTimeFormat format = target.getAnnotation(DateTimeFormat.class);
		if (format == null && (value instanceof java.sql.Date || value instanceof Time)) {
			return;
		}
		String pattern = (format != null) ? format.pattern() : "";
		boolean local = pattern.isEmpty() ? TimeGuesses.lacksOffset(text) : !TimeGuesses.readsZone(pattern);
		if (local && isNews(Guess.TIME_ZONE, text, value, target)) {
			boolean utc = format != null && pattern.isEmpty() && format.iso() != DateTimeFormat.ISO.NONE;
			TimeGuesses.announceZone(this.warnings, this.place, utc ? "as UTC" : "in the zone of this JVM",
					"have the publisher send ISO 8601 with an offset, and declare an Instant");
		}
	}

	private void checkOrder(String text, Object value, TypeDescriptor target) {
		boolean yearFirst = text.length() > 4 && text.charAt(4) == '-' && Character.isDigit(text.charAt(2));
		if (!yearFirst && DAY_OR_MONTH_FIRST.matcher(text).lookingAt() && !target.hasAnnotation(DateTimeFormat.class)
				&& isNews(Guess.DATE_ORDER, text, value, target)) {
			this.warnings.announce(Guess.DATE_ORDER, this.place,
					"the locale of this JVM decided which number of a date is the month",
					"Name the publisher's pattern in @DateTimeFormat on the parameter of a handler method");
		}
	}

	/**
	 * Whether to warn. That is the case if the warning has not been issued yet, and
	 * Spring's default converters turn the text into the same value. A different value
	 * comes from the application's own converter, and is not a guess.
	 */
	private boolean isNews(Guess guess, String text, Object value, TypeDescriptor target) {
		if (!this.warnings.isNew(guess, this.place)) {
			return false;
		}
		try {
			return !(this.service instanceof RouteConversionService route)
					|| value.equals(route.defaults().convert(text, STRING, target));
		}
		catch (ConversionException ex) {
			return false;
		}
	}

}
