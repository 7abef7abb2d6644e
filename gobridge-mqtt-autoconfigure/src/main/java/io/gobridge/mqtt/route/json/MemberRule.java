package io.gobridge.mqtt.route.json;

import java.util.Set;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.NameTransformer;

import org.springframework.util.ClassUtils;

/** Reads an object through a {@link MemberParser}, which matches inexact member names. */
final class MemberRule extends DelegatingDeserializer {

	private final BeanDescription description;

	private final ObjectMapper mapper;

	/** The members that the referring property ignores. */
	private final Set<String> ignored;

	/**
	 * Created on first use, since Jackson resolves the properties late. Races do no harm.
	 */
	private @Nullable MemberNames names;

	private MemberRule(ValueDeserializer<?> bean, BeanDescription description, ObjectMapper mapper,
			Set<String> ignored) {
		super(bean);
		this.ignored = ignored;
		this.description = description;
		this.mapper = mapper;
	}

	static ValueDeserializer<?> around(BeanDeserializerBase bean, BeanDescription description, ObjectMapper mapper) {
		MemberRule rule = new MemberRule(bean, description, mapper, Set.of());
		return (ClassUtils.isInnerClass(description.getBeanClass()) && bean instanceof BeanDeserializer inner)
				? new OfInnerClass(inner, rule) : rule;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> bean) {
		return with(bean, this.ignored);
	}

	private ValueDeserializer<?> with(ValueDeserializer<?> bean, Set<String> ignored) {
		return (bean instanceof BeanDeserializerBase) ? new MemberRule(bean, this.description, this.mapper, ignored)
				: bean;
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		ValueDeserializer<?> contextual = super.createContextual(context, property);
		JsonIgnoreProperties ignored = (property != null) ? property.getAnnotation(JsonIgnoreProperties.class) : null;
		return (ignored != null && contextual instanceof MemberRule rule)
				? with(rule._delegatee, JsonIgnoreProperties.Value.from(ignored).findIgnoredForDeserialization())
				: contextual;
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
			names = new MemberNames((BeanDeserializerBase) this._delegatee, this.description, context, this.ignored,
					this.mapper);
			this.names = names;
		}
		JsonToken token = parser.currentToken();
		if (names.foreignTree != null && !token.isScalarValue()) {
			throw new RefusedValueException(names.foreignTree);
		}
		MemberParser members = (!names.delegates
				&& (token == JsonToken.START_OBJECT || token == JsonToken.PROPERTY_NAME))
						? new MemberParser(parser, context, names) : null;
		JsonParser source = (members != null) ? members : parser;
		try {
			Object object = (merged != null) ? super.deserialize(source, context, merged)
					: (members != null && names.plain != null && names.plain.suits(context))
							? names.plain.read(members, context) : this._delegatee.deserialize(source, context);
			if (members != null) {
				members.checkFields(object);
			}
			return object;
		}
		catch (StreamReadException ex) {
			if (members != null) {
				members.locate(ex, handledType());
			}
			throw ex;
		}
		finally {
			if (members != null) {
				members.end();
			}
			RuleContext.findings(context).last = members;
		}
	}

	/**
	 * Jackson gives an inner class its outer object only if it has a bean deserializer.
	 */
	private static final class OfInnerClass extends BeanDeserializer {

		private final ValueDeserializer<Object> rule;

		OfInnerClass(BeanDeserializer bean, ValueDeserializer<Object> rule) {
			super(bean);
			this.rule = rule;
		}

		@Override
		public void resolve(DeserializationContext context) {
			this.rule.resolve(context);
		}

		@Override
		public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
			return new OfInnerClass(this, (MemberRule) this.rule.createContextual(context, property));
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			return this.rule.deserialize(parser, context);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context, Object inner) {
			return this.rule.deserialize(parser, context, inner);
		}

	}

}
