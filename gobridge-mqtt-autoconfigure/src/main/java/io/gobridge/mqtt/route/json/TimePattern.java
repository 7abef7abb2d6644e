package io.gobridge.mqtt.route.json;

import java.text.DateFormat;
import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Calendar;
import java.util.Date;
import java.util.Locale;
import java.util.TimeZone;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;

/**
 * Refuses text that the application's pattern would turn into another time. What it
 * accepts has the value that Jackson reads. Thread-safe.
 */
abstract class TimePattern {

	private static final String LENIENT = ". For Jackson's guess, set lenient = OptBoolean.TRUE in @JsonFormat, "
			+ "or spring.jackson.default-leniency=true";

	/**
	 * Returns the check for a property, if it has a pattern.
	 * @param hasDateFormat whether {@code spring.jackson.date-format} is set
	 */
	static @Nullable TimePattern of(Class<?> type, JsonFormat.Value format, @Nullable BeanProperty property,
			DeserializationContext context, boolean hasDateFormat) {
		Locale locale = format.hasLocale() ? format.getLocale() : context.getLocale();
		if (!TimeRules.isDate(type)) {
			return (format.hasPattern() && format.getPattern().contains("d") && !format.isLenient())
					? new OfTemporal(format.getPattern(), locale) : null;
		}
		DateFormat general = context.getConfig().getDateFormat();
		if (!format.hasPattern() && general.getClass() != SimpleDateFormat.class) {
			return null;
		}
		SimpleDateFormat dates = format.hasPattern() ? new SimpleDateFormat(format.getPattern(), locale)
				: (SimpleDateFormat) general.clone();
		if (format.hasPattern() || format.hasTimeZone()) {
			dates.setTimeZone(format.hasTimeZone() ? format.getTimeZone() : context.getTimeZone());
		}
		boolean assumesUtc = (format.hasPattern() || hasDateFormat) && !format.hasTimeZone()
				&& !context.getConfig().hasExplicitTimeZone() && isOutsideUtc() && OfDate.needsZone(dates.toPattern());
		// A general pattern may be meant for the web, while devices send numbers.
		if (assumesUtc && UnreadableTypes.isChecking(context) && property != null
				&& property.getAnnotation(JsonFormat.class) instanceof JsonFormat own && !own.pattern().isEmpty()) {
			throw noZone("the pattern of " + property.getMember().getDeclaringClass().getSimpleName() + "."
					+ property.getName());
		}
		return new OfDate(type, dates, context.getTimeZone(), format.isLenient(), assumesUtc);
	}

	static boolean isOutsideUtc() {
		TimeZone zone = TimeZone.getDefault();
		return zone.getRawOffset() != 0 || zone.observesDaylightTime();
	}

	private static RefusedValueException noZone(String pattern) {
		return new RefusedValueException(pattern + " has no zone, so Jackson would assume UTC although the JVM is in "
				+ TimeZone.getDefault().getID() + ". Name the publisher's zone, which may be UTC, in @JsonFormat's "
				+ "timezone or in spring.jackson.time-zone");
	}

	/**
	 * Reads text without surrounding space.
	 * @param jackson reads it as Jackson does
	 */
	abstract @Nullable Object read(String text, Supplier<@Nullable Object> jackson);

	/**
	 * A formatter of java.time is strict, except that it reads 30 February as the 28th.
	 */
	private static final class OfTemporal extends TimePattern {

		private final DateTimeFormatter formatter;

		OfTemporal(String pattern, Locale locale) {
			this.formatter = new DateTimeFormatterBuilder().parseCaseInsensitive()
				.appendPattern(pattern)
				.toFormatter(locale);
		}

		@Override
		@Nullable Object read(String text, Supplier<@Nullable Object> jackson) {
			Object value = jackson.get();
			// The time has moved to the end of a month, or from there by 24:00.
			boolean suspect = !(value instanceof TemporalAccessor time && time.isSupported(ChronoField.DAY_OF_MONTH))
					|| time.get(ChronoField.DAY_OF_MONTH) >= 27 || time.get(ChronoField.DAY_OF_MONTH) <= 2;
			TemporalAccessor sent = (suspect && (text.contains("29") || text.contains("30") || text.contains("31")))
					? this.formatter.parseUnresolved(text, new ParsePosition(0)) : null;
			if (sent != null && sent.isSupported(ChronoField.MONTH_OF_YEAR)
					&& sent.isSupported(ChronoField.DAY_OF_MONTH)) {
				ChronoField year = sent.isSupported(ChronoField.YEAR) ? ChronoField.YEAR : ChronoField.YEAR_OF_ERA;
				if (sent.isSupported(year) && sent.getLong(ChronoField.DAY_OF_MONTH) > YearMonth
					.of((int) sent.getLong(year), (int) sent.getLong(ChronoField.MONTH_OF_YEAR))
					.lengthOfMonth()) {
					throw new RefusedValueException("a date has a day that its month does not have" + LENIENT);
				}
			}
			return value;
		}

	}

	/**
	 * A SimpleDateFormat carries a field over into the next, and ignores trailing text.
	 */
	private static final class OfDate extends TimePattern {

		private static final Pattern QUOTED = Pattern.compile("'[^']*'");

