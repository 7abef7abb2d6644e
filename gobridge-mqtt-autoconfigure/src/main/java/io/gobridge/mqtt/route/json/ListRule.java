package io.gobridge.mqtt.route.json;

import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Reads one object as a list of one, unless it may be an envelope around the elements.
 */
final class ListRule extends DelegatingDeserializer {

	ListRule(ValueDeserializer<?> deserializer) {
		super(deserializer);
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new ListRule(deserializer);
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		ValueDeserializer<?> list = super.createContextual(context, property);
		return (findFormatFeature(context, property, handledType(),
				JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY) != null) ? list.getDelegatee() : list;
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
		List<String> nested = new ArrayList<>();
		for (; parser.hasToken(JsonToken.PROPERTY_NAME); parser.nextToken()) {
			String member = parser.currentName();
			array.writeName(member);
			if (parser.nextToken().isStructStart()) {
				nested.add(member);
			}
			array.copyCurrentStructure(parser);
		}
		array.writeEndObject();
		array.writeEndArray();
		RuleContext.Findings findings = RuleContext.findings(context);
		findings.last = null;
		JsonParser replay = RuleContext.replay(array, parser, context);
		try {
			Object list = this._delegatee.deserialize(replay, context);
			MemberParser element = findings.last;
			if ((element != null) ? element.isUnmatched() || !nested.stream().allMatch(element::hasUsed)
					: !nested.isEmpty()) {
				throw new RefusedValueException("an object is neither an array nor one of its elements"
						+ ((element != null) ? ", which have " + element.names.describe() : "")
						+ ". Declare a type with the publisher's nesting. If it is one element, set "
						+ "spring.jackson.deserialization.accept-single-value-as-array=true");
			}
			return list;
		}
		finally {
			RuleContext.endReplay(context);
		}
	}

}
