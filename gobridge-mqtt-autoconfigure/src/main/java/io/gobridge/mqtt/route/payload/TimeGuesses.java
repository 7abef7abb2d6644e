package io.gobridge.mqtt.route.payload;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Recognises a time whose unit or zone was guessed, whether Jackson or a conversion
 * service has read it.
 */
public final class TimeGuesses {

	/**
	 * The start of the year 10000, in epoch seconds. A larger number is not meant as
	 * seconds.
	 */
	private static final long MAX_SECONDS = 253_402_300_800L;

	/**
	 * The smallest number with ten digits. As epoch seconds, such numbers are the years
	 * 2001 to 2286. Misread as milliseconds, they are early 1970.
	 */
	private static final long TEN_DIGITS = 1_000_000_000L;

	private static final Pattern NUMBER = Pattern.compile("[+-]?\\d++(\\.\\d++)?([eE][+-]?\\d++)?");

	private static final Pattern ZONE_LETTER = Pattern.compile("^(?:[^'zZX]|'[^']*+')*+[zZX]");

	private TimeGuesses() {
	}

	/** Whether a value is a time beyond the year 9999, or early in 1970. */
	public static boolean isImplausible(@Nullable Object value) {
		long seconds = epochSecond(value);
		return isTooLate(seconds) || (seconds >= TEN_DIGITS / 1000 && seconds < TEN_DIGITS / 100);
	}

	private static boolean isTooLate(long seconds) {
		return seconds >= MAX_SECONDS || seconds <= -MAX_SECONDS;
	}

	/**
	 * Warns about an {@link #isImplausible implausible} time if it was read from a number
	 * in the wrong unit.
	 */
	public static void checkUnit(RouteWarnings warnings, Place place, Object time, String text) {
		if (!NUMBER.matcher(text).matches()) {
			return;
		}
		long seconds = epochSecond(time);
		double number = Math.abs(Double.parseDouble(text));
		boolean tooLate = isTooLate(seconds);
		if (tooLate || (long) (number / 1000) == seconds) {
			warnings.announce(Guess.TIME_UNIT, place,
					"a number was read as a time " + (tooLate ? "beyond the year 9999" : "early in 1970")
							+ ", so the publisher probably counts in another unit",
					unitRemedy(text, number, Math.abs(number - Math.abs((double) seconds)) <= 1));
		}
	}

	private static String unitRemedy(String text, double number, boolean readAsSeconds) {
		// If the number was read as seconds, Jackson has read it. Jackson can be set to
		// read milliseconds, but only for whole numbers: it always reads a decimal as
		// seconds.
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

	/** Whether a pattern of {@code SimpleDateFormat} reads an offset or a zone. */
	public static boolean readsZone(String pattern) {
		return ZONE_LETTER.matcher(pattern).find();
	}

	/**
	 * Whether the text of a time, read without a date pattern, has neither an offset nor
	 * a zone after its time of day. Returns {@code false} for a number, since an epoch
	 * time needs no offset.
	 */
	public static boolean lacksOffset(String text) {
		int timeOfDay = text.indexOf(':');
		if (timeOfDay < 0) {
			return !text.isEmpty() && !NUMBER.matcher(text).matches();
		}
		for (int i = text.length() - 1; i > timeOfDay; i--) {
			char c = text.charAt(i);
			if (c == '+' || c == '-' || (Character.isLetter(c) && "AMPamp".indexOf(c) < 0)) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Warns about a time without an offset.
	 * @param zone how it was read, such as "as UTC"
	 * @param otherwise a second remedy, which the warning offers as an alternative
	 */
	public static void announceZone(RouteWarnings warnings, Place place, String zone, String otherwise) {
		warnings.announce(Guess.TIME_ZONE, place, "a time without an offset was read " + zone,
				"Declare a LocalDateTime or LocalDate and apply the device's zone yourself, or " + otherwise);
	}

}
