package io.gobridge.mqtt.route.json;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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

	private final Map<Class<?>, Set<String>> byOwner = new ConcurrentHashMap<>();

	DeclaredProperties(ObjectMapper mapper) {
		this.mapper = mapper;
	}

	/**
	 * Whether a name in the path of a Jackson exception is a property that its owner
	 * declares.
	 * @param owner the object that has the property, or its class
	 */
	boolean declares(@Nullable Object owner, String name) {
		return owner != null && this.byOwner
			.computeIfAbsent((owner instanceof Class<?> given) ? given : owner.getClass(), this::introspect)
			.contains(name);
	}

	private Set<String> introspect(Class<?> type) {
		// A mapper may be configured to ignore the case of names.
		Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
		JavaType owner = this.mapper.constructType(type);
		DeserializationConfig config = this.mapper.deserializationConfig();
		ClassIntrospector introspector = config.classIntrospectorInstance().forOperation(config);
		try {
			AnnotatedClass annotated = introspector.introspectClassAnnotations(owner);
			// Add the fields too, in case the owner is a builder: Jackson finds a
			// builder's properties only through the class that it builds.
			annotated.fields().forEach((field) -> names.add(field.getName()));
			for (BeanPropertyDefinition property : introspector.introspectForDeserialization(owner, annotated)
				.findProperties()) {
				names.add(property.getName());
				aliases(config, property).forEach((alias) -> names.add(alias.getSimpleName()));
			}
			return names;
		}
		catch (RuntimeException ex) {
			// Introspection may fail, since a type with its own deserializer need not be
			// a valid bean.
			return names;
		}
	}

	private static List<PropertyName> aliases(DeserializationConfig config, BeanPropertyDefinition property) {
		AnnotatedMember member = property.getPrimaryMember();
		List<PropertyName> aliases = (member != null)
				? config.getAnnotationIntrospector().findPropertyAliases(config, member) : null;
		return (aliases != null) ? aliases : List.of();
	}

}
