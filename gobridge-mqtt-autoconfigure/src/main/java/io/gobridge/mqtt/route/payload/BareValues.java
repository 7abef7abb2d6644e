package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Type;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;

/**
 * Converts a payload that is a single unquoted value, such as {@code ON}, in the same way
 * as a topic variable. Thread-safe.
 * <p>
 * The application's converter may return {@code null} for a word such as {@code None}. If
 * Jackson cannot read that payload either, the payload is treated as empty. For a payload
 * that begins like a JSON object or array, {@code null} is a failure instead, since the
 * payload may be broken JSON.
 */
final class BareValues {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	/**
	 * The types that are read from unquoted text. The {@link ConversionService} supports
	 * more types, but unsafely: it would turn any text into a list or a one-string
	 * record, and would look up any class or host that a publisher names.
	 */
	private static final List<Class<?>> SCALARS = List.of(Enum.class, Boolean.class, Character.class, Number.class,
			TemporalAccessor.class, TemporalAmount.class, Date.class, UUID.class, URI.class);

	/**
	 * Whether a type has a static factory method that takes a string. Cached, because
	 * each failed lookup costs an exception, and thousands of routes may share a type.
	 */
	private static final ClassValue<Boolean> HAS_FACTORY = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			return Stream.of("valueOf", "of", "from")
				.anyMatch((factory) -> ClassUtils.getStaticMethod(type, factory, String.class) != null);
		}

	};

	/**
	 * The accepted syntax of a number. The {@link ConversionService} alone would read "1
	 * 2" as 12, and "70F" as 70.
	 */
	private static final Pattern NUMBER = Pattern
		.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?|-?0[xX]\\p{XDigit}++");

	private static final Pattern NOT_FINITE = Pattern.compile("(?i)[+-]?(nan|inf|infinity)");

	/**
	 * Matches a date with a space before its time. RFC 3339 allows the space in place of
	 * the T, but Java's parsers do not.
	 */
	private static final Pattern DATE_AND_SPACE = Pattern.compile("^(\\d{4}-\\d\\d-\\d\\d) (?=\\d)");

	private static final Pattern QUOTABLE = Pattern.compile("[^\"\\\\\\p{Cntrl}]*+");

	/**
	 * The longest text to convert. Jackson has the same limit for numbers, whose
	 * conversion takes quadratic time.
	 */
	private static final int LONGEST = 1000;

	private final ConversionService service;

	private final TypeDescriptor target;

	private final Class<?> type;

	private final boolean scalar;

	private final TextGuessDetector guesses;

	/**
	 * The service that has the application's own converter for the type, or empty if
	 * there is no such converter. The field is {@code null} until the first lookup. It is
	 * not synchronized, since a repeated lookup does no harm.
	 */
	private @Nullable Optional<ConversionService> own;

	BareValues(ConversionService service, Type type, RouteWarnings warnings) {
		ResolvableType resolvable = ResolvableType.forType(type);
		this.service = service;
		this.target = new TypeDescriptor(resolvable, null, null);
		this.type = this.target.getObjectType();
		this.scalar = isScalar(this.type);
		this.guesses = new TextGuessDetector(service, warnings, Place.payload(type));
	}

	/** Whether values of a class are read without a converter of the application. */
	static boolean isScalar(Class<?> raw) {
		Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(raw);
		return SCALARS.stream().anyMatch((scalar) -> scalar.isAssignableFrom(type))
				|| (!type.getName().startsWith("java.") && HAS_FACTORY.get(type));
	}

	/**
	 * Whether text with the given first character is an unquoted value, as opposed to a
	 * JSON object, array or string.
	 */
	static boolean isBare(int first) {
		return first != '{' && first != '[' && first != '"';
	}

	/** Whether text begins like a JSON object or array. */
	static boolean isDocument(String text) {
		return text.startsWith("{") || text.startsWith("[");
	}

	/** Whether the application has its own converter from text to the type. */
	boolean hasOwnConverter() {
		return own().isPresent();
	}

	private Optional<ConversionService> own() {
		Optional<ConversionService> own = this.own;
		if (own == null) {
			own = Optional
				.ofNullable((this.service instanceof RouteConversionService route) ? route.ownFor(this.target) : null);
			this.own = own;
		}
		return own;
	}

	/**
	 * Converts text with the application's own converter.
	 * @throws UnreadablePayloadException if the converter throws or returns {@code null}
	 */
	Object convertWithOwn(String text) {
		boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")
				&& QUOTABLE.matcher(text).region(1, text.length() - 1).matches();
		Object value;
		try {
			value = own().orElseThrow()
				.convert(quoted ? text.substring(1, text.length() - 1) : text, STRING, this.target);
		}
		catch (ConversionException ex) {
			throw failure("the application's Converter threw " + ClassNames.ofInstance(ex.getMostSpecificCause()), ex);
		}
		if (value == null) {
			// For a JSON object or array, null is a failure and not an absent value,
			// since a converter may return null for a broken document.
			throw isDocument(text) ? failure("the application's Converter returned null", null)
					: noValue("the application's Converter returned null");
		}
		return value;
	}

	/** Names the application's own converter, for a log line. */
	String describeOwnConverter() {
		return ((RouteConversionService) this.service).describeOwn(this.target);
	}

	/** Whether the type is a number, and the text is NaN or infinite. */
	boolean isNotFiniteNumber(String text) {
		return Number.class.isAssignableFrom(this.type) && NOT_FINITE.matcher(text).matches();
	}

	/** Whether {@link #convert} applies to the text, which must not be blank. */
	boolean supports(String text) {
		return this.scalar && isBare(text.charAt(0)) && text.length() <= LONGEST;
	}

	/**
	 * Converts text with the conversion service, or else puts it in quotes and reads it
	 * as a JSON string.
	 * @param json reads JSON as the target type, or is {@code null} if no JSON reader is
	 * available
	 * @throws UnreadablePayloadException if neither way gives a value
	 */
	Object convert(String text, @Nullable Function<String, @Nullable Object> json) {
		if (Number.class.isAssignableFrom(this.type)) {
			return number(text);
		}
		boolean date = TemporalAccessor.class.isAssignableFrom(this.type) || Date.class.isAssignableFrom(this.type);
		String clean = date ? DATE_AND_SPACE.matcher(text).replaceFirst("$1T") : text;
		// Bypass the conversion service for ambiguous times. The service reads 01/02/26
		// according to the locale. It also reads a number as milliseconds, whereas
		// Jackson reads it as seconds.
		boolean ambiguous = (date && this.type != Instant.class && !this.type.isEnum()) || (json != null
				&& (date || TemporalAmount.class.isAssignableFrom(this.type)) && NUMBER.matcher(clean).matches());
		Object value = ambiguous ? null : standard(clean);
		if (value != null) {
			this.guesses.check(clean, value, this.target);
			return value;
		}
		if (json == null || !QUOTABLE.matcher(clean).matches()) {
			throw failure("the text is not a value of this type", null);
		}
		value = json.apply('"' + clean + '"');
		if (value == null) {
			throw noValue("Jackson reads the text as null");
		}
		return value;
	}

	private Object number(String text) {
		if (!NUMBER.matcher(text).matches()) {
			throw failure(NOT_FINITE.matcher(text).matches() ? "it is NaN or infinite"
					: "it is not one number with a decimal point and without a unit", null);
		}
		Object value = standard(text);
		if (value == null) {
			throw failure("the number is out of range, or has a fraction that the type cannot hold", null);
		}
		return value;
	}

	private @Nullable Object standard(String text) {
		ConversionService service = (this.service instanceof RouteConversionService route)
				? route.standardFor(this.target) : this.service;
		try {
			return service.convert(text, STRING, this.target);
		}
		catch (ConversionException ex) {
			return null;
		}
	}

	private UnreadablePayloadException noValue(String reason) {
		return failure(reason
				+ ", but a value is required; an Optional or @Nullable parameter of a handler method would take it",
				null)
			.asNoValue();
	}

	private UnreadablePayloadException failure(String reason, @Nullable Exception ex) {
		return PayloadConversion.failure(this.target.getResolvableType().getType(), reason, ex);
	}

}
