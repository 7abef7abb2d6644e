package io.gobridge.mqtt.route.json;

import java.util.Map;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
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
	 * Returns why a type cannot be read, and the remedy, if it is a tree of another
	 * library.
	 */
	static @Nullable String explain(Class<?> type) {
		String library = libraryOf(type);
		return (library != null) ? "Jackson 3 cannot read a tree of " + library
				+ ". Declare a tools.jackson.databind.JsonNode, or add a MessageConverter bean that uses " + library
				: null;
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
