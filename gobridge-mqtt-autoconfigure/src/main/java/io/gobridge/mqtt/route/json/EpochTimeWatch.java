package io.gobridge.mqtt.route.json;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Reports a time that Jackson has read from a number in the wrong unit: one beyond the
 * year 9999, or seconds that it took for milliseconds. Changes no value.
 */
final class EpochTimeWatch extends DelegatingDeserializer {

	/** The start of the year 10000. Any larger number is not meant as seconds. */
	private static final long MAX_SECONDS = 253_402_300_800L;

	/** Ten digits of seconds are the years 2001 to 2286; of milliseconds, early 1970. */
	private static final long TEN_DIGITS = 1_000_000_000L;

	private static final Pattern NUMBER = Pattern.compile("[+-]?\\d++(\\.\\d++)?([eE][+-]?\\d++)?");

	EpochTimeWatch(ValueDeserializer<?> deserializer) {
		super(deserializer);
	}

	/** Whether it is Jackson's own deserializer of a type that a number can stand for. */
	static boolean appliesTo(Class<?> type, ValueDeserializer<?> deserializer) {
		return deserializer.getClass().getName().startsWith("tools.jackson.databind.") && Stream
			.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, LocalDate.class, Date.class, Calendar.class)
			.anyMatch((time) -> time.isAssignableFrom(type));
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new EpochTimeWatch(deserializer);
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		Object value = super.deserialize(parser, context);
		long seconds = epochSecond(value);
		boolean tooLate = seconds >= MAX_SECONDS || seconds <= -MAX_SECONDS;
		boolean early = seconds >= TEN_DIGITS / 1000 && seconds < TEN_DIGITS / 100;
		if ((tooLate || early) && context.getAttribute(LossyNumbers.class) instanceof LossyNumbers watcher
				&& !watcher.hasWarnedOfTime()) {
			String text = parser.getValueAsString("").strip();
			if (NUMBER.matcher(text).matches()) {
				report(watcher, value.getClass(), text, seconds, tooLate);
			}
		}
		return value;
	}

	private static void report(LossyNumbers watcher, Class<?> type, String text, long seconds, boolean tooLate) {
		double number = Math.abs(Double.parseDouble(text));
		boolean readAsSeconds = Math.abs(number - Math.abs((double) seconds)) <= 1;
		if (tooLate) {
			watcher.time(type, "beyond the year 9999", remedy(text, number, readAsSeconds));
		}
		else if ((long) (number / 1000) == seconds) {
			watcher.time(type, "early in 1970", remedy(text, number, false));
		}
	}

	private static String remedy(String text, double number, boolean readAsSeconds) {
		// Jackson reads a fraction as seconds, whatever its settings.
		boolean whole = text.chars().skip(1).allMatch(Character::isDigit);
		String unit = likelyUnit(number);
		if (readAsSeconds && whole && unit.equals("MILLIS")) {
			return "For milliseconds, set spring.jackson.datatype.datetime.read-date-timestamps-as-nanoseconds=false, or "
					+ "@JsonFormat(without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS) on the property";
		}
		return "Declare a " + (whole ? "long" : "double") + " and convert it in the publisher's unit, as in "
				+ "Instant.EPOCH.plus(" + (whole ? "" : "(long) ") + "time, ChronoUnit." + unit + ")";
	}

	private static String likelyUnit(double number) {
		if (number < MAX_SECONDS) {
			return "SECONDS";
		}
		if (number < MAX_SECONDS * 1e3) {
			return "MILLIS";
		}
		return (number < MAX_SECONDS * 1e6) ? "MICROS" : "NANOS";
	}

	private static long epochSecond(@Nullable Object value) {
		if (value instanceof Instant instant) {
			return instant.getEpochSecond();
		}
		if (value instanceof OffsetDateTime time) {
			return time.toEpochSecond();
		}
		if (value instanceof ZonedDateTime time) {
			return time.toEpochSecond();
		}
		if (value instanceof LocalDate day) {
			return day.atStartOfDay().toEpochSecond(ZoneOffset.UTC);
		}
		if (value instanceof Calendar calendar) {
			return calendar.getTimeInMillis() / 1000;
		}
		return (value instanceof Date date) ? date.getTime() / 1000 : 0;
	}

}
