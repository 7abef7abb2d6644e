package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.Guess;
import io.gobridge.mqtt.route.payload.Place;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;

/**
 * Reads payloads of one type with Jackson, and warns about values that Jackson has had to
 * guess, such as a time without a zone. It detects them by wrapping Jackson's
 * deserializers. The alternative would be to read strictly first, and leniently after a
 * failure. But a custom deserializer that catches exceptions could then return a
 * different result. Thread-safe.
 */
final class CheckingReader {

	private final ObjectReader reader;

	private final RouteWarnings warnings;

	private final Place payload;

	private final UnmatchedMembers members;

	/**
	 * Creates the reader, and warns about annotations of the type that Jackson ignores.
	 * @param mapper a mapper from {@link #withChecks}
	 */
	CheckingReader(ObjectMapper mapper, Type type, RouteWarnings warnings) {
		this.reader = mapper.readerFor(mapper.constructType(type)).withAttribute(CheckingReader.class, this);
		this.warnings = warnings;
		this.payload = Place.payload(type);
		this.members = new UnmatchedMembers(this.reader, warnings);
		String ignored = IgnoredAnnotations.describe(PayloadClasses.of(type));
		if (ignored != null) {
			warnings.announce(Guess.IGNORED_ANNOTATION, this.payload, ignored, IgnoredAnnotations.REMEDY);
		}
	}

	/**
	 * Returns a copy of a mapper with the wrappers that detect guessed values and read
	 * {@link SpacedTimes}. Returns the mapper itself if it is so customized that a copy
	 * might behave differently.
	 */
	static ObjectMapper withChecks(ObjectMapper mapper) {
		if (!mapper.getClass().getName().startsWith("tools.jackson.")) {
			return mapper;
		}
		MapperBuilder<?, ?> builder = mapper.rebuild();
		if (builder.deserializationContexts().getClass() != DeserializationContexts.DefaultImpl.class) {
			return mapper;
		}
		// A modifier that is registered on the factory runs after the modifiers of all
		// modules. The application's modifiers therefore still see Jackson's unwrapped
		// deserializers.
		builder.deserializerFactory(builder.deserializerFactory().withDeserializerModifier(new ScalarModifier()));
		return builder.deserializationContexts(new CheckingContext.Factory(null, null, null))
			.addModule(new SimpleModule(CheckingReader.class.getName()).setDeserializerModifier(new Modifier(mapper)))
			.build();
	}

	/**
	 * Returns the reader that is using a context, or {@code null} if a custom
	 * deserializer has begun a separate read.
	 */
	static @Nullable CheckingReader of(DeserializationContext context) {
		return (context.getAttribute(CheckingReader.class) instanceof CheckingReader checking) ? checking : null;
	}

	/**
	 * Returns Jackson's reader, to create parsers or get the type. To read values, use
	 * {@link #read}.
	 */
	ObjectReader jackson() {
		return this.reader;
	}

	RouteWarnings warnings() {
		return this.warnings;
	}

	UnmatchedMembers members() {
		return this.members;
	}

	/**
	 * Returns the place to name in a warning: the property, or else the whole payload.
	 */
	Place place(@Nullable Place property) {
		return (property != null) ? property : this.payload;
	}

	@Nullable Object read(byte[] payload) {
		Object value = this.reader.readValue(payload);
		return (value instanceof UnmatchedMembers.Suspect suspect) ? this.members.examine(suspect, payload) : value;
	}

	private static boolean isJacksons(Object deserializer) {
		return deserializer.getClass().getName().startsWith("tools.jackson.databind.");
	}

	/**
	 * Wraps Jackson's own deserializers of enums, times and the trees of other JSON
	 * libraries.
	 */
	private static final class Modifier extends ValueDeserializerModifier {

		private static final long serialVersionUID = 1L;

		private final transient CheckingEnumDeserializer.Codes codes;

		Modifier(ObjectMapper mapper) {
			this.codes = new CheckingEnumDeserializer.Codes(mapper);
		}

		@Override
		public ValueDeserializer<?> modifyEnumDeserializer(DeserializationConfig config, JavaType type,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			return (deserializer.getClass() == EnumDeserializer.class)
					? new CheckingEnumDeserializer(deserializer, null, this.codes) : deserializer;
		}

		@Override
		public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			Class<?> type = description.getBeanClass();
			if (!isJacksons(deserializer)) {
				return deserializer;
			}
			if (ForeignTrees.isReadAsBean(deserializer)) {
				return new ForeignTrees.ObjectRefusal(deserializer);
			}
			ValueDeserializer<?> checking = CheckingTimeDeserializer.appliesTo(type)
					? new CheckingTimeDeserializer(deserializer, null, null) : deserializer;
			return SpacedTimes.appliesTo(type) ? new SpacedTimes(checking) : checking;
		}

		@Override
		public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type,
				KeyDeserializer deserializer) {
			if (!isJacksons(deserializer) || !SpacedTimes.appliesTo(type.getRawClass())) {
				return deserializer;
			}
			KeyDeserializer spaced = new SpacedTimes.Keys(deserializer);
			return CheckingTimeDeserializer.appliesTo(type.getRawClass())
					? new CheckingTimeDeserializer.Keys(spaced, null) : spaced;
		}

	}

	/**
	 * Wraps Jackson's own deserializers of numbers, booleans, strings and primitive
	 * arrays.
	 */
	private static final class ScalarModifier extends ValueDeserializerModifier {

		private static final long serialVersionUID = 1L;

		@Override
		public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			return (CheckingScalarDeserializer.appliesTo(description.getBeanClass()) && isJacksons(deserializer))
					? CheckingScalarDeserializer.of(deserializer, null) : deserializer;
		}

		@Override
		public ValueDeserializer<?> modifyArrayDeserializer(DeserializationConfig config, ArrayType type,
				BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
			return (type.getContentType().isPrimitive() && isJacksons(deserializer))
					? CheckingScalarDeserializer.of(deserializer, null) : deserializer;
		}

	}

}
