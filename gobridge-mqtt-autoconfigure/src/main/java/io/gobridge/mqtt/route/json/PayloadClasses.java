package io.gobridge.mqtt.route.json;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.ReflectionUtils;

/**
 * Finds the classes that a payload of some type can contain. Of the JDK's, it finds only
 * dates and calendars.
 */
final class PayloadClasses {

	private static final Logger logger = LoggerFactory.getLogger(PayloadClasses.class);

	private final Set<Class<?>> found = new HashSet<>();

	private PayloadClasses() {
	}

	static Set<Class<?>> of(Type type) {
		PayloadClasses classes = new PayloadClasses();
		classes.add(type);
		return classes.found;
	}

	/** Whether a class is a message of Protocol Buffers, which is no dependency. */
	static boolean isProtobuf(Class<?> type) {
		return type.getSuperclass() != null && (type.getName().equals("com.google.protobuf.AbstractMessageLite")
				|| isProtobuf(type.getSuperclass()));
	}

	private void add(Type type) {
		if (type instanceof ParameterizedType generic) {
			add(generic.getRawType());
			addArguments(generic);
		}
		else if (type instanceof GenericArrayType array) {
			add(array.getGenericComponentType());
		}
		else if (type instanceof WildcardType wildcard) {
			add(wildcard.getUpperBounds()[0]);
		}
		else if (type instanceof Class<?> raw) {
			if (raw.isArray()) {
				add(raw.getComponentType());
			}
			else if (TimeRules.isDate(raw)) {
				this.found.add(raw);
			}
			else if (!raw.getPackageName().startsWith("java.") && this.found.add(raw) && !raw.isEnum()
					&& !isProtobuf(raw)) {
				addParts(raw);
			}
		}
	}

	private void addArguments(@Nullable Type type) {
		if (type instanceof ParameterizedType generic) {
			Stream.of(generic.getActualTypeArguments()).forEach(this::add);
		}
	}

	private void addParts(Class<?> type) {
		try {
			for (Class<?> level = type; level != null; level = level.getSuperclass()) {
				addArguments(level.getGenericSuperclass());
			}
			ReflectionUtils.doWithFields(type, (field) -> {
				add(field.getGenericType());
				addSubtypes(field.getAnnotation(JsonSubTypes.class));
			}, (field) -> !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()));
			addSubtypes(type.getAnnotation(JsonSubTypes.class));
			if (type.isSealed()) {
				Stream.of(type.getPermittedSubclasses()).forEach(this::add);
			}
		}
		catch (RuntimeException | LinkageError ex) {
			// Reflection fails if a field refers to a class that is not on the class
			// path.
			logger.debug("The payload type {} cannot be inspected", type, ex);
		}
	}

	private void addSubtypes(@Nullable JsonSubTypes subtypes) {
		if (subtypes != null) {
			Stream.of(subtypes.value()).forEach((subtype) -> add(subtype.value()));
		}
	}

}
