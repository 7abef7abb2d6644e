package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks what erasure hides: that a {@code List<Reading>} holds readings. A converter
 * that is only told the class fills it with maps. Thread-safe.
 */
final class TypeArguments {

	/** A bound such as {@code T extends List<T>} never ends. */
	private static final int MAX_DEPTH = 6;

	private final Class<?> expected;

	private final int depth;

	private final List<Part> parts = new ArrayList<>();

	TypeArguments(ResolvableType type) {
		this(type, Set.of(), 0);
	}

	private TypeArguments(ResolvableType type, Set<Field> path, int depth) {
		this.depth = depth;
		this.expected = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
		if (type.isArray() && type.getComponentType().hasGenerics()) {
			add(type.getComponentType(), path, (array) -> Arrays.asList((Object[]) array));
		}
		else if (type.hasGenerics() && depth < MAX_DEPTH) {
			addParts(type, path);
		}
	}

	private void addParts(ResolvableType type, Set<Field> path) {
		if (Collection.class.isAssignableFrom(this.expected)) {
			add(type.asCollection().getGeneric(0), path, (collection) -> (Collection<?>) collection);
		}
		else if (Map.class.isAssignableFrom(this.expected)) {
			add(type.asMap().getGeneric(1), path, (map) -> ((Map<?, ?>) map).values());
		}
		else if (this.expected == Optional.class) {
			add(type.getGeneric(0), path, (optional) -> ((Optional<?>) optional).stream().toList());
		}
		else {
			ReflectionUtils.doWithFields(this.expected, (field) -> addField(field, type, path),
					(field) -> !Modifier.isStatic(field.getModifiers()) && !(field.getGenericType() instanceof Class));
		}
	}

	/** Each field once on a path, since a type may refer to itself. */
	private void addField(Field field, ResolvableType owner, Set<Field> path) {
		if (!path.contains(field) && field.trySetAccessible()) {
			Set<Field> longer = new HashSet<>(path);
			longer.add(field);
			add(ResolvableType.forField(field, owner), longer,
					(value) -> Collections.singleton(ReflectionUtils.getField(field, value)));
		}
	}

	private void add(ResolvableType type, Set<Field> path, Function<Object, Collection<?>> values) {
		if (type.toClass() != Object.class) {
			this.parts.add(new Part(new TypeArguments(type, path, this.depth + 1), values));
		}
	}

	/**
	 * Finds a part of a value that has another class than its type declares.
	 * @return the two classes in words, or {@code null} if all fit
	 */
	@Nullable String findMisfit(@Nullable Object value) {
		// Kotlin reads any Number as the one that it declares.
		if (value == null || (value instanceof Number && Number.class.isAssignableFrom(this.expected))) {
			return null;
		}
		if (!this.expected.isInstance(value)) {
			return "a " + value.getClass().getTypeName() + " in place of a " + this.expected.getTypeName();
		}
		for (Part part : this.parts) {
			for (Object each : part.values.apply(value)) {
				String misfit = part.type.findMisfit(each);
				if (misfit != null) {
					return misfit;
				}
			}
		}
		return null;
	}

	private record Part(TypeArguments type, Function<Object, Collection<?>> values) {
	}

}
