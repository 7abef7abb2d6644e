package io.gobridge.mqtt.route.json;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.ValueSerializerModifier;

import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.util.function.SingletonSupplier;

/**
 * Writes payloads as the application's mapper does, with two additions for other JSON
 * libraries, such as Gson. A tree node of such a library is written as the JSON that it
 * represents. A payload class with such a library's annotations causes a warning. The
 * {@link RootElements} keep their type ids. Thread-safe.
 * <p>
 * A mapper that overrides {@code writeValue} or {@code createGenerator} needs its own
 * serializers for those trees.
 */
public final class JsonPayloadWriter implements MessageConverter {

	private static final Logger logger = LoggerFactory.getLogger(JsonPayloadWriter.class);

	private final SingletonSupplier<MessageConverter> converter;

	private final RootElements elements;

	/**
	 * Creates a writer. It copies the mapper when it writes its first payload.
	 */
	public JsonPayloadWriter(JsonMapper mapper) {
		this.converter = SingletonSupplier
			.of(() -> new JacksonJsonMessageConverter(overridesWriting(mapper) ? mapper : extend(mapper)));
		this.elements = new RootElements(mapper);
	}

	/**
	 * Whether the mapper is a subclass that overrides writing. Such a mapper is not
	 * copied, since a copy would lose the overriding methods.
	 */
	private static boolean overridesWriting(JsonMapper mapper) {
		return Stream.of(mapper.getClass().getMethods())
			.anyMatch((method) -> !method.getDeclaringClass().isAssignableFrom(JsonMapper.class)
					&& Set.of("writeValue", "createGenerator").contains(method.getName()));
	}

	private static JsonMapper extend(JsonMapper mapper) {
		JsonMapper.Builder builder = mapper.rebuild();
		// Register the serializers on the factory and not as a module, so that the
		// serializers of the application's modules take precedence.
		return builder
			.serializerFactory(builder.serializerFactory()
				.withAdditionalSerializers(new ForeignTrees.TreeSerializers())
				.withSerializerModifier(new IgnoredAnnotationDetector()))
			.build();
	}

	@Override
	public @Nullable Message<?> toMessage(Object payload, @Nullable MessageHeaders headers) {
		return this.converter.obtain().toMessage(this.elements.withTypeIds(payload), headers);
	}

	/** Always returns {@code null}, since {@link JsonPayloadFormat} reads payloads. */
	@Override
	public @Nullable Object fromMessage(Message<?> message, Class<?> type) {
		return null;
	}

	/**
	 * Warns once about each class with annotations of another JSON library, when Jackson
	 * creates its serializer.
	 */
	private static final class IgnoredAnnotationDetector extends ValueSerializerModifier {

		private static final long serialVersionUID = 1L;

		private final transient Set<Class<?>> seen = ConcurrentHashMap.newKeySet();

		@Override
		public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier description,
				ValueSerializer<?> serializer) {
			Class<?> type = description.getBeanClass();
			String ignored = this.seen.add(type) ? IgnoredAnnotations.describe(type) : null;
			if (ignored != null) {
				logger.warn("A published {} may have other names or values than its receiver expects: {}. {}",
						type.getName(), ignored, IgnoredAnnotations.REMEDY);
			}
			return serializer;
		}

	}

}
