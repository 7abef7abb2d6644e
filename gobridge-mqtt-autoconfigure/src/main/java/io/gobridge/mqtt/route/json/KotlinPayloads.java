package io.gobridge.mqtt.route.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import java.util.List;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.KotlinDetector;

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
		try {
			return PayloadClasses.of(type)
				.stream()
				.filter(KotlinPayloads::needsModule)
				.map(Class::getName)
				.sorted()
				.toList();
		}
		catch (RuntimeException | LinkageError ex) {
			// Reflection fails if a constructor refers to a class that is not on the
			// class path.
			logger.debug("The payload type {} cannot be inspected", type, ex);
			return List.of();
		}
	}

	/**
	 * Whether Jackson needs its Kotlin module for a class, because a constructor has
	 * default values, or parameters whose names Java's reflection cannot see.
	 */
	private static boolean needsModule(Class<?> type) {
		if (!KotlinDetector.isKotlinType(type) || type.isEnum()) {
			return false;
		}
		for (Constructor<?> constructor : type.getDeclaredConstructors()) {
			int count = constructor.getParameterCount();
			// For default values, Kotlin generates a synthetic constructor whose last
			// parameters are an int bit mask and a marker.
			if (constructor.isSynthetic() ? count > 2 && constructor.getParameterTypes()[count - 2] == int.class
					: count > 0 && !constructor.getParameters()[0].isNamePresent()
							&& constructor.getParameterAnnotations()[0].length == 0) {
				return true;
			}
		}
		return false;
	}

}
