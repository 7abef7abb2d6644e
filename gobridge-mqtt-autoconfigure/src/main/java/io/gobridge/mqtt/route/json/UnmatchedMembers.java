package io.gobridge.mqtt.route.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import com.fasterxml.jackson.annotation.JsonTypeInfo.As;
import io.gobridge.mqtt.route.payload.Guess;
import io.gobridge.mqtt.route.payload.Place;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.jsontype.TypeDeserializer;

import org.springframework.util.ReflectionUtils;

/**
 * Announces a top-level object that has members but sets no property, or an array that
 * begins with one. Jackson skips unknown members without telling, so their names are read
 * again, but only if no value has shown that a property was set. Thread-safe.
 */
final class UnmatchedMembers {

	private final ObjectReader reader;

	private final RouteWarnings warnings;

	/** The type of the payload, or of its elements. */
	private final JavaType type;

	private final boolean inArray;

	/** By the class of the value, which a type id may choose. */
	private final Map<Class<?>, Optional<Bean>> beans = new ConcurrentHashMap<>();

	UnmatchedMembers(ObjectReader reader, RouteWarnings warnings) {
		JavaType root = reader.getValueType();
		root = root.isReferenceType() ? root.getReferencedType() : root;
		this.reader = reader;
		this.warnings = warnings;
		this.inArray = root.isArrayType() || root.isCollectionLikeType();
		this.type = this.inArray ? root.getContentType() : root;
	}

	/**
	 * Looks at a value that was read without a watched number, boolean, string or time.
	 * @param root the parser's context of the payload, which has been read to its end
	 * @return the value, or a {@link Suspect} with it unless its last member was known
	 */
	Object screen(Object value, TokenStreamContext root, DeserializationContext context) {
		Object object = firstObject(value);
		if (object == null) {
			return value;
		}
		Optional<Bean> known = this.beans.get(object.getClass());
		Bean bean = ((known != null) ? known
				: this.beans.computeIfAbsent(object.getClass(), (actual) -> describe(actual, context)))
			.orElse(null);
		String last = root.currentName();
		if (bean == null || (root.inObject() && (last == null || bean.sets(last)))) {
			return value;
		}
		return this.warnings.isNew(Guess.NO_PROPERTY, bean.place) ? new Suspect(value, bean) : value;
	}

	private @Nullable Object firstObject(Object value) {
		Object content = (value instanceof Optional<?> optional) ? optional.orElse(null) : value;
		if (!this.inArray) {
			return content;
		}
		Collection<?> elements = (content instanceof Object[] array) ? Arrays.asList(array)
				: (content instanceof Collection<?> collection) ? collection : List.of();
		return elements.isEmpty() ? null : elements.iterator().next();
	}

	/** Is empty for a type that takes any member, or that the application reads. */
	private Optional<Bean> describe(Class<?> actual, DeserializationContext context) {
		try {
			TypeDeserializer ids = context.findTypeDeserializer(this.type);
			if (ids != null && !List.of(As.PROPERTY, As.EXISTING_PROPERTY).contains(ids.getTypeInclusion())) {
				return Optional.empty();
			}
			JavaType read = (ids != null) ? context.constructSpecializedType(this.type, actual) : this.type;
			ValueDeserializer<?> deserializer = context.findContextualValueDeserializer(read, null);
			if (!(deserializer instanceof BeanDeserializerBase bean) || bean.hasAnySetter()
					|| bean.getValueInstantiator().canCreateUsingDelegate()) {
				return Optional.empty();
			}
			Set<String> names = bean.isCaseInsensitive() ? new TreeSet<>(String.CASE_INSENSITIVE_ORDER)
					: new HashSet<>();
			bean.collectAllPropertyNamesTo(names);
			bean.creatorProperties().forEachRemaining((property) -> names.add(property.getName()));
			List<String> hidden = names.isEmpty() ? fieldsOf(read.getRawClass()) : List.of();
			return (names.isEmpty() && hidden.isEmpty()) ? Optional.empty()
					: Optional.of(new Bean(Place.payload(read.getRawClass()), names, hidden,
							(ids != null) ? ids.getPropertyName() : null));
		}
		catch (RuntimeException ex) {
			// The value has been read, and a warning is not worth failing it.
			return Optional.empty();
		}
	}

	private static List<String> fieldsOf(Class<?> type) {
		List<String> names = new ArrayList<>();
		ReflectionUtils.doWithFields(type, (field) -> names.add(field.getName()),
				(field) -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic());
		return names;
	}

	/** Reads the names of the members again, and returns the value. */
	Object examine(Suspect suspect, byte[] payload) {
		Bean bean = suspect.bean;
		boolean hasMembers = false;
		Set<String> similar = new TreeSet<>();
		try (JsonParser parser = this.reader.createParser(payload)) {
			for (boolean object = enterObject(parser); object && parser.nextName() != null; parser.skipChildren()) {
				String name = parser.currentName();
				if (!name.equals(bean.typeId)) {
					if (bean.sets(name)) {
						return suspect.value;
					}
					hasMembers = true;
					bean.declared().stream().filter(name::equalsIgnoreCase).forEach(similar::add);
				}
				parser.nextToken();
			}
		}
		catch (JacksonException ex) {
			return suspect.value;
		}
		if (hasMembers) {
			announce(bean, List.copyOf(similar));
		}
		return suspect.value;
	}

	private boolean enterObject(JsonParser parser) {
		JsonToken token = parser.nextToken();
		if (this.reader.getConfig().useRootWrapping()) {
			parser.nextName();
			token = parser.nextToken();
		}
		return ((this.inArray && token == JsonToken.START_ARRAY) ? parser.nextToken()
				: token) == JsonToken.START_OBJECT;
	}

	/** Names only what the type declares: the publisher's names may be data. */
	private void announce(Bean bean, List<String> similar) {
		String problem = "an object had members but set no property, so every value is null or its default";
		if (bean.names.isEmpty()) {
			// Otherwise the type is a mere signal, and is meant to ignore its payload.
			if (!similar.isEmpty()) {
				this.warnings.announce(Guess.NO_PROPERTY, bean.place, problem, "Jackson does not see the fields "
						+ LogText.some(similar) + ". Declare a record, or give them setters or @JsonProperty");
			}
		}
		else if (similar.isEmpty()) {
			this.warnings.announce(Guess.NO_PROPERTY, bean.place, problem,
					"The type has " + LogText.some(bean.names.stream().sorted().toList())
							+ ". Give it the publisher's names and nesting, or map them with @JsonProperty "
							+ "or spring.jackson.property-naming-strategy");
		}
		else {
			this.warnings.announce(Guess.NO_PROPERTY, bean.place, problem, "Only the letter case differs for "
					+ LogText.some(similar) + ". Set spring.jackson.mapper.accept-case-insensitive-properties=true");
		}
	}

	/** A value of which no property is known to be set. */
	record Suspect(Object value, Bean bean) {
	}

	/**
	 * A type that Jackson reads by its properties.
	 *
	 * @param names the members that set one
	 * @param hidden its fields, if it has no property
	 * @param typeId the member that has chosen the type, or {@code null}
	 */
	record Bean(Place place, Set<String> names, List<String> hidden, @Nullable String typeId) {

		boolean sets(String member) {
			return this.names.contains(member) && !member.equals(this.typeId);
		}

		Collection<String> declared() {
			return this.names.isEmpty() ? this.hidden : this.names;
		}

	}

}
