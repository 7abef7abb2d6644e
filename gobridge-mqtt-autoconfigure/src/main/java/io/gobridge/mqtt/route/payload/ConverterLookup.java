package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.converter.ConverterFactory;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.format.Parser;
import org.springframework.format.Printer;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the converter or formatter that a conversion service chooses. This needs
 * reflection, because Spring's method for the lookup is protected.
 */
final class ConverterLookup {

	private ConverterLookup() {
	}

	/**
	 * Looks up a conversion.
	 * @return the converter or formatter as it was registered, or {@code null} if there
	 * is none or the service does not support the lookup
	 */
	static @Nullable Object find(ConversionService service, TypeDescriptor source, TypeDescriptor target) {
		Method lookup = ReflectionUtils.findMethod(GenericConversionService.class, "getConverter", TypeDescriptor.class,
				TypeDescriptor.class);
		if (lookup == null || !(service instanceof GenericConversionService)) {
			return null;
		}
		ReflectionUtils.makeAccessible(lookup);
		Object converter = ReflectionUtils.invokeMethod(lookup, service, source, target);
		return (converter != null) ? unwrap(converter) : null;
	}

	static boolean isFormatter(@Nullable Object converter) {
		return (converter instanceof Parser || converter instanceof Printer) && !(converter instanceof Converter);
	}

	/**
	 * Returns the converter or formatter as it was registered. Spring's conversion
	 * services wrap it in an adapter, which is a nested class of the service.
	 */
	private static Object unwrap(Object converter) {
		Class<?> outer = converter.getClass().getEnclosingClass();
		if (outer == null || !ConversionService.class.isAssignableFrom(outer)) {
			return converter;
		}
		List<Object> wrapped = new ArrayList<>();
		ReflectionUtils.doWithFields(converter.getClass(), (field) -> {
			Object value = field.trySetAccessible() ? field.get(converter) : null;
			if (value != null && Stream.of(Converter.class, ConverterFactory.class, Parser.class, Printer.class)
				.anyMatch((kind) -> kind.isInstance(value))) {
				wrapped.add(value);
			}
		});
		return wrapped.isEmpty() ? converter : wrapped.get(0);
	}

}
