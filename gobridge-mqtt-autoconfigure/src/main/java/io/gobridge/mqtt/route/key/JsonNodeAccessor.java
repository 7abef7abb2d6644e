package io.gobridge.mqtt.route.key;

import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.IndexAccessor;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypedValue;
import org.springframework.expression.spel.support.SimpleEvaluationContext;

/**
 * Lets a SpEL expression read a {@link JsonNode} like a map or list. Only loaded if
 * Jackson is on the class path.
 */
final class JsonNodeAccessor implements ReadOnlyAccessor, IndexAccessor {

	static SimpleEvaluationContext.Builder context(List<PropertyAccessor> others) {
		JsonNodeAccessor nodes = new JsonNodeAccessor();
		PropertyAccessor[] all = Stream.concat(Stream.of(nodes), others.stream()).toArray(PropertyAccessor[]::new);
		return SimpleEvaluationContext.forPropertyAccessors(all).withIndexAccessors(nodes);
	}

	/** Unwraps a scalar node, so that it gives the same key as a converted value. */
	static @Nullable Object plain(@Nullable Object value) {
		if (!(value instanceof JsonNode node) || node.isContainer()) {
			return value;
		}
		if (node.isNull() || node.isMissingNode()) {
			return null;
		}
		return node.isNumber() ? node.numberValue() : node.asString();
	}

	@Override
	public Class<?>[] getSpecificTargetClasses() {
		return new Class<?>[] { JsonNode.class };
	}

	@Override
	public boolean canRead(EvaluationContext context, @Nullable Object target, String name) {
		return target instanceof JsonNode;
	}

	@Override
	public boolean canRead(EvaluationContext context, Object target, Object index) {
		return target instanceof JsonNode;
	}

	@Override
	public TypedValue read(EvaluationContext context, @Nullable Object target, String name) throws AccessException {
		return child(target, name);
	}

	@Override
	public TypedValue read(EvaluationContext context, Object target, Object index) throws AccessException {
		return child(target, index);
	}

	private static TypedValue child(@Nullable Object target, Object name) throws AccessException {
		if (!(target instanceof JsonNode node)) {
			throw new AccessException("Not a JSON node");
		}
		return new TypedValue(plain((name instanceof Integer index) ? node.get(index) : node.get(name.toString())));
	}

	@Override
	public boolean canWrite(EvaluationContext context, Object target, Object index) {
		return false;
	}

	@Override
	public void write(EvaluationContext context, Object target, Object index, @Nullable Object value)
			throws AccessException {
		throw new AccessException("Read-only");
	}

}
