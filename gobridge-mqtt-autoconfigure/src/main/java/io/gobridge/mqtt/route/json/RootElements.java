package io.gobridge.mqtt.route.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.std.StdContainerSerializer;

/**
 * Gives the elements of a published collection, array or map the type ids that their
 * classes declare. Jackson takes a type id from the container's element type, which Java
 * erases. Thread-safe.
 */
final class RootElements {

	private final ObjectMapper mapper;

	private final Map<Class<?>, Function<Object, Kind>> kinds = new ConcurrentHashMap<>();

	RootElements(ObjectMapper mapper) {
		this.mapper = mapper;
	}

	/** Returns what to write for a payload, which is the payload if no id is missing. */
	Object withTypeIds(Object payload) {
		return (kindOf(payload) == Kind.CONTAINER && lacksId(payload, 0)) ? copy(payload, 0) : payload;
	}

	private boolean lacksId(@Nullable Object value, int depth) {
		Kind kind = kindOf(value);
		if (value == null || kind != Kind.CONTAINER) {
			return kind == Kind.TYPED;
		}
		for (Object element : elements(value, depth)) {
			if (lacksId(element, depth + 1)) {
				return true;
			}
		}
		return false;
	}

	private Object copy(Object container, int depth) {
		Collection<?> elements = elements(container, depth);
		if (container instanceof Map<?, ?> map) {
			Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
			map.forEach((key, value) -> copy.put(key, element(value, depth + 1)));
			return copy;
		}
		List<@Nullable Object> copy = new ArrayList<>();
		elements.forEach((element) -> copy.add(element(element, depth + 1)));
		return copy;
	}

	private @Nullable Object element(@Nullable Object value, int depth) {
		Kind kind = kindOf(value);
		if (value == null || kind == Kind.OTHER) {
			return value;
		}
		return (kind == Kind.TYPED) ? new Typed(value) : copy(value, depth);
	}

	private Collection<?> elements(Object container, int depth) {
		// A container may contain itself.
		this.mapper.tokenStreamFactory().streamWriteConstraints().validateNestingDepth(depth);
		if (container instanceof Map<?, ?> map) {
			return map.values();
		}
		return (container instanceof Object[] array) ? Arrays.asList(array) : (Collection<?>) container;
	}

	private Kind kindOf(@Nullable Object value) {
		if (value == null) {
			return Kind.OTHER;
		}
		Function<Object, Kind> kind = this.kinds.get(value.getClass());
		return ((kind != null) ? kind : this.kinds.computeIfAbsent(value.getClass(), this::classify)).apply(value);
	}

	private Function<Object, Kind> classify(Class<?> raw) {
		SerializationContext context = this.mapper._serializationContext();
		JavaType type = context.constructType(raw);
		TypeSerializer ids = context.findTypeSerializer(type);
		if (ids != null) {
			for (PropertyWriter property : (Iterable<PropertyWriter>) context.findValueSerializer(type)::properties) {
				// An element may have its id in a property, and would then repeat it.
				if (ids.getTypeInclusion() == JsonTypeInfo.As.PROPERTY
						&& property.getName().equals(ids.getPropertyName())) {
					return (value) -> this.mapper.valueToTree(property.getMember().getValue(value))
						.asString("")
						.equals(ids.getTypeIdResolver().idFromValue(this.mapper._serializationContext(), value))
								? Kind.OTHER : Kind.TYPED;
				}
			}
			return (value) -> Kind.TYPED;
		}
		// A copy would lose a container's own serializer or annotations.
		boolean plain = (type.isTypeOrSubTypeOf(Collection.class) || type.isTypeOrSubTypeOf(Map.class)
				|| type.isTypeOrSubTypeOf(Object[].class)) && context.findTypeSerializer(type.getContentType()) == null
				&& context.findValueSerializer(type) instanceof StdContainerSerializer<?> serializer
				&& ValueRules.isJacksons(serializer)
				&& context.introspectClassAnnotations(type)
					.annotations()
					.noneMatch(
							(annotation) -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class));
		return (value) -> plain ? Kind.CONTAINER : Kind.OTHER;
	}

	private enum Kind {

		/** A value that needs the type id that its class declares. */
		TYPED,

		/** A container whose elements Jackson writes without type ids. */
		CONTAINER,

		OTHER

	}

	/** An element that is written as if it were the whole payload. */
	private record Typed(Object value) implements JacksonSerializable {

		@Override
		public void serialize(JsonGenerator generator, SerializationContext context) {
			context.writeValue(generator, this.value);
		}

		@Override
		public void serializeWithType(JsonGenerator generator, SerializationContext context, TypeSerializer type) {
			serialize(generator, context);
		}

	}

}
