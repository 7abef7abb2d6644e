package io.gobridge.mqtt.route.key;

import org.jspecify.annotations.Nullable;

import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.PropertyAccessor;

/** Keeps a {@code deduplicateBy} expression from changing the message that it reads. */
interface ReadOnlyAccessor extends PropertyAccessor {

	@Override
	default boolean canWrite(EvaluationContext context, @Nullable Object target, String name) {
		return false;
	}

	@Override
	default void write(EvaluationContext context, @Nullable Object target, String name, @Nullable Object value)
			throws AccessException {
		throw new AccessException("Read-only");
	}

}
