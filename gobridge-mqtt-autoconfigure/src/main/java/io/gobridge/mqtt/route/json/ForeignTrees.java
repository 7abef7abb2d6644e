package io.gobridge.mqtt.route.json;

import java.util.Map;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.ser.Serializers;

/**
 * Recognizes the tree types of other JSON libraries, such as Gson's {@code JsonElement},
 * which Jackson 3 would treat as beans. They are matched by class name, since the
 * libraries are not dependencies. The trees of fastjson are maps and lists, and need no
 * help.
 */
final class ForeignTrees {

	/** The name of each library, by the base class of its tree nodes. */
	private static final Map<String, String> LIBRARIES = Map.of("com.fasterxml.jackson.databind.JsonNode", "Jackson 2",
			"com.google.gson.JsonElement", "Gson", "org.json.JSONObject", "org.json", "org.json.JSONArray", "org.json");

	private ForeignTrees() {
	}

	private static @Nullable String libraryOf(@Nullable Class<?> type) {
		if (type == null) {
			return null;
		}
		String library = LIBRARIES.get(type.getName());
		return (library != null) ? library : libraryOf(type.getSuperclass());
	}

	/**
	 * Returns the cause and the remedy if Jackson has failed to read a tree of another
	 * library.
	 */
	static @Nullable String explain(JacksonException failure) {
		Class<?> type = (failure instanceof MismatchedInputException mismatch) ? mismatch.getTargetType() : null;
		if (failure instanceof InvalidDefinitionException definition && definition.getType() != null) {
			type = definition.getType().getRawClass();
		}
		String library = libraryOf(type);
		return (library != null) ? "Jackson 3 cannot read a tree of " + library
				+ ". Declare a tools.jackson.databind.JsonNode, or add a MessageConverter bean that uses " + library
				: null;
	}

	/**
	 * Whether a deserializer treats another library's tree as a bean. It would then skip
	 * every JSON member, and return an empty tree.
	 */
	static boolean isReadAsBean(ValueDeserializer<?> deserializer) {
		return deserializer instanceof BeanDeserializerBase bean && libraryOf(bean.handledType()) != null
				&& !bean.hasAnySetter() && !bean.getValueInstantiator().canCreateUsingDelegate();
	}

	/**
	 * Refuses to read a JSON object or array into another library's tree as if the tree
	 * were a bean. A scalar is still read, since a constructor of the tree may take it.
	 */
	static final class ObjectRefusal extends DelegatingDeserializer {

		ObjectRefusal(ValueDeserializer<?> bean) {
			super(bean);
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> bean) {
			return new ObjectRefusal(bean);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			if (!parser.currentToken().isScalarValue()) {
				throw MismatchedInputException.from(parser, handledType(),
						"A tree of another JSON library is not a bean");
			}
			return super.deserialize(parser, context);
		}

	}

	/** Gives Jackson 3 a serializer for the trees of other libraries. */
	static final class TreeSerializers extends Serializers.Base {

		@Override
		public @Nullable ValueSerializer<?> findSerializer(SerializationConfig config, JavaType type,
				BeanDescription.Supplier description, JsonFormat.@Nullable Value format) {
			String library = libraryOf(type.getRawClass());
			return (library != null) ? new ForeignTreeSerializer(library) : null;
		}

	}

}
