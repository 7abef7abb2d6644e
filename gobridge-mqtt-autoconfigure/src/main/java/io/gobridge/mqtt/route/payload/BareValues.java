package io.gobridge.mqtt.route.payload;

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

	private static final Pattern QUOTABLE = Pattern.compile("[^\"\\\\\\p{Cntrl}]*+");

	/**
	 * The longest text to convert. Jackson has the same limit for numbers, whose
	 * conversion takes quadratic time.
	 */
	static final int LONGEST = 1000;

	private final ConversionService service;

	private final TypeDescriptor target;

	private final Class<?> type;

	private final boolean scalar;

	private final PayloadConversion.Target payload;

	/**
	 * The service that has the application's own converter for the type, or empty if
	 * there is no such converter. The field is {@code null} until the first lookup. It is
	 * not synchronized, since a repeated lookup does no harm.
	 */
	private @Nullable Optional<ConversionService> own;

	BareValues(ConversionService service, PayloadConversion.Target payload) {
		this.service = service;
		this.payload = payload;
		this.target = new TypeDescriptor(ResolvableType.forType(payload.type()), null, null);
		this.type = this.target.getObjectType();
		this.scalar = isScalar(this.type);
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

	boolean isScalar() {
		return this.scalar;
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

	/** Whether {@link #convert} applies to the text, which must not be blank. */
	boolean supports(String text) {
		return hasOwnConverter() || (this.scalar && isBare(text.charAt(0)) && text.length() <= LONGEST);
	}

	/**
	 * Converts text with the application's own converter, if it has one. Otherwise the
	 * conversion service reads it, or Jackson as a JSON string.
	 * @param json reads JSON as the target type, or is {@code null} without Jackson
	 * @return {@code null} if the text stands for no value, as "None" may
	 * @throws UnreadablePayloadException if the text cannot be converted
	 */
	@Nullable Object convert(String text, @Nullable Function<String, @Nullable Object> json) {
		if (hasOwnConverter()) {
			return (json != null && NUMBER.matcher(text).matches()) ? convertNumber(text, json) : convertWithOwn(text);
		}
		boolean number = Number.class.isAssignableFrom(this.type);
		if (number && !NUMBER.matcher(text).matches()) {
			throw this.payload.failure(
					"it is not one number with a decimal point and without a unit. Declare a String and convert it yourself",
					null);
		}
		// Jackson reads times, so that a bare one has the same value as in an object.
		boolean time = !this.type.isEnum()
				&& (TemporalAccessor.class.isAssignableFrom(this.type) || Date.class.isAssignableFrom(this.type));
		boolean jackson = json != null && (time || TemporalAmount.class.isAssignableFrom(this.type))
				&& NUMBER.matcher(text).matches();
		Object value = (jackson || (time && this.type != Instant.class)) ? null
				: standard(time ? TimeRules.withT(text) : text, json != null && this.type.isEnum());
		if (value != null) {
			return value;
		}
		if (number || json == null || !QUOTABLE.matcher(text).matches()) {
			throw this.payload
				.failure(number ? "the number is out of range, or has a fraction that the type cannot hold"
						: "the text is not a value of this type", null);
		}
		return json.apply('"' + text + '"');
	}

	/** A converter for a device's words need not know the numbers that JSON has. */
	private @Nullable Object convertNumber(String text, Function<String, @Nullable Object> json) {
		try {
			Object value = convertWithOwn(text);
			if (value != null || !this.scalar || this.type.isEnum()) {
				return value;
			}
		}
		catch (UnreadablePayloadException ex) {
			if (!this.scalar) {
				throw ex;
			}
		}
		return json.apply(text);
	}

	private @Nullable Object convertWithOwn(String text) {
		boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")
				&& QUOTABLE.matcher(text).region(1, text.length() - 1).matches();
		Object value;
		try {
			value = own().orElseThrow()
				.convert(quoted ? text.substring(1, text.length() - 1) : text, STRING, this.target);
		}
		catch (ConversionException ex) {
			throw this.payload
				.failure("the application's Converter threw " + ClassNames.ofInstance(ex.getMostSpecificCause()), ex);
		}
		// A converter may return null for a document that it does not understand.
		if (value == null && (text.startsWith("{") || text.startsWith("["))) {
			throw this.payload.failure("the application's Converter returned null", null);
		}
		return value;
	}

	/**
	 * Converts text with the conversion service.
	 * @param jacksonDecides whether a refusal is left to Jackson, which knows aliases
	 */
	private @Nullable Object standard(String text, boolean jacksonDecides) {
		try {
			return (this.service instanceof RouteConversionService route) ? route.convertBare(text, this.target)
					: this.service.convert(text, STRING, this.target);
		}
		catch (ConversionException ex) {
			String refusal = RefusedValueException.explain(ex);
			if (refusal != null && !jacksonDecides) {
				throw this.payload.failure(refusal, null);
			}
			return null;
		}
	}

}
