package io.gobridge.mqtt.route.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Warns of payload types that Jackson misreads without its Kotlin module.
 */
final class KotlinPayloads {

	private static final Logger logger = LoggerFactory.getLogger(KotlinPayloads.class);

	private KotlinPayloads() {
	}

	static void check(JsonMapper mapper, Type type, String owner) {
		if (!KotlinDetector.isKotlinPresent()) {
			return;
		}
		List<String> affected = affected(type);
		if (!affected.isEmpty() && mapper.deserializationConfig()
			.getAnnotationIntrospector()
			.allIntrospectors()
			.stream()
			.noneMatch((introspector) -> introspector.getClass().getName().contains(".module.kotlin."))) {
			logger.warn("{} reads the Kotlin classes {}, but the JsonMapper has no Kotlin module, so it knows neither "
					+ "their default values nor what may be null. Add tools.jackson.module:jackson-module-kotlin, and "
					+ "register it with a mapper of your own", owner, affected);
		}
	}

	private static List<String> affected(Type type) {
		Set<Class<?>> classes = new HashSet<>();
		try {
			collect(ResolvableType.forType(type), classes);
			return classes.stream().filter(KotlinPayloads::needsModule).map(Class::getName).sorted().toList();
		}
		catch (RuntimeException | LinkageError ex) {
			// A field may name a class of a library that is absent.
			logger.debug("The payload type {} cannot be inspected", type, ex);
			return List.of();
		}
	}

	private static void collect(ResolvableType type, Set<Class<?>> classes) {
		Class<?> raw = type.toClass();
		if (type.isArray()) {
			collect(type.getComponentType(), classes);
		}
		else if (raw.getName().startsWith("java.") || classes.add(raw)) {
			// Only declared arguments: a bound such as E extends Enum<E> never ends.
			if (type.getType() instanceof ParameterizedType) {
				List.of(type.getGenerics()).forEach((argument) -> collect(argument, classes));
			}
			if (!raw.getName().startsWith("java.") && !raw.isEnum()) {
				ReflectionUtils.doWithFields(raw, (field) -> collect(ResolvableType.forField(field), classes),
						(field) -> !Modifier.isStatic(field.getModifiers())
								&& !Modifier.isTransient(field.getModifiers()));
			}
		}
	}

	/** Whether a constructor has default values, or parameters without names. */
	private static boolean needsModule(Class<?> type) {
		if (!KotlinDetector.isKotlinType(type) || type.isEnum()) {
			return false;
		}
		for (Constructor<?> constructor : type.getDeclaredConstructors()) {
			int count = constructor.getParameterCount();
			// For default values, the compiler appends a bit mask and a marker.
			if (constructor.isSynthetic() ? count > 2 && constructor.getParameterTypes()[count - 2] == int.class
					: count > 0 && !constructor.getParameters()[0].isNamePresent()
							&& constructor.getParameterAnnotations()[0].length == 0) {
				return true;
			}
		}
		return false;
	}

}
