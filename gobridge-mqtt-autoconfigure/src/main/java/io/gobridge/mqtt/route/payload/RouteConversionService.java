package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Method;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The application's conversion service, with its {@code Converter} beans for what that
 * service cannot convert. Thread-safe.
 */
public final class RouteConversionService implements ConversionService {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	private final ConversionService standard;

	private final SingletonSupplier<ConversionService> beans;

	/**
	 * Creates the service.
	 * @param standard the application's service
	 * @param beans creates a service that has only the beans. Called as late as possible,
	 * since they may depend on the sessions
	 */
	public RouteConversionService(ConversionService standard, Supplier<ConversionService> beans) {
		this.standard = standard;
		this.beans = SingletonSupplier.of(beans);
	}

	/**
	 * Finds a converter from text that the application has written.
	 * @return a service that uses it, or {@code null} if there is none
	 */
	static @Nullable ConversionService ownFor(ConversionService service, TypeDescriptor target) {
		if (target.getType().isAssignableFrom(String.class)) {
			return null;
		}
		if (service instanceof RouteConversionService both) {
			ConversionService beans = both.beans.obtain();
			return beans.canConvert(STRING, target) ? beans : ownFor(both.standard, target);
		}
		// A service only tells its subclasses which converter it chooses.
		Method lookup = ReflectionUtils.findMethod(GenericConversionService.class, "getConverter", TypeDescriptor.class,
				TypeDescriptor.class);
		if (lookup == null || !(service instanceof GenericConversionService)) {
			return null;
		}
		ReflectionUtils.makeAccessible(lookup);
		Object converter = ReflectionUtils.invokeMethod(lookup, service, STRING, target);
		// Adapters name the converter that they wrap.
		return (converter != null && !converter.toString().contains("org.springframework.")) ? service : null;
	}

	@Override
	public boolean canConvert(@Nullable Class<?> source, Class<?> target) {
		return this.standard.canConvert(source, target) || this.beans.obtain().canConvert(source, target);
	}

	@Override
	public boolean canConvert(@Nullable TypeDescriptor source, TypeDescriptor target) {
		return this.standard.canConvert(source, target) || this.beans.obtain().canConvert(source, target);
	}

	@Override
	@SuppressWarnings("unchecked")
	public <T> @Nullable T convert(@Nullable Object value, Class<T> target) {
		return (T) convert(value, TypeDescriptor.forObject(value), TypeDescriptor.valueOf(target));
	}

	@Override
	public @Nullable Object convert(@Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
		try {
			return this.standard.convert(value, source, target);
		}
		catch (ConversionException ex) {
			ConversionService beans = this.beans.obtain();
			if (value == null || !beans.canConvert(source, target)) {
				throw ex;
			}
			return beans.convert(value, source, target);
		}
	}

}
