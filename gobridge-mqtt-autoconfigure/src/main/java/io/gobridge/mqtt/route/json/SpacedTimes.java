package io.gobridge.mqtt.route.json;

import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Reads a time that has a space in place of its {@code T}, as RFC 3339 allows and SQL
 * writes it. The space is only replaced after Jackson has refused the text, so that a
 * custom date pattern keeps its meaning.
 */
final class SpacedTimes extends DelegatingDeserializer {

	private static final Pattern DATE_AND_SPACE = Pattern.compile("^\\s*+(\\d{4}-\\d\\d-\\d\\d) (?=\\d)");

	SpacedTimes(ValueDeserializer<?> deserializer) {
		super(deserializer);
	}

	static boolean appliesTo(Class<?> type) {
		return Temporal.class.isAssignableFrom(type) || Date.class.isAssignableFrom(type)
				|| Calendar.class.isAssignableFrom(type);
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new SpacedTimes(deserializer);
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		CheckingContext.noteValue(context);
		String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : "";
		try {
			return super.deserialize(parser, context);
		}
		catch (DatabindException refusal) {
			String standard = withT(text, refusal);
			try (TokenBuffer buffer = context.bufferForInputBuffering(parser)) {
				buffer.writeString(standard);
				return super.deserialize(buffer.asParserOnFirstToken(context), context);
			}
			catch (JacksonException ex) {
				throw refusal;
			}
		}
	}

	private static String withT(String text, DatabindException refusal) {
		Matcher date = DATE_AND_SPACE.matcher(text);
		if (!date.find()) {
			throw refusal;
		}
		return date.replaceFirst("$1T");
	}

	/** Reads times with a space in the keys of a map. */
	static final class Keys extends KeyDeserializer {

		private final KeyDeserializer deserializer;

		Keys(KeyDeserializer deserializer) {
			this.deserializer = deserializer;
		}

		@Override
		public @Nullable Object deserializeKey(String key, DeserializationContext context) {
			try {
				return this.deserializer.deserializeKey(key, context);
			}
			catch (DatabindException refusal) {
				return this.deserializer.deserializeKey(withT(key, refusal), context);
			}
		}

	}

}
