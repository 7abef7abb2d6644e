package io.gobridge.mqtt.route.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.TextRules;
import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.jsontype.TypeDeserializer;

import org.springframework.util.ClassUtils;

/**
 * Refuses a value that would change when it is read as a number, a boolean or an array of
 * them, such as 21.9 in a {@code long}.
 */
final class NumberRule extends DelegatingDeserializer {

	private static final Map<Class<?>, Kind> KINDS = Map.ofEntries(Map.entry(Integer.class, Kind.INT),
			Map.entry(Long.class, Kind.LONG), Map.entry(Short.class, Kind.WHOLE),
			Map.entry(BigInteger.class, Kind.WHOLE), Map.entry(AtomicInteger.class, Kind.WHOLE),
			Map.entry(AtomicLong.class, Kind.WHOLE), Map.entry(OptionalInt.class, Kind.WHOLE),
			Map.entry(OptionalLong.class, Kind.WHOLE), Map.entry(BigDecimal.class, Kind.WHOLE),
			Map.entry(OptionalDouble.class, Kind.DOUBLE), Map.entry(Byte.class, Kind.BYTE),
			Map.entry(byte[].class, Kind.OCTETS), Map.entry(ByteBuffer.class, Kind.OCTETS),
			Map.entry(Double.class, Kind.DOUBLE), Map.entry(Float.class, Kind.FLOAT),
			Map.entry(Boolean.class, Kind.BOOLEAN), Map.entry(AtomicBoolean.class, Kind.BOOLEAN));

	private final Kind kind;

	/** The kind whose plain numbers are taken straight from the parser, for speed. */
	private final @Nullable Kind direct;

	private final boolean fractions;

	private NumberRule(ValueDeserializer<?> deserializer, Kind kind, boolean fractions) {
		super(deserializer);
		this.kind = kind;
		this.direct = ClassUtils.isPrimitiveOrWrapper(handledType()) ? kind : null;
		this.fractions = fractions;
	}

	/**
	 * Wraps a deserializer, if there is a rule for its type.
	 * @param fractions whether the application has said what becomes of fractions
	 */
	static ValueDeserializer<?> around(ValueDeserializer<?> deserializer, Class<?> type, boolean fractions) {
		Class<?> element = (type.isArray() && type != byte[].class) ? type.getComponentType() : type;
		Kind kind = KINDS.get(ClassUtils.resolvePrimitiveIfNecessary(element));
		return (kind != null) ? new NumberRule(deserializer, kind, fractions || type == BigDecimal.class)
				: deserializer;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new NumberRule(deserializer, this.kind, this.fractions);
	}

	/** Jackson 3.2 would pass 0 for a missing primitive, although it refuses null. */
	@Override
	public Object getAbsentValue(DeserializationContext context) {
		return handledType().isPrimitive() ? getNullValue(context) : super.getAbsentValue(context);
	}

	@Override
	public Object deserializeWithType(JsonParser parser, DeserializationContext context, TypeDeserializer types) {
		check(parser);
		return super.deserializeWithType(parser, context, types);
	}

	@Override
	public Object deserialize(JsonParser given, DeserializationContext context) {
		JsonParser parser = MemberParser.unwrap(given);
		JsonToken token = parser.currentToken();
		if (token == JsonToken.VALUE_NUMBER_INT && this.direct == Kind.INT) {
			return parser.getIntValue();
		}
		if (token == JsonToken.VALUE_NUMBER_INT && this.direct == Kind.LONG) {
			return parser.getLongValue();
		}
		if (token == JsonToken.VALUE_NUMBER_FLOAT && this.direct == Kind.DOUBLE
				&& Double.isFinite(parser.getDoubleValue())) {
			return parser.getDoubleValue();
		}
		if (token.isBoolean() && this.direct == Kind.BOOLEAN) {
			return token == JsonToken.VALUE_TRUE;
		}
		return read(parser, context, token);
	}

	private Object read(JsonParser parser, DeserializationContext context, JsonToken token) {
		check(parser);
		try {
			return this._delegatee.deserialize((token == JsonToken.START_ARRAY || token == JsonToken.VALUE_NUMBER_FLOAT)
					? new Elements(parser) : parser, context);
		}
		catch (InvalidFormatException | StreamReadException ex) {
			if (this.kind == Kind.OCTETS && token == JsonToken.VALUE_STRING
					&& !(ex instanceof UnexpectedEndOfInputException)) {
				throw new RefusedValueException("text for bytes is not Base64. For another notation, declare a String");
			}
			throw ex;
		}
	}

	private void check(JsonParser parser) {
		JsonToken token = parser.currentToken();
		if (token == null || !(token.isNumeric() || token == JsonToken.VALUE_STRING)) {
			return;
		}
		switch (this.kind) {
			case DOUBLE, FLOAT -> checkDecimal(parser, token);
			case BOOLEAN -> TextRules.checkBoolean(parser.getString());
			default -> checkWhole(parser, token);
		}
	}

	private void checkDecimal(JsonParser parser, JsonToken token) {
		if (token == JsonToken.VALUE_STRING) {
			String text = parser.getString().strip();
			TextRules.checkNumber(text);
			if (TimeRules.isNumber(text)) {
				TextRules.checkRange((this.kind == Kind.FLOAT) ? Float.parseFloat(text) : Double.parseDouble(text),
						text);
			}
		}
		else if (Double.isInfinite((this.kind == Kind.FLOAT) ? parser.getFloatValue() : parser.getDoubleValue())) {
			TextRules.checkRange(Double.POSITIVE_INFINITY, parser.getString());
		}
	}

	/** Works on the text, since asking for a double would change the parser's integer. */
	private void checkWhole(JsonParser parser, JsonToken token) {
		if (token == JsonToken.VALUE_NUMBER_FLOAT && parser.isNaN()) {
			throw new RefusedValueException(
					"it has NaN or an infinite number, which its type cannot hold. Declare a double");
		}
		if (!this.fractions && (token == JsonToken.VALUE_NUMBER_FLOAT || (token == JsonToken.VALUE_STRING
				&& this.kind != Kind.OCTETS && TimeRules.isNumber(parser.getString())))) {
			TextRules.checkFraction(parser.getString());
		}
		if (this.kind == Kind.BYTE) {
			TextRules.checkByte(parser.getString().strip());
		}
	}

	private enum Kind {

		INT, LONG, WHOLE, BYTE, OCTETS, DOUBLE, FLOAT, BOOLEAN

	}

	/**
	 * Checks the elements of a primitive array, which Jackson reads without
	 * deserializers.
	 */
	private final class Elements extends JsonParserDelegate {

		Elements(JsonParser parser) {
			super(parser);
		}

		@Override
		public JsonToken nextToken() {
			JsonToken token = this.delegate.nextToken();
			check(this.delegate);
			return token;
		}

		/** Jackson would round 9007199254740993.0 to a double first. */
		@Override
		public long getValueAsLong() {
			long rounded = super.getValueAsLong();
			return (hasToken(JsonToken.VALUE_NUMBER_FLOAT) && Math.abs((double) rounded) >= 0x1p53)
					? new BigDecimal(getString()).longValue() : rounded;
		}

	}

}
