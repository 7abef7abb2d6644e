package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.Guess;
import io.gobridge.mqtt.route.payload.Place;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.FormatSchema;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonParser.NumberType;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.InjectableValues;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.deser.DeserializerCache;
import tools.jackson.databind.deser.DeserializerFactory;
import tools.jackson.databind.type.LogicalType;

/**
 * Jackson's context for reading one payload, extended to warn about lossy coercions, such
 * as 1.5 to an integer or 2 to a boolean. Jackson consults the context for each value
 * whose shape differs from its target type, also in arrays. Values are read as usual,
 * except that NaN fails instead of becoming the integer 0.
 */
@SuppressWarnings("unchecked") // For readTree, which is inherited from Jackson
final class CheckingContext extends DeserializationContextExt {

	private @Nullable JsonParser scalar;

	private @Nullable Place property;

	/**
	 * Whether a scalar value has been read, which proves that a member of the payload has
	 * matched a property.
	 */
	private boolean hasValue;

	private CheckingContext(TokenStreamFactory streams, DeserializerFactory factory, DeserializerCache cache,
			DeserializationConfig config, FormatSchema schema, InjectableValues values) {
		super(streams, factory, cache, config, schema, values);
	}

	static void noteValue(DeserializationContext context) {
		if (context instanceof CheckingContext checking) {
			checking.hasValue = true;
		}
	}

	void begin(JsonParser scalar, @Nullable Place property) {
		this.scalar = scalar;
		this.property = property;
	}

	void end() {
		this.scalar = null;
	}

	/**
	 * Reads the payload, and wraps the result in an {@link UnmatchedMembers.Suspect} if
	 * it is possible that none of its properties was set.
	 */
	@Override
	public @Nullable Object readRootValue(JsonParser parser, JavaType type, ValueDeserializer<Object> deserializer,
			@Nullable Object valueToUpdate) {
		TokenStreamContext root = parser.streamReadContext();
		Object value = super.readRootValue(parser, type, deserializer, valueToUpdate);
		if (this.hasValue || value == null || root.inRoot() || type.isMapLikeType()) {
			return value;
		}
		CheckingReader reader = CheckingReader.of(this);
		return (reader != null) ? reader.members().screen(value, root, this) : value;
	}

	@Override
	public CoercionAction findCoercionAction(LogicalType kind, Class<?> type, CoercionInputShape shape) {
		CoercionAction action = super.findCoercionAction(kind, type, shape);
		if (action != CoercionAction.TryConvert) {
			return action;
		}
		JsonParser parser = (this.scalar != null) ? this.scalar : getParser();
		if (kind == LogicalType.Integer && shape == CoercionInputShape.Float) {
			if (CheckingReader.of(this) != null && parser.isNaN()) {
				return CoercionAction.Fail;
			}
			checkFraction(parser, type);
		}
		else if (kind == LogicalType.Boolean && shape == CoercionInputShape.Integer) {
			checkBoolean(parser);
		}
		return action;
	}

	private void checkFraction(JsonParser parser, Class<?> type) {
		CheckingReader reader = awaiting(Guess.FRACTION);
		// Parse the text here: getDoubleValue() would change the integer that the parser
		// returns next.
		if (reader != null && parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
				&& (parser.isNaN() || Double.parseDouble(parser.getString()) % 1 != 0)) {
			reader.warnings()
				.announce(Guess.FRACTION, place(reader),
						"the fraction was cut off a number to read it as " + type.getSimpleName(),
						"Declare a double or BigDecimal, or refuse such numbers with "
								+ "spring.jackson.deserialization.accept-float-as-int=false");
		}
	}

	private void checkBoolean(JsonParser parser) {
		boolean code = parser.hasToken(JsonToken.VALUE_NUMBER_INT) && (parser.getNumberType() != NumberType.INT
				? !parser.getString().matches("[01]") : (parser.getIntValue() & ~1) != 0);
		CheckingReader reader = code ? awaiting(Guess.BOOLEAN_NUMBER) : null;
		if (reader != null) {
			reader.warnings()
				.announce(Guess.BOOLEAN_NUMBER, place(reader), "a number other than 0 and 1 was read as true",
						"Declare an int, or an enum that maps the publisher's codes with @JsonValue");
		}
	}

	/**
	 * Called when a negative byte was read. Warns if the payload had a number from 128 to
	 * 255, which Jackson accepts and wraps around.
	 */
	void checkSign(JsonParser parser) {
		CheckingReader reader = parser.getValueAsString("-").strip().startsWith("-") ? null
				: awaiting(Guess.UNSIGNED_BYTE);
		if (reader != null) {
			reader.warnings()
				.announce(Guess.UNSIGNED_BYTE, place(reader), "a number above 127 was read as a negative byte",
						"Declare an int");
		}
	}

	/**
	 * Returns the current reader if this kind of guess still needs a warning for the
	 * current property. Returns {@code null} if it needs none, or if there is no reader.
	 */
	private @Nullable CheckingReader awaiting(Guess guess) {
		CheckingReader reader = CheckingReader.of(this);
		return (reader != null && reader.warnings().isNew(guess, place(reader))) ? reader : null;
	}

	private Place place(CheckingReader reader) {
		return reader.place((this.scalar != null) ? this.property : null);
	}

	/** Makes a mapper create a {@link CheckingContext} for each read. */
	static final class Factory extends DeserializationContexts {

		private static final long serialVersionUID = 1L;

		Factory(@Nullable TokenStreamFactory streams, @Nullable DeserializerFactory factory,
				@Nullable DeserializerCache cache) {
			super(streams, factory, cache);
		}

		@Override
		protected DeserializationContexts forMapper(Object mapper, TokenStreamFactory streams,
				DeserializerFactory factory, DeserializerCache cache) {
			return new Factory(streams, factory, cache);
		}

		@Override
		public DeserializationContextExt createContext(DeserializationConfig config, FormatSchema schema,
				InjectableValues values) {
			return new CheckingContext(this._streamFactory, this._deserializerFactory, this._cache, config, schema,
					values);
		}

	}

}
