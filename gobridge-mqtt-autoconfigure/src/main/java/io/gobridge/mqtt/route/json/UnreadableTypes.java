package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.NullifyingDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;

/**
 * Refuses the classes that Jackson would misread, whatever the payload. They are checked
 * when Jackson builds their deserializers, since only Jackson knows which classes it
 * reads as beans. Thread-safe.
 */
final class UnreadableTypes {

	private final Supplier<ObjectMapper> withRules;

	/** Cached, since thousands of routes may share a type. */
	private final Map<Type, Optional<String>> refusals = new ConcurrentHashMap<>();

	UnreadableTypes(Supplier<ObjectMapper> withRules) {
		this.withRules = withRules;
	}

	/** Returns why a route cannot read a type, and the remedy. */
	@Nullable String explain(Type type) {
		return this.refusals.computeIfAbsent(type, (key) -> Optional.ofNullable(build(key))).orElse(null);
	}

	private @Nullable String build(Type type) {
		Set<Class<?>> classes = PayloadClasses.of(type);
		// Building deserializers is slow, and most types give no reason for it.
		if (classes.stream()
			.noneMatch((each) -> PayloadClasses.isProtobuf(each) || IgnoredAnnotations.changeReading(each)
					|| (TimeRules.isDate(each) && TimePattern.isOutsideUtc()))) {
			return null;
		}
		Beans beans = new Beans();
		DeserializationContext context = this.withRules.get()
			.rebuild()
			.addModule(new SimpleModule(Beans.class.getName()).setDeserializerModifier(beans))
			.build()
			._deserializationContext();
		context.setAttribute(UnreadableTypes.class, true);
		Set<Class<?>> subtypes = Set.of();
		try {
			context.findRootValueDeserializer(context.constructType(type));
			// Jackson builds the subtypes of a bean only on demand.
			do {
				subtypes.forEach((subtype) -> context.findRootValueDeserializer(context.constructType(subtype)));
				classes.removeAll(subtypes);
				subtypes = beans.subtypesIn(classes);
			}
			while (!subtypes.isEmpty());
			return null;
		}
		catch (RuntimeException ex) {
			// Any other failure is reported with the messages that it affects.
			return RefusedValueException.explain(ex);
		}
	}

	/** Whether deserializers are built only to check a route's type. */
	static boolean isChecking(DeserializationContext context) {
		return context.getAttribute(UnreadableTypes.class) != null;
	}

	/**
	 * Returns a deserializer that refuses the values of a class, if only another library
	 * can read it and the application has not told Jackson how.
	 * @param mapper the application's mapper
	 * @param deserializer the one that Jackson has built for the class
	 */
	static @Nullable ValueDeserializer<?> refusing(ObjectMapper mapper, BeanDescription.Supplier description,
			ValueDeserializer<?> deserializer) {
		Class<?> type = description.getBeanClass();
		BeanDeserializerBase bean = (deserializer instanceof BeanDeserializerBase base) ? base : null;
		String refusal = null;
		if (bean != null || deserializer instanceof EnumDeserializer) {
			refusal = IgnoredAnnotations.explainDeserializer(description.get(),
					(property) -> bean != null
							&& !description.get().getIgnoredPropertyNames().contains(property.getName())
							&& isLeftToJackson(mapper, bean, property));
		}
		if (bean != null && PayloadClasses.isProtobuf(type) && !takesArguments(bean.getValueInstantiator())
				&& description.get().findProperties().stream().noneMatch(UnreadableTypes::isAnnotatedForReading)) {
			refusal = "Jackson cannot fill " + type.getSimpleName() + ", a class of Protocol Buffers. Add a "
					+ "MessageConverter bean that reads it, such as ProtobufJsonFormatMessageConverter";
		}
		if ((bean != null) ? !canFill(bean) : deserializer instanceof AbstractDeserializer
				&& mapper._deserializationContext().findTypeDeserializer(description.getType()) == null) {
			refusal = (refusal != null) ? refusal : IgnoredAnnotations.explainBuilder(type);
		}
		return (refusal != null) ? new Refusing(deserializer, refusal) : null;
	}

