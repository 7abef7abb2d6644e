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
 * Checks that a converted value matches the type arguments of its target type, for
 * example that a {@code List<Reading>} holds {@code Reading} objects. A converter that
 * only knows the raw class fills the list with maps. Thread-safe.
 */
final class TypeArguments {

	/**
	 * The deepest nesting that is checked, since a bound such as
	 * {@code T extends List<T>} would recurse forever.
	 */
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

	/**
	 * Adds the check of a generic field, unless it is among the fields that have led here
	 * ({@code path}). That happens in a type that refers to itself.
	 */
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
	 * @return a text that names the actual and the declared class, or {@code null} if all
	 * parts match
	 */
	@Nullable String findMisfit(@Nullable Object value) {
		// Any Number fits a numeric type, since Kotlin code converts it to the declared
		// type on access.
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
