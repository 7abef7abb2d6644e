package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/**
 * The fields of a JSON object, in order and with any duplicates. Needs Jackson.
 *
 * @param fields none for blank text, the literal {@code null} or invalid text
 * @param problem where the text is invalid, or {@code null} if it is valid
 * @param invalidField the field in or after which the text is invalid, if any
 */
record JsonFields(List<Field> fields, @Nullable String problem, @Nullable String invalidField) {

	/** A corrected payload is a long string, and the body already has a size limit. */
	private static final JsonFactory JSON = JsonFactory.builder()
		.streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
		.build();

	static JsonFields of(String json) {
		try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
			try {
				return new JsonFields(read(parser, json), null, null);
			}
			catch (JacksonException ex) {
				// Jackson's message is left out, since it can quote a payload.
				return new JsonFields(List.of(), "at character " + parser.currentLocation().getCharOffset(),
						outermostName(parser.streamReadContext()));
			}
		}
	}

	private static List<Field> read(JsonParser parser, String json) {
		List<Field> fields = new ArrayList<>();
		JsonToken first = parser.nextToken();
		if (first == JsonToken.START_OBJECT) {
			while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
				String name = parser.currentName();
				JsonToken type = parser.nextToken();
				fields.add(new Field(name, type.name(), text(parser, json)));
			}
		}
		else if (first != null && first != JsonToken.VALUE_NULL) {
			throw new StreamReadException(parser, "Not an object");
		}
		if (parser.nextToken() != null) {
			throw new StreamReadException(parser, "A second value");
		}
		return fields;
	}

	private static @Nullable String text(JsonParser parser, String json) {
		if (parser.currentToken().isScalarValue()) {
			return parser.getValueAsString();
		}
		int start = (int) parser.currentTokenLocation().getCharOffset();
		return json.substring(start, (int) parser.skipChildren().currentLocation().getCharOffset());
	}

	private static @Nullable String outermostName(TokenStreamContext context) {
		return (context.getNestingDepth() > 1) ? outermostName(context.getParent()) : context.currentName();
	}

	/**
	 * One field.
	 *
	 * @param name its name
	 * @param type the name of the {@link JsonToken} that begins its value
	 * @param text the content of a string, the JSON text of any other value, or
	 * {@code null} for a JSON null
	 */
	record Field(String name, String type, @Nullable String text) {
	}

}