	/** Whether Jackson fills a property, and the application has not said how. */
	private static boolean isLeftToJackson(ObjectMapper mapper, BeanDeserializerBase bean,
			BeanPropertyDefinition definition) {
		SettableBeanProperty property = bean.findProperty(PropertyName.construct(definition.getName()));
		if (property == null || property.hasValueDeserializer()
				|| property.getAnnotation(JsonDeserialize.class) != null) {
			return false;
		}
		JavaType type = property.getType();
		while (type.getContentType() != null) {
			type = type.getContentType();
		}
		// A module's deserializer for all strings or numbers says nothing about this one.
		return type.getRawClass().getPackageName().startsWith("java.")
				|| ValueRules.isJacksons(mapper._deserializationContext().findNonContextualValueDeserializer(type));
	}

	private static boolean isAnnotatedForReading(BeanPropertyDefinition property) {
		return property.isExplicitlyIncluded() && property.couldDeserialize();
	}

	private static boolean takesArguments(ValueInstantiator creator) {
		return creator.canCreateFromObjectWith() || creator.canCreateUsingDelegate()
				|| creator.canCreateUsingArrayDelegate() || creator.canCreateFromString() || creator.canCreateFromInt()
				|| creator.canCreateFromLong() || creator.canCreateFromDouble() || creator.canCreateFromBoolean();
	}

	private static boolean canFill(BeanDeserializerBase bean) {
		return takesArguments(bean.getValueInstantiator()) || (bean.getValueInstantiator().canCreateUsingDefault()
				&& (bean.getPropertyCount() > 0 || bean.hasAnySetter() || MemberNames.hasNoFields(bean.handledType())));
	}

	/**
	 * Fails the start. If a converter of the application has prevented that, refuses each
	 * value.
	 */
	private static final class Refusing extends DelegatingDeserializer {

		private final String refusal;

		Refusing(ValueDeserializer<?> deserializer, String refusal) {
			super(deserializer);
			this.refusal = refusal;
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
			return new Refusing(deserializer, this.refusal);
		}

		@Override
		public void resolve(DeserializationContext context) {
			if (isChecking(context)) {
				throw new RefusedValueException(this.refusal);
			}
			super.resolve(context);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			throw InvalidDefinitionException.from(parser, this.refusal, context.constructType(handledType()))
				.withCause(new RefusedValueException(this.refusal));
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context, Object merged) {
			return deserialize(parser, context);
		}

	}

	/** Collects the classes that Jackson reads without a deserializer of their own. */
	private static final class Beans extends ValueDeserializerModifier {

		private static final long serialVersionUID = 1L;

		private final transient Set<Class<?>> seen = new HashSet<>();

		/** Jackson would build a deserializer for an ignored component of a record. */
		@Override
		public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription.Supplier description,
				BeanDeserializerBuilder builder) {
			SettableBeanProperty[] arguments = builder.getValueInstantiator().getFromObjectArguments(config);
			for (int i = 0; arguments != null && i < arguments.length; i++) {
				if (builder.hasIgnorable(arguments[i].getName())) {
					builder.removeProperty(arguments[i].getFullName());
					arguments[i] = arguments[i].withValueDeserializer(NullifyingDeserializer.instance);
				}
			}
			return builder;
		}

		@Override
		public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			if (deserializer instanceof BeanDeserializerBase || deserializer instanceof AbstractDeserializer) {
				this.seen.add(description.getBeanClass());
			}
			return deserializer;
		}

		Set<Class<?>> subtypesIn(Set<Class<?>> classes) {
			Set<Class<?>> subtypes = new HashSet<>(classes);
			subtypes.removeIf((each) -> this.seen.stream().noneMatch((base) -> base.isAssignableFrom(each)));
			return subtypes;
		}

	}

}
