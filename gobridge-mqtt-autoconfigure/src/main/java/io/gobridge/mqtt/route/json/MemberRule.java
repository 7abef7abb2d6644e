package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.NameTransformer;

/** Reads an object through a {@link MemberParser}, which matches inexact member names. */
final class MemberRule extends DelegatingDeserializer {

	private final BeanDescription description;

	private final DeserializationConfig config;

	/**
	 * Created on first use, since Jackson resolves the properties late. Races do no harm.
	 */
	private @Nullable MemberNames names;

	MemberRule(ValueDeserializer<?> bean, BeanDescription description, DeserializationConfig config) {
		super(bean);
		this.description = description;
		this.config = config;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> bean) {
		return (bean instanceof BeanDeserializerBase) ? new MemberRule(bean, this.description, this.config) : bean;
	}

	/** The members of an unwrapped value are matched as those of its owner. */
	@Override
	@SuppressWarnings("unchecked")
	public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
		ValueDeserializer<?> unwrapping = this._delegatee.unwrappingDeserializer(context, names);
		return (unwrapping == this._delegatee) ? this : (ValueDeserializer<Object>) unwrapping;
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		return read(MemberParser.unwrap(parser), context, null);
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context, Object merged) {
		return read(MemberParser.unwrap(parser), context, merged);
	}

	private Object read(JsonParser parser, DeserializationContext context, @Nullable Object merged) {
		MemberNames names = this.names;
		if (names == null) {
			names = new MemberNames((BeanDeserializerBase) this._delegatee, this.description, this.config);
			this.names = names;
		}
		JsonToken token = parser.currentToken();
		if (names.foreignTree != null && !token.isScalarValue()) {
			throw new RefusedValueException(names.foreignTree);
		}
		MemberParser members = (!names.takesAny
				&& (token == JsonToken.START_OBJECT || token == JsonToken.PROPERTY_NAME))
						? new MemberParser(parser, context, names) : null;
		JsonParser source = (members != null) ? members : parser;
		Object value = (merged != null) ? super.deserialize(source, context, merged)
				: this._delegatee.deserialize(source, context);
		RuleContext.findings(context).unmatched = (members != null && members.end()) ? names : null;
		return value;
	}

}
