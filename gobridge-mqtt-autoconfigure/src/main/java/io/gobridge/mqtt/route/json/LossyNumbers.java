package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.FormatSchema;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.InjectableValues;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.deser.DeserializerCache;
import tools.jackson.databind.deser.DeserializerFactory;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/**
 * Warns once for each reader when Jackson takes a number for the position of an enum
 * constant, cuts off a fraction, or reads a time in the wrong unit. It only watches:
 * reading strictly first could change the result of a deserializer that catches
 * exceptions. The exception is NaN, which it keeps from becoming the integer 0.
 */
final class LossyNumbers {

	private static final Logger logger = LoggerFactory.getLogger(LossyNumbers.class);

	private final String owner;

	private final AtomicBoolean position = new AtomicBoolean();

	private final AtomicBoolean fraction = new AtomicBoolean();

	private final AtomicBoolean time = new AtomicBoolean();

	private LossyNumbers(String owner) {
		this.owner = owner;
	}

	/**
	 * Returns a copy of a mapper that can be watched and reads {@link SpacedTimes}, or
	 * itself if a copy may differ.
	 */
	static ObjectMapper watchable(ObjectMapper mapper) {
		if (!mapper.getClass().getName().startsWith("tools.jackson.")) {
			return mapper;
		}
		MapperBuilder<?, ?> builder = mapper.rebuild();
		if (builder.deserializationContexts().getClass() != DeserializationContexts.DefaultImpl.class) {
			return mapper;
		}
		return builder.deserializationContexts(new Contexts(null, null, null))
			.addModule(new SimpleModule(LossyNumbers.class.getName()).setDeserializerModifier(new Modifier(mapper)))
			.build();
	}

	/** Creates a watched reader of a {@link #watchable} mapper. */
	static ObjectReader reader(ObjectMapper mapper, Type type, String owner) {
		return mapper.readerFor(mapper.constructType(type)).withAttribute(LossyNumbers.class, new LossyNumbers(owner));
	}

	private void position(Class<?> type) {
		if (!this.position.get() && this.position.compareAndSet(false, true)) {
			logger.warn(
					"{} read a number as the position of a constant in {}, counting from 0, which the publisher may "
							+ "not mean. Map the numbers with @JsonValue, or refuse them with "
							+ "spring.jackson.datatype.enum.fail-on-numbers-for-enums=true; this is logged once",
					this.owner, type.getName());
		}
	}

	private void decimal(Class<?> type, JsonParser parser) {
		if (!this.fraction.get() && parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
				&& Double.parseDouble(parser.getString()) % 1 != 0 && this.fraction.compareAndSet(false, true)) {
			logger.warn("{} cut the fraction off a number to read it as {}. Declare a double or BigDecimal, or refuse "
					+ "such numbers with spring.jackson.deserialization.accept-float-as-int=false; this is logged once",
					this.owner, type.getSimpleName());
		}
	}

	boolean hasWarnedOfTime() {
		return this.time.get();
	}

	void time(Class<?> type, String when, String remedy) {
		if (this.time.compareAndSet(false, true)) {
			logger.warn("{} read a number as a time {} ({}), so the publisher probably counts in another unit. {}; "
					+ "this is logged once", this.owner, when, type.getSimpleName(), remedy);
		}
	}

	private static final class Contexts extends DeserializationContexts {

		private static final long serialVersionUID = 1L;

		Contexts(@Nullable TokenStreamFactory streams, @Nullable DeserializerFactory factory,
				@Nullable DeserializerCache cache) {
			super(streams, factory, cache);
		}

		@Override
		protected DeserializationContexts forMapper(Object mapper, TokenStreamFactory streams,
				DeserializerFactory factory, DeserializerCache cache) {
			return new Contexts(streams, factory, cache);
		}

		@Override
		public DeserializationContextExt createContext(DeserializationConfig config, FormatSchema schema,
				InjectableValues values) {
			return new Context(this._streamFactory, this._deserializerFactory, this._cache, config, schema, values);
		}

	}

	/** Jackson only asks it about values that have another shape than their type. */
	@SuppressWarnings("unchecked") // Jackson's own readTree
	private static final class Context extends DeserializationContextExt {

		Context(TokenStreamFactory streams, DeserializerFactory factory, DeserializerCache cache,
				DeserializationConfig config, FormatSchema schema, InjectableValues values) {
			super(streams, factory, cache, config, schema, values);
		}

		@Override
		public CoercionAction findCoercionAction(LogicalType kind, Class<?> type, CoercionInputShape shape) {
			CoercionAction action = super.findCoercionAction(kind, type, shape);
			if (action == CoercionAction.TryConvert && kind == LogicalType.Integer && shape == CoercionInputShape.Float
					&& getAttribute(LossyNumbers.class) instanceof LossyNumbers watcher) {
				if (getParser().isNaN()) {
					return CoercionAction.Fail;
				}
				watcher.decimal(type, getParser());
			}
			return action;
		}

	}

	private static final class Modifier extends ValueDeserializerModifier {

		private static final long serialVersionUID = 1L;

		private final ObjectMapper mapper;

		/** Whether the position of a constant is also its name, code or alias. */
		private final transient Map<Enum<?>, Boolean> named = new ConcurrentHashMap<>();

		Modifier(ObjectMapper mapper) {
			this.mapper = mapper;
		}

		@Override
		public ValueDeserializer<?> modifyEnumDeserializer(DeserializationConfig config, JavaType type,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			return (deserializer.getClass() == EnumDeserializer.class) ? new Positions(deserializer, this)
					: deserializer;
		}

		@Override
		public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			Class<?> type = description.getBeanClass();
			ValueDeserializer<?> watched = EpochTimeWatch.appliesTo(type, deserializer)
					? new EpochTimeWatch(deserializer) : deserializer;
			return SpacedTimes.appliesTo(type, deserializer) ? new SpacedTimes(watched) : watched;
		}

		@Override
		public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type,
				KeyDeserializer deserializer) {
			return SpacedTimes.appliesTo(type.getRawClass(), deserializer) ? new SpacedTimes.Keys(deserializer)
					: deserializer;
		}

		boolean isNamedByPosition(Enum<?> constant) {
			return this.named.computeIfAbsent(constant, (key) -> {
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

	/** Sees positions with and without quotes. */
	private static final class Positions extends DelegatingDeserializer {

		private final Modifier enums;

		Positions(ValueDeserializer<?> deserializer, Modifier enums) {
			super(deserializer);
			this.enums = enums;
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
			return new Positions(deserializer, this.enums);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			Object value = super.deserialize(parser, context);
			if (value instanceof Enum<?> constant && isPosition(parser, constant.ordinal())
					&& context.getAttribute(LossyNumbers.class) instanceof LossyNumbers watcher
					&& !watcher.position.get() && !this.enums.isNamedByPosition(constant)) {
				watcher.position(constant.getDeclaringClass());
			}
			return value;
		}

		private static boolean isPosition(JsonParser parser, int ordinal) {
			if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
				return parser.getNumberType() == JsonParser.NumberType.INT && parser.getIntValue() == ordinal;
			}
			String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : "";
			return !text.isEmpty() && Character.isDigit(text.charAt(0)) && text.equals(Integer.toString(ordinal));
		}

	}

}
