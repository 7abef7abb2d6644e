package io.gobridge.mqtt.route.json;

import java.util.Iterator;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Writes a JSON tree of another library (see {@link ForeignTrees}), using the JSON from
 * its {@code toString()}. Java objects inside a Jackson 2 tree are written by the Jackson
 * 3 mapper instead. For an object such as an {@code Instant}, the tree's
 * {@code toString()} would print an error message in place of the value.
 */
final class ForeignTreeSerializer extends ValueSerializer<Object> {

	private final String library;

	ForeignTreeSerializer(String library) {
		this.library = library;
	}

	@Override
	public void serialize(Object tree, JsonGenerator generator, SerializationContext context) {
		try {
			write(tree, generator, context);
		}
		catch (RuntimeException ex) {
			throw DatabindException.from(generator,
					"A tree of " + this.library + " cannot be written as JSON. "
							+ "Put only JSON values into it, or add a MessageConverter bean that uses " + this.library,
					ex);
		}
	}

	@Override
	public void serializeWithType(Object tree, JsonGenerator generator, SerializationContext context,
			TypeSerializer ids) {
		serialize(tree, generator, context);
	}

	private static void write(Object node, JsonGenerator generator, SerializationContext context) {
		if (!containsPojo(node)) {
			copy(node.toString(), generator);
		}
		else if (isPojo(node)) {
			context.writeValue(generator, call(node, "getPojo"));
		}
		else if (Boolean.TRUE.equals(call(node, "isArray"))) {
			generator.writeStartArray();
			((Iterable<?>) node).forEach((element) -> write(element, generator, context));
			generator.writeEndArray();
		}
		else {
			Iterator<?> names = (Iterator<?>) Objects.requireNonNull(call(node, "fieldNames"));
			generator.writeStartObject();
			for (Object value : (Iterable<?>) node) {
				generator.writeName((String) names.next());
				write(value, generator, context);
			}
			generator.writeEndObject();
		}
	}

	private static boolean containsPojo(@Nullable Object node) {
		if (!(node instanceof Iterable<?> children)) {
			return false;
		}
		for (Object child : children) {
			if (containsPojo(child)) {
				return true;
			}
		}
		return isPojo(children);
	}

	private static boolean isPojo(Object node) {
		return isJackson2(node, "node.POJONode") && !isJackson2(call(node, "getPojo"), "util.RawValue");
	}

	private static boolean isJackson2(@Nullable Object value, String type) {
		return value != null && value.getClass().getName().equals("com.fasterxml.jackson.databind." + type);
	}

	private static @Nullable Object call(Object node, String method) {
		return ReflectionUtils.invokeMethod(ClassUtils.getMethod(node.getClass(), method), node);
	}

	/**
	 * Copies JSON text token by token, in order to validate it. For example, Gson may
	 * print NaN, which JSON does not allow.
	 */
	private static void copy(String json, JsonGenerator generator) {
		// The toString() of Jackson 2's MissingNode is empty. Write null, as Jackson 2
		// does.
		try (JsonParser parser = JsonMapper.shared().createParser(json.isEmpty() ? "null" : json)) {
			for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
				if (token.isNumeric()) {
					// Copy a number as text, so that it keeps all its digits.
					generator.writeNumber(parser.getString());
				}
				else {
					generator.copyCurrentEvent(parser);
				}
			}
		}
	}

}
