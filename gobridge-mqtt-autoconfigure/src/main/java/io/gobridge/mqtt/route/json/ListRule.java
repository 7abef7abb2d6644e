package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JacksonStdImpl;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Reads one object as a list of one. The annotation keeps Jackson's fast path for untyped
 * values.
 */
@JacksonStdImpl
final class ListRule extends DelegatingDeserializer {

	ListRule(ValueDeserializer<?> deserializer) {
		super(deserializer);
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new ListRule(deserializer);
	}

	@Override
	public Object deserialize(JsonParser given, DeserializationContext context) {
		JsonParser parser = MemberParser.unwrap(given);
		if (!parser.hasToken(JsonToken.START_OBJECT)) {
			return this._delegatee.deserialize(parser, context);
		}
		// PHP and Lua write an empty array as an object.
		if (parser.nextToken() == JsonToken.END_OBJECT) {
			throw new RefusedValueException(
					"an empty object could be an empty list or an empty element. Declare a JsonNode");
		}
		TokenBuffer array = context.bufferForInputBuffering(parser);
		array.writeStartArray();
		array.writeStartObject();
		for (; parser.hasToken(JsonToken.PROPERTY_NAME); parser.nextToken()) {
			array.copyCurrentStructure(parser);
		}
		array.writeEndObject();
		array.writeEndArray();
		RuleContext.Findings findings = RuleContext.findings(context);
		findings.unmatched = null;
		JsonParser replay = RuleContext.replay(array, parser, context);
		try {
			Object list = this._delegatee.deserialize(replay, context);
			if (findings.unmatched != null) {
				throw new RefusedValueException("an object is neither an array nor one of its elements, which have "
						+ findings.unmatched.describe() + ". Declare a type with the publisher's nesting");
			}
			return list;
		}
		finally {
			RuleContext.endReplay(context);
		}
	}

}
