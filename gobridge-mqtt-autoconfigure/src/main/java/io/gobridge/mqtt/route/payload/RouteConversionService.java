package io.gobridge.mqtt.route.payload;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.format.annotation.NumberFormat;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts with the application's conversion service, and falls back on the application's
 * {@code Converter} beans. The application's formatters are meant for localized text that
 * people read and type, so they are avoided for JDK types and enums. Dates and times are
 * the exception: for these, {@code convert} tries the application's formatters first.
 * What Spring's own converters read is subject to the {@link TextRules}. Thread-safe.
 */
public final class RouteConversionService implements ConversionService {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	private final ConversionService application;

	private final ConversionService defaults;

	private final SingletonSupplier<ConversionService> converters;

	private final SingletonSupplier<ConversionService> convertersAndFormatters;

	private final @Nullable ZoneId zone;

	private final Map<TypePair, Optional<Class<?>>> formattedTypes = new ConcurrentReferenceHashMap<>();

	private final Map<Class<?>, Boolean> ownNotations = new ConcurrentReferenceHashMap<>();

	/**
	 * Creates the service. The suppliers are called as late as possible, since the
	 * converter beans may themselves depend on the MQTT sessions.
	 * @param application the application's service
	 * @param defaults a service with only Spring's default converters and formatters
	 * @param converters creates a service that has only the converter beans
	 * @param convertersAndFormatters creates a service that has the converter and
	 * formatter beans
	 * @param zone the zone that the application has named for payloads, if any
	 */
	public RouteConversionService(ConversionService application, ConversionService defaults,
			Supplier<ConversionService> converters, Supplier<ConversionService> convertersAndFormatters,
			@Nullable ZoneId zone) {
		this.application = application;
		this.defaults = defaults;
		this.converters = SingletonSupplier.of(converters);
		this.convertersAndFormatters = SingletonSupplier.of(convertersAndFormatters);
		this.zone = zone;
	}

	/**
	 * Finds a converter from text that the application has registered, as a bean or with
	 * its service.
	 * @return a service that uses it, or {@code null} if there is none
	 */
	@Nullable ConversionService ownFor(TypeDescriptor target) {
		if (target.getType().isAssignableFrom(String.class)) {
			return null;
		}
		ConversionService beans = beansFor(target);
		if (beans.canConvert(STRING, target)) {
			return beans;
		}
		Object chosen = ConverterLookup.find(this.application, STRING, target);
		if (chosen == null || isBuiltIn(chosen, target)) {
			return null;
		}
		return (ConverterLookup.isFormatter(chosen) && isJdkTypeOrEnum(target)) ? null : this.application;
	}

	/**
	 * Converts a bare payload for whose type the application has no converter. The
	 * application's formatters for JDK types and enums are avoided.
	 */
	@Nullable Object convertBare(String text, TypeDescriptor target) {
		ConversionService service = (formattedType(STRING, target) != null) ? this.defaults : this.application;
		return byRules(text, target, false, (clean) -> service.convert(clean, STRING, target));
	}

	@Override
	public boolean canConvert(@Nullable Class<?> source, Class<?> target) {
		return canConvert((source != null) ? TypeDescriptor.valueOf(source) : null, TypeDescriptor.valueOf(target));
	}

	@Override
	public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
		return this.application.canConvert(source, target) || beansFor(target).canConvert(source, target);
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> @Nullable T convert(@Nullable Object value, Class<T> target) {
		return (T) convert(value, TypeDescriptor.forObject(value), TypeDescriptor.valueOf(target));
	}

	@Override
	public @Nullable Object convert(@Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
		try {
			return convertByRules(value, source, target);
		}
		catch (ConversionException ex) {
			ConversionService beans = beansFor(target);
			if (value == null || !beans.canConvert(source, target)) {
				throw ex;
			}
			return beans.convert(value, source, target);
		}
	}

	private @Nullable Object convertByRules(@Nullable Object value, @Nullable TypeDescriptor source,
			TypeDescriptor target) {
		TypeDescriptor element = elementOf(target);
		if (value != null && element != null && target.getType() == Optional.class) {
			return Optional.ofNullable(convert(value, source, element));
		}
		if (!(value instanceof String || value instanceof List)
				|| !TextRules.appliesTo(((element != null) ? element : target).getObjectType())) {
			return convertWithService(value, source, target);
		}
		// A header has a list of values if its user property is repeated.
		if (element != null) {
			List<?> texts = (value instanceof List<?> list) ? list
					: List.of(StringUtils.commaDelimitedListToStringArray(value.toString()));
			return this.defaults.convert(texts.stream()
				.map((text) -> convert((text instanceof String each) ? each.trim() : text,
						TypeDescriptor.forObject(text), element))
				.toList(), target);
		}
		Object first = (value instanceof List<?> list && !list.isEmpty()) ? list.get(0) : value;
		return (first instanceof String text)
				? byRules(text, target, hasOwnNotation(target.getObjectType()),
						(clean) -> convertWithService(clean, STRING, target))
				: convertWithService(value, source, target);
	}