		private static final Pattern LITERAL_UTC = Pattern
			.compile("(Z|UTC|GMT)(?![a-z]|'*[+-])|\\+00(:?00)?(?![:\\d])");

		/** The end of a day and a leap second exist, but a strict format refuses them. */
		private static final Pattern END_OF_UNIT = Pattern.compile("24(?=:?00)|(?<=59:?)60");

		/** Trailing text that adds nothing, if its offset is the one that was assumed. */
		private static final Pattern ZEROS = Pattern
			.compile("[ T:.,0]*+(?:(Z|UTC|GMT)|([+-](?:0\\d|1[0-4])(?::?[0-5]\\d)?))?");

		/** SSS counts milliseconds, so it would read ".5" as 5 of them. */
		private static final Pattern OTHER_FRACTION = Pattern.compile(":\\d\\d[.,](?!\\d{3}(?!\\d))0*+[1-9]");

		/** The year 100, in milliseconds. Before it, "26" may have stood for 2026. */
		private static final long FIRST_CENTURY = -59_011_459_200_000L;

		private static final TimeZone UTC = TimeZone.getTimeZone(ZoneOffset.UTC);

		private final Class<?> type;

		private final SimpleDateFormat dates;

		private final TimeZone zone;

		private final TimeZone calendarZone;

		private final boolean lenient;

		private final boolean assumesUtc;

		private final boolean mistyped;

		private final boolean hasMillis;

		OfDate(Class<?> type, SimpleDateFormat dates, TimeZone calendarZone, boolean lenient, boolean assumesUtc) {
			String pattern = dates.toPattern();
			dates.applyPattern(intended(pattern));
			this.type = type;
			this.dates = dates;
			this.zone = dates.getTimeZone();
			this.calendarZone = calendarZone;
			this.lenient = lenient;
			this.assumesUtc = assumesUtc;
			this.mistyped = !dates.toPattern().equals(pattern);
			this.hasMillis = pattern.matches(".*ss[.,]SSS(?!S).*");
		}

		static boolean needsZone(String pattern) {
			String letters = QUOTED.matcher(pattern).replaceAll("");
			return letters.matches("[^zZX]*[HhKk][^zZX]*") && !LITERAL_UTC.matcher(pattern).find();
		}

		/** Corrects hh, YYYY and DD where only HH, yyyy and dd make sense. */
		private static String intended(String pattern) {
			String letters = QUOTED.matcher(pattern).replaceAll("");
			return Pattern.compile("'[^']*'|[hYD]").matcher(pattern).replaceAll((part) -> switch (part.group()) {
				case "h" -> letters.contains("a") ? "h" : "H";
				case "Y" -> letters.contains("w") ? "Y" : "y";
				case "D" -> letters.contains("M") ? "d" : "D";
				default -> "$0";
			});
		}

		@Override
		@Nullable Object read(String text, Supplier<@Nullable Object> jackson) {
			ParsePosition end = new ParsePosition(0);
			Date date = (this.lenient || this.assumesUtc || this.mistyped) ? null : parse(text, end, this.zone, false);
			if (date != null && end.getIndex() == text.length() && hasAllDigits(text, date)) {
				return TimeRules.as(this.type, date.toInstant().atZone(this.calendarZone.toZoneId()));
			}
			Object value = jackson.get();
			if (value != null && this.assumesUtc) {
				throw noZone("the pattern of a time");
			}
			if (value == null || this.lenient || text.isEmpty()
					|| isRight(text, (value instanceof Calendar calendar) ? calendar.getTime() : (Date) value)) {
				return value;
			}
			throw new RefusedValueException("a time does not exist, or does not wholly match the pattern "
					+ this.dates.toPattern() + ". Set the publisher's pattern in @JsonFormat"
					+ (this.mistyped ? ", and mind the case of its letters" : "") + LENIENT);
		}

		private boolean isRight(String text, Date value) {
			ParsePosition end = new ParsePosition(0);
			Date date = parse(text, end, this.zone, true);
			// UTC skips no hour for summer time.
			if (date == null || date.getTime() != value.getTime() || !hasAllDigits(text, date)
					|| parse(END_OF_UNIT.matcher(text).replaceAll("23"), new ParsePosition(0), UTC, false) == null) {
				return false;
			}
			Matcher rest = ZEROS.matcher(text.substring(end.getIndex()));
			int offset = this.zone.getOffset(date.getTime()) / 1000;
			return rest.matches() && (rest.group(1) == null || offset == 0)
					&& (rest.group(2) == null || ZoneOffset.of(rest.group(2)).getTotalSeconds() == offset);
		}

		private boolean hasAllDigits(String text, Date date) {
			return (date.getTime() >= FIRST_CENTURY || text.matches(".*00(0[1-9]|[1-9]\\d).*"))
					&& !(this.hasMillis && OTHER_FRACTION.matcher(text).find());
		}

		private synchronized @Nullable Date parse(String text, ParsePosition end, TimeZone zone, boolean lenient) {
			// The name of a zone in the text changes the format's zone.
			this.dates.setTimeZone(zone);
			this.dates.setLenient(lenient);
			return this.dates.parse(text, end);
		}

	}

}
