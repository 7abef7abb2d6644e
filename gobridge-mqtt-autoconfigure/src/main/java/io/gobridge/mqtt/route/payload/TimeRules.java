package io.gobridge.mqtt.route.payload;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Reads the times whose unit or zone Jackson and Spring's converters would assume, and
 * refuses those that can mean several moments.
 */
public final class TimeRules {

	private static final Set<Class<?>> POINTS = Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class,
			Date.class, Timestamp.class, java.sql.Date.class, Calendar.class, GregorianCalendar.class);

	private static final Set<Class<?>> LOCALS = Set.of(LocalDateTime.class, LocalDate.class, LocalTime.class);

	/** The first epoch second with eleven digits, in November 2286. */
	private static final long LATEST = 10_000_000_000L;

	/** The first epoch second of the year 0. */
	private static final long EARLIEST = -62_167_219_200L;

	private static final int DATE_LENGTH = "2026-03-01".length();

	private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,1000}+(\\.\\d{1,1000}+)?([eE][+-]?\\d{1,9})?");

	/** A duration as Protocol Buffers writes it in JSON. */
	private static final Pattern SECONDS = Pattern.compile("-?\\d{1,18}(\\.\\d{1,9})?s");

	private TimeRules() {
	}

	/** Whether a type is one of {@code java.util}, and not of {@code java.time}. */
	public static boolean isDate(Class<?> type) {
		return Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
	}

	/** Whether {@link #read} has a rule for a type. */
	public static boolean appliesTo(Class<?> type) {
		return POINTS.contains(type) || LOCALS.contains(type) || type == Duration.class;
	}

	/** Returns some value of a type, or {@code null} if there is no rule for the type. */
	static @Nullable Object sample(Class<?> type) {
		return (appliesTo(type) && type != Duration.class)
				? read(type, LOCALS.contains(type) ? "2026-03-01T14:15:16Z" : "1772374516", ZoneOffset.UTC, () -> null)
				: null;
	}

	/** Whether text is a decimal number. */
	public static boolean isNumber(String text) {
		return !text.isEmpty() && text.indexOf(':') < 0 && NUMBER.matcher(text).matches();
	}

	/**
	 * Reads a time.
	 * @param text a number or text, without surrounding space
	 * @param zone the zone that the application has named, if any
	 * @param usual reads the time if no rule does
	 * @throws RefusedValueException if the time is ambiguous
	 */
	public static @Nullable Object read(Class<?> type, String text, @Nullable ZoneId zone,
			Supplier<@Nullable Object> usual) {
		if (type == Duration.class) {
			return SECONDS.matcher(text).matches() ? Duration.parse("PT" + text) : usual.get();
		}
		if (isNumber(text)) {
			return read(type, new BigDecimal(text), zone, usual);
		}
		if (LOCALS.contains(type)) {
			return (isIsoDate(text) && hasOffset(text)) ? local(type, text, zone, usual) : usual.get();
		}
		if (Temporal.class.isAssignableFrom(type) || text.isEmpty()) {
			return usual.get();
		}
		if (isIsoDate(text) && text.length() >= DATE_LENGTH) {
			// The parser of Date would turn 30 February into March.
			LocalDate.parse(text.substring(0, DATE_LENGTH));
		}
		return hasOffset(text) ? usual.get() : withoutOffset(type, withT(text), zone);
	}

	/** Reads a time from a number, by the same rules as from its text. */
	public static @Nullable Object read(Class<?> type, BigDecimal number, @Nullable ZoneId zone,
			Supplier<@Nullable Object> usual) {
		Instant point = (type == Instant.class || POINTS.contains(type)) ? ofEpoch(number) : null;
		if (point == null) {
			// Jackson reads a number that is far too large as some other time.
			return checkYear((number.precision() - number.scale() <= 18) ? usual.get() : Instant.MAX);
		}
		return (type == Instant.class) ? point : as(type, point.atZone((zone != null) ? zone : ZoneOffset.UTC));
	}

	/** Replaces the space that RFC 3339 allows in place of the T, and that SQL writes. */
	public static String withT(String text) {
		return (isIsoDate(text) && text.startsWith(" ", DATE_LENGTH))
				? text.substring(0, DATE_LENGTH) + 'T' + text.substring(DATE_LENGTH + 1) : text;
	}

	static boolean isIsoDate(String text) {
		return text.startsWith("-", 4) && text.startsWith("-", 7);
	}

	/** From 2001 to 2286, each unit of an epoch time has its own number of digits. */
	private static @Nullable Instant ofEpoch(BigDecimal number) {
		int beyondSeconds = number.precision() - number.scale() - 10;
		if (number.signum() <= 0 || beyondSeconds < 0 || beyondSeconds > 9 || beyondSeconds % 3 != 0) {
			return null;
		}
		// The nanoseconds of up to 19 digits fit an unsigned long.
		long nanos = number.movePointRight(9 - beyondSeconds).longValue();
		return Instant.ofEpochSecond(Long.divideUnsigned(nanos, 1_000_000_000),
				Long.remainderUnsigned(nanos, 1_000_000_000));
	}

	/** Converts a time to one of the types for a point in time, other than Instant. */
	public static Object as(Class<?> type, ZonedDateTime time) {
		if (Temporal.class.isAssignableFrom(type)) {
			return (type == OffsetDateTime.class) ? time.toOffsetDateTime() : time;
		}
		if (type == Timestamp.class) {
			return Timestamp.from(time.toInstant());
		}
		long millis = time.toInstant().toEpochMilli();
		if (Date.class.isAssignableFrom(type)) {
			return (type == Date.class) ? new Date(millis) : new java.sql.Date(millis);
		}
		return new Calendar.Builder().setTimeZone(TimeZone.getTimeZone(time.getZone())).setInstant(millis).build();
	}

	private static @Nullable Object checkYear(@Nullable Object time) {
		long seconds = epochSecond(time);
		if (seconds >= LATEST || seconds < EARLIEST) {
			throw new RefusedValueException("a number would be a time after the year 2286 or before the year 0, so its "
					+ "unit is unknown. Declare a long and convert it yourself, or name its pattern with @JsonFormat");
		}
		return time;
	}

	private static long epochSecond(@Nullable Object time) {
		if (time instanceof LocalDate day) {
			return day.toEpochSecond(LocalTime.MIN, ZoneOffset.UTC);
		}
		if (time instanceof Temporal point && point.isSupported(ChronoField.INSTANT_SECONDS)) {
			return point.getLong(ChronoField.INSTANT_SECONDS);
		}
		Object date = (time instanceof Calendar calendar) ? calendar.getTime() : time;
		return (date instanceof Date legacy) ? legacy.getTime() / 1000 : 0;
	}

	/** Whether an offset or a zone follows the time of day. */
	private static boolean hasOffset(String text) {
		for (int i = text.length() - 1, timeOfDay = text.indexOf(':'); timeOfDay >= 0 && i > timeOfDay; i--) {
			char c = text.charAt(i);
			if (c == '+' || c == '-' || (Character.isLetter(c) && "AMPamp".indexOf(c) < 0)) {
				return true;
			}
		}
		return false;
	}

	private static @Nullable Object local(Class<?> type, String text, @Nullable ZoneId named,
			Supplier<@Nullable Object> usual) {
		OffsetDateTime time;
		try {
			time = OffsetDateTime.parse(withT(text), DateTimeFormatter.ISO_DATE_TIME);
		}
		catch (DateTimeParseException ex) {
			return usual.get();
		}
		ZoneId zone = (named != null) ? named : ZoneId.systemDefault();
		if (!zone.getRules().getOffset(time.toInstant()).equals(time.getOffset())) {
			throw new RefusedValueException("the offset of a time is not that of the application's zone, " + zone
					+ ", and a " + type.getSimpleName() + " would lose it. Declare an Instant or OffsetDateTime, "
					+ "or name the publisher's zone in spring.jackson.time-zone");
		}
		if (type == LocalDateTime.class) {
			return time.toLocalDateTime();
		}
		return (type == LocalDate.class) ? time.toLocalDate() : time.toLocalTime();
	}

	private static Object withoutOffset(Class<?> type, String text, @Nullable ZoneId zone) {
		boolean day = text.length() == DATE_LENGTH;
		if (zone != null) {
			return as(type, LocalDateTime.parse(day ? text + "T00:00" : text).atZone(zone));
		}
		if (type == java.sql.Date.class && day) {
			return java.sql.Date.valueOf(LocalDate.parse(text));
		}
		throw new RefusedValueException("a time has no offset, which a " + type.getSimpleName() + " needs. Declare a "
				+ "LocalDateTime or LocalDate, or name the publisher's zone in spring.jackson.time-zone");
	}

}
