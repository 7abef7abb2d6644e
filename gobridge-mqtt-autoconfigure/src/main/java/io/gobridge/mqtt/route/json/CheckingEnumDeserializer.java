package io.gobridge.mqtt.route.json;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.route.payload.Guess;
import io.gobridge.mqtt.route.payload.Place;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.EnumFeature;

/**
 * Warns about a number, with or without quotes, that Jackson has read as the ordinal of
 * an enum constant.
 */
final class CheckingEnumDeserializer extends CheckingDeserializer {

	private final Codes codes;

	CheckingEnumDeserializer(ValueDeserializer<?> deserializer, @Nullable Place property, Codes codes) {
		super(deserializer, property);
		this.codes = codes;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new CheckingEnumDeserializer(deserializer, this.property, this.codes);
	}

	@Override
	CheckingDeserializer at(ValueDeserializer<?> deserializer, DeserializationContext context,
			@Nullable BeanProperty property) {
		return new CheckingEnumDeserializer(deserializer, placeOf(property), this.codes);
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		CheckingContext.noteValue(context);
		Object value = this._delegatee.deserialize(parser, context);
		if (value instanceof Enum<?> constant && isPosition(parser, constant.ordinal())) {
			check(constant, CheckingReader.of(context));
		}
		return value;
	}

	private void check(Enum<?> constant, @Nullable CheckingReader reader) {
		if (reader != null && reader.warnings().isNew(Guess.ENUM_POSITION, reader.place(this.property))
				&& !this.codes.mapsOrdinal(constant)) {
			reader.warnings()
				.announce(Guess.ENUM_POSITION, reader.place(this.property),
						"a number was read as the position of a constant in " + constant.getDeclaringClass().getName()
								+ ", counting from 0, which the publisher may not mean",
						"Map the numbers with @JsonValue, or refuse them with "
								+ "spring.jackson.datatype.enum.fail-on-numbers-for-enums=true");
		}
	}

	private static boolean isPosition(JsonParser parser, int ordinal) {
		if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
			return parser.getNumberType() == JsonParser.NumberType.INT && parser.getIntValue() == ordinal;
		}
		String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString().trim() : "";
		return !text.isEmpty() && Character.isDigit(text.charAt(0)) && text.equals(Integer.toString(ordinal));
	}

	/**
	 * Finds out whether the application has explicitly mapped a number to an enum
	 * constant, as its name, code or alias.
	 */
	static final class Codes {

		private final ObjectMapper mapper;

		private final Map<Enum<?>, Boolean> mapped = new ConcurrentHashMap<>();

		Codes(ObjectMapper mapper) {
			this.mapper = mapper;
		}

		/**
		 * Whether the constant's ordinal is also its explicit name, code or alias, in
		 * which case no warning is needed.
		 */
		boolean mapsOrdinal(Enum<?> constant) {
			return this.mapped.computeIfAbsent(constant, (key) -> {
				try {
					return constant == this.mapper.readerFor(constant.getDeclaringClass())
						.with(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
						.readValue("\"" + constant.ordinal() + "\"");
				}
				catch (RuntimeException ex) {
					return false;
				}
			});
		}

	}

}
