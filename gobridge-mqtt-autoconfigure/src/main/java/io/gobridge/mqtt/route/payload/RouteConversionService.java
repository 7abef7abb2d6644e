package io.gobridge.mqtt.route.payload;

import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts with the application's conversion service, and falls back on the application's
 * {@code Converter} beans. The application's formatters are meant for localized text that
 * people read and type, so they are avoided for JDK types and enums. Dates and times are
 * the exception: for these, {@code convert} tries the application's formatters first.
 * Thread-safe.
 */
public final class RouteConversionService implements ConversionService {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	private final ConversionService application;

	private final ConversionService defaults;

	private final SingletonSupplier<ConversionService> converters;

	private final SingletonSupplier<ConversionService> convertersAndFormatters;

	private final Function<Object, @Nullable String> beanNames;

	private final Map<TypePair, Optional<Class<?>>> formattedTypes = new ConcurrentReferenceHashMap<>();

	/**
	 * Creates the service. The suppliers are called as late as possible, since the
	 * converter beans may themselves depend on the MQTT sessions.
	 * @param application the application's service
	 * @param defaults a service with only Spring's default converters and formatters
	 * @param converters creates a service that has only the converter beans
	 * @param convertersAndFormatters creates a service that has the converter and
	 * formatter beans
	 * @param beanNames finds the name of a converter or formatter that is a bean
	 */
	public RouteConversionService(ConversionService application, ConversionService defaults,
			Supplier<ConversionService> converters, Supplier<ConversionService> convertersAndFormatters,
			Function<Object, @Nullable String> beanNames) {
		this.application = application;
		this.defaults = defaults;
		this.converters = SingletonSupplier.of(converters);
		this.convertersAndFormatters = SingletonSupplier.of(convertersAndFormatters);
		this.beanNames = beanNames;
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

	/** Names the converter that {@link #ownFor} finds, for a log line. */
	String describeOwn(TypeDescriptor target) {
		ConversionService own = ownFor(target);
		Object converter = (own != null) ? ConverterLookup.find(own, STRING, target) : null;
		if (converter == null) {
			return "the application's converter from String";
		}
		String name = this.beanNames.apply(converter);
		return (name != null) ? "the bean '" + name + "'"
				: "the converter " + converter.getClass().getName() + " of the bean 'conversionService'";
	}

	/** Returns the service that has only Spring's default converters and formatters. */
	ConversionService defaults() {
		return this.defaults;
	}

	/**
	 * Returns the service that converts a payload of unquoted text if the application has
	 * no converter for the type. Normally that is the application's service. If that
	 * service would use a formatter for a JDK type or enum, the default service is
	 * returned instead.
	 */
	ConversionService standardFor(TypeDescriptor target) {
		return (formattedType(STRING, target) != null) ? this.defaults : this.application;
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
			return convertWithService(value, source, target);
		}
		catch (ConversionException ex) {
			ConversionService beans = beansFor(target);
			if (value == null || !beans.canConvert(source, target)) {
				throw ex;
			}
			return beans.convert(value, source, target);
		}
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

	static @Nullable TypeDescriptor elementOf(TypeDescriptor type) {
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
