package io.gobridge.mqtt.route.json;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;

/**
 * The names of the properties that the application's types declare. Any other name in a
 * JSON document is payload data, which may be confidential. Thread-safe.
 */
final class DeclaredProperties {

	private final ObjectMapper mapper;

	private final Map<JavaType, Map<String, JavaType>> byOwner = new ConcurrentHashMap<>();

	DeclaredProperties(ObjectMapper mapper) {
		this.mapper = mapper;
	}

	/**
	 * Whether a name in the path of a Jackson exception is a property that its owner
	 * declares.
	 * @param owner the object that has the property, or its class
	 */
	boolean declares(@Nullable Object owner, String name) {
		if (owner == null) {
			return false;
		}
		Class<?> type = (owner instanceof Class<?> given) ? given : owner.getClass();
		return typeOf(this.mapper.constructType(type), name) != null;
	}

	/** The type of a property, or {@code null} if its owner does not declare it. */
	@Nullable JavaType typeOf(JavaType owner, String name) {
		return this.byOwner.computeIfAbsent(owner, this::introspect).get(name);
	}

	private Map<String, JavaType> introspect(JavaType owner) {
		// The map is case-insensitive, because a mapper may be configured to ignore the
		// case of names.
		Map<String, JavaType> types = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
		DeserializationConfig config = this.mapper.deserializationConfig();
		ClassIntrospector introspector = config.classIntrospectorInstance().forOperation(config);
		try {
			AnnotatedClass annotated = introspector.introspectClassAnnotations(owner);
			// Add the fields too, in case the owner is a builder: Jackson finds a
			// builder's properties only through the class that it builds.
			annotated.fields().forEach((field) -> types.put(field.getName(), field.getType()));
			for (BeanPropertyDefinition property : introspector.introspectForDeserialization(owner, annotated)
				.findProperties()) {
				types.put(property.getName(), property.getPrimaryType());
				aliases(config, property)
					.forEach((alias) -> types.put(alias.getSimpleName(), property.getPrimaryType()));
			}
			return types;
		}
		catch (RuntimeException ex) {
			// Introspection may fail, since a type with its own deserializer need not be
			// a valid bean.
			return types;
		}
	}

	private static List<PropertyName> aliases(DeserializationConfig config, BeanPropertyDefinition property) {
		AnnotatedMember member = property.getPrimaryMember();
		List<PropertyName> aliases = (member != null)
				? config.getAnnotationIntrospector().findPropertyAliases(config, member) : null;
		return (aliases != null) ? aliases : List.of();
	}

}