	private @Nullable Object byRules(String text, TypeDescriptor target, boolean own,
			Function<String, @Nullable Object> usual) {
		if (!TextRules.appliesTo(target.getObjectType()) || target.hasAnnotation(DateTimeFormat.class)
				|| target.hasAnnotation(NumberFormat.class)) {
			return usual.apply(text);
		}
		try {
			if (own) {
				return this.application.convert(text, STRING, target);
			}
		}
		catch (ConversionException ex) {
			// The text is not in the application's notation, and may be in a standard
			// one.
		}
		try {
			return TextRules.read(target.getObjectType(), text, this.zone, usual);
		}
		catch (RefusedValueException | DateTimeException ex) {
			throw new ConversionFailedException(STRING, target, text, ex);
		}
	}

	/**
	 * Whether the application's service reads a type in another way than Spring's own.
	 */
	private boolean hasOwnNotation(Class<?> target) {
		return this.ownNotations.computeIfAbsent(target, (type) -> {
			Object chosen = ConverterLookup.find(this.application, STRING, TypeDescriptor.valueOf(type));
			if (chosen == null || (ConverterLookup.isFormatter(chosen) && !isTime(type))) {
				return false;
			}
			// A pattern that is set on Spring's own formatter shows only in its output.
			Object sample = (isTime(type) && this.defaults.canConvert(type, String.class)) ? TimeRules.sample(type)
					: null;
			return !isBuiltIn(chosen, TypeDescriptor.valueOf(type)) || (sample != null && !Objects
				.equals(this.application.convert(sample, String.class), this.defaults.convert(sample, String.class)));
		});
	}

	private @Nullable Object convertWithService(@Nullable Object value, @Nullable TypeDescriptor source,
			TypeDescriptor target) {
		Class<?> formatted = (source != null) ? formattedType(source, target) : null;
		if (formatted == null || !this.defaults.canConvert(source, target)) {
			return this.application.convert(value, source, target);
		}
		if (!isTime(formatted)) {
			return this.defaults.convert(value, source, target);
		}
		// For times, try the application's formatter first. The default formatters could
		// swap the day and month of a value that is written in the application's format.
		try {
			return this.application.convert(value, source, target);
		}
		catch (ConversionException ex) {
			return this.defaults.convert(value, source, target);
		}
	}

	private ConversionService beansFor(TypeDescriptor target) {
		return (isJdkTypeOrEnum(target) ? this.converters : this.convertersAndFormatters).obtain();
	}

	/**
	 * Returns the target type, or its element type, if that is a JDK type or enum which
	 * the application's service would convert with a formatter. Otherwise {@code null}.
	 */
	private @Nullable Class<?> formattedType(TypeDescriptor source, TypeDescriptor target) {
		return this.formattedTypes
			.computeIfAbsent(new TypePair(source, target),
					(types) -> Optional.ofNullable(findFormattedType(types.source, types.target)))
			.orElse(null);
	}

	private @Nullable Class<?> findFormattedType(TypeDescriptor source, TypeDescriptor target) {
		Object chosen = ConverterLookup.find(this.application, source, target);
		if (ConverterLookup.isFormatter(chosen)) {
			return (isJdkTypeOrEnum(source) && isJdkTypeOrEnum(target)) ? target.getObjectType() : null;
		}
		TypeDescriptor element = elementOf(target);
		if (chosen == null || element == null || !isBuiltIn(chosen, target)) {
			return null;
		}
		// The only collection that is converted is a header with several values, so its
		// elements are strings.
		return findFormattedType(source.isCollection() ? STRING : source, element);
	}

	/**
	 * Whether a converter is Spring's own: it is in the package of one of Spring's
	 * conversion services, or the default service chooses the same class.
	 */
	private boolean isBuiltIn(Object converter, TypeDescriptor target) {
		Package home = converter.getClass().getPackage();
		if (home == DefaultConversionService.class.getPackage() || home == this.defaults.getClass().getPackage()) {
			return true;
		}
		Object standard = ConverterLookup.find(this.defaults, STRING, target);
		return standard != null && standard.getClass() == converter.getClass();
	}

	private static @Nullable TypeDescriptor elementOf(TypeDescriptor type) {
		if (type.getType() == Optional.class) {
			return new TypeDescriptor(type.getResolvableType().getGeneric(), null, type.getAnnotations());
		}
		return (type.isArray() || type.isCollection()) ? type.getElementTypeDescriptor() : null;
	}

	private static boolean isJdkTypeOrEnum(TypeDescriptor type) {
		ClassLoader loader = type.getType().getClassLoader();
		return loader == null || loader == ClassLoader.getPlatformClassLoader() || type.getType().isEnum();
	}

	private static boolean isTime(Class<?> type) {
		return Stream.of(TemporalAccessor.class, TemporalAmount.class, Date.class, Calendar.class)
			.anyMatch((time) -> time.isAssignableFrom(type));
	}

	private record TypePair(TypeDescriptor source, TypeDescriptor target) {
	}

}
