package io.gobridge.mqtt.route.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.route.payload.Place;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JacksonStdImpl;
import tools.jackson.databind.deser.jdk.NumberDeserializers.DoubleDeserializer;
import tools.jackson.databind.deser.jdk.NumberDeserializers.IntegerDeserializer;
import tools.jackson.databind.deser.jdk.NumberDeserializers.LongDeserializer;

import org.springframework.util.ClassUtils;

/**
 * Wraps the deserializer of a number, boolean or string. The wrapper passes the current
 * property and parser to the {@link CheckingContext}, which needs them for its warnings
 * about lossy coercions.
 * <p>
 * That parser can differ from the context's own parser: Jackson buffers the members that
 * precede a polymorphic type id, and reads them again from the buffer. The annotation
 * {@code @JacksonStdImpl} makes Jackson keep the fast paths that it has for its own
 * deserializers.
 */
@JacksonStdImpl
class CheckingScalarDeserializer extends CheckingDeserializer {

	private static final Set<Class<?>> TYPES = Set.of(String.class, Boolean.class, Byte.class, Short.class,
			Integer.class, Long.class, BigInteger.class, BigDecimal.class, Float.class, Double.class,
			AtomicBoolean.class, AtomicInteger.class, AtomicLong.class);

	private CheckingScalarDeserializer(ValueDeserializer<?> deserializer, @Nullable Place property) {
		super(deserializer, property);
	}

	static boolean appliesTo(Class<?> type) {
		return TYPES.contains(ClassUtils.resolvePrimitiveIfNecessary(type));
	}

	/**
	 * Wraps a deserializer. The wrappers for int, long and double read a plain number
	 * directly from the parser, because delegating for each element makes a list of
	 * numbers measurably slower.
	 */
	static CheckingScalarDeserializer of(ValueDeserializer<?> deserializer, @Nullable Place property) {
		if (deserializer.getClass() == IntegerDeserializer.class) {
			return new Ints(deserializer, property);
		}
		if (deserializer.getClass() == LongDeserializer.class) {
			return new Longs(deserializer, property);
		}
		return (deserializer.getClass() == DoubleDeserializer.class) ? new Doubles(deserializer, property)
				: new CheckingScalarDeserializer(deserializer, property);
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return of(deserializer, this.property);
	}

	@Override
	CheckingDeserializer at(ValueDeserializer<?> deserializer, DeserializationContext context,
			@Nullable BeanProperty property) {
		return of(deserializer, placeOf(property));
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		CheckingContext.noteValue(context);
		return delegate(parser, context);
	}

	final Object delegate(JsonParser parser, DeserializationContext context) {
		// The context need not be a CheckingContext: a custom deserializer may cache this
		// wrapper, and use it with the application's own mapper too.
		if (context instanceof CheckingContext checking) {
			checking.begin(parser, this.property);
			try {
				Object value = this._delegatee.deserialize(parser, context);
				if (value instanceof Byte number && number < 0) {
					checking.checkSign(parser);
				}
				return value;
			}
			finally {
				checking.end();
			}
		}
		return this._delegatee.deserialize(parser, context);
	}

	@JacksonStdImpl
	private static final class Ints extends CheckingScalarDeserializer {

		Ints(ValueDeserializer<?> deserializer, @Nullable Place property) {
			super(deserializer, property);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			CheckingContext.noteValue(context);
			return parser.isExpectedNumberIntToken() ? parser.getIntValue() : delegate(parser, context);
		}

	}

	@JacksonStdImpl
	private static final class Longs extends CheckingScalarDeserializer {

		Longs(ValueDeserializer<?> deserializer, @Nullable Place property) {
			super(deserializer, property);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			CheckingContext.noteValue(context);
			return parser.isExpectedNumberIntToken() ? parser.getLongValue() : delegate(parser, context);
		}

	}

	@JacksonStdImpl
	private static final class Doubles extends CheckingScalarDeserializer {

		Doubles(ValueDeserializer<?> deserializer, @Nullable Place property) {
			super(deserializer, property);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			CheckingContext.noteValue(context);
			return parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? parser.getDoubleValue() : delegate(parser, context);
		}

	}

}
