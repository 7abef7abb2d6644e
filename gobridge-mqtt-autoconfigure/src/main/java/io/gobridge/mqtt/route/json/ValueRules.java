package io.gobridge.mqtt.route.json;

import java.time.Duration;
import java.time.OffsetTime;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TreeNode;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Puts the rules for payloads around Jackson's own deserializers, in a copy of the
 * application's mapper. Jackson's switches cannot express them: the one against fractions
 * refuses 21.0, and the one for milliseconds reads seconds as 1970.
 */
final class ValueRules extends ValueDeserializerModifier {

	private static final long serialVersionUID = 1L;

	private final transient ObjectMapper mapper;

	private final transient Predicate<String> configured;

	private ValueRules(ObjectMapper mapper, Predicate<String> configured) {
		this.mapper = mapper;
		this.configured = configured;
	}

	/**
	 * Copies a mapper.
	 * @param configured whether the application has set a property below
	 * {@code spring.jackson}. A mapper does not show that a default was chosen
	 */
	static ObjectMapper addTo(ObjectMapper mapper, Predicate<String> configured) {
		MapperBuilder<?, ?> builder = mapper.rebuild();
		DeserializationConfig config = mapper.deserializationConfig();
		// A modifier on the factory runs after those of all modules, so the application's
		// modifiers still see Jackson's own deserializers.
		// Jackson shows modifiers its deserializers of optional numbers only if they are
		// registered.
		builder
			.deserializerFactory(builder.deserializerFactory()
				.withDeserializerModifier(new ValueRules(mapper, configured))
				.withAdditionalDeserializers(new SimpleDeserializers(Map.of(OptionalInt.class,
						new OptionalIntDeserializer(), OptionalLong.class, new OptionalLongDeserializer(),
						OptionalDouble.class, new OptionalDoubleDeserializer()))));
		if (builder.deserializationContexts().getClass() == DeserializationContexts.DefaultImpl.class) {
			builder.deserializationContexts(new RuleContext.Factory(null, null, null));
		}
		if (!configured.test("datatype.datetime.adjust-dates-to-context-time-zone")) {
			builder.disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
		}
		if (config.getBase64Variant() == Base64Variants.getDefaultVariant()) {
			builder.defaultBase64Variant(config.getBase64Variant().withPaddingAllowed());
		}
		return builder.enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.WRAP_EXCEPTIONS)
			.build();
	}

	static boolean isJacksons(Object deserializer) {
		return deserializer.getClass().getName().startsWith("tools.jackson.databind.");
	}

	@Override
	public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier description,
			ValueDeserializer<?> deserializer) {
		Class<?> type = description.getBeanClass();
		ValueDeserializer<?> refusing = UnreadableTypes.refusing(this.mapper, description, deserializer);
		if (refusing != null) {
			return refusing;
		}
		if (deserializer instanceof BeanDeserializerBase bean) {
			return MemberRule.around(bean, description.get(), this.mapper);
		}
		if (!isJacksons(deserializer)) {
			return deserializer;
		}
		if (TimeRules.appliesTo(type) || type == OffsetTime.class) {
			return new TimeRule(deserializer, this.configured);
		}
		return numbers(type, deserializer);
	}

	@Override
	public ValueDeserializer<?> modifyReferenceDeserializer(DeserializationConfig config, ReferenceType type,
			BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
		return isJacksons(deserializer) ? numbers(type.getRawClass(), deserializer) : deserializer;
	}

	private ValueDeserializer<?> numbers(Class<?> type, ValueDeserializer<?> deserializer) {
		return NumberRule.around(deserializer, type, this.configured.test("deserialization.accept-float-as-int"));
	}

	@Override
	public ValueDeserializer<?> modifyEnumDeserializer(DeserializationConfig config, JavaType type,
			BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
		if (deserializer.getClass() != EnumDeserializer.class) {
			return deserializer;
		}
		ValueDeserializer<?> refusing = UnreadableTypes.refusing(this.mapper, description, deserializer);
		return (refusing != null) ? refusing : EnumRule.around(deserializer, this.mapper, this.configured);
	}

	@Override
	public ValueDeserializer<?> modifyArrayDeserializer(DeserializationConfig config, ArrayType type,
			BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
		return (type.getContentType().isPrimitive() && isJacksons(deserializer))
				? numbers(type.getRawClass(), deserializer) : list(config, type, deserializer);
	}

	@Override
	public ValueDeserializer<?> modifyCollectionDeserializer(DeserializationConfig config, CollectionType type,
			BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
		return list(config, type, deserializer);
	}

	private ValueDeserializer<?> list(DeserializationConfig config, JavaType type, ValueDeserializer<?> deserializer) {
		// A map or a tree would read any envelope as an element.
		JavaType element = type.getContentType();
		boolean readsAny = element.isMapLikeType() || element.isJavaLangObject()
				|| element.isTypeOrSubTypeOf(TreeNode.class);
		return (isJacksons(deserializer) && !readsAny
				&& !config.isEnabled(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
				&& !this.configured.test("deserialization.accept-single-value-as-array")) ? new ListRule(deserializer)
						: deserializer;
	}

	@Override
	public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer keys) {
		// Jackson would misread keys of these types, whereas it only refuses too many of
		// the others.
		boolean misread = Stream.of(Date.class, Calendar.class, Byte.class, Float.class, Double.class)
			.anyMatch(type::isTypeOrSubTypeOf);
		if (!isJacksons(keys) || !(misread || type.isEnumType() || type.isTypeOrSubTypeOf(Temporal.class)
				|| type.hasRawClass(Duration.class))) {
			return keys;
		}
		return new KeyDeserializer() {

			@Override
			public @Nullable Object deserializeKey(String key, DeserializationContext context) {
				try {
					Object value = misread ? null : keys.deserializeKey(key, context);
					if (value != null) {
						return value;
					}
				}
				catch (DatabindException ex) {
					// The rules may read it, and otherwise say why not.
				}
				return context.readValue(parserOf(key, context), type);
			}

		};
	}

	/** Returns a parser that is at a string. */
	static JsonParser parserOf(String text, DeserializationContext context) {
		TokenBuffer buffer = context.bufferForInputBuffering();
		buffer.writeString(text);
		return buffer.asParserOnFirstToken(context);
	}

}
