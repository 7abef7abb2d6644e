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
 * Warns if no member of a payload's top-level JSON object matches a property of the
 * target type. The handler would then get an object with only default values. In an
 * array, the first object is checked.
 * <p>
 * Jackson skips unknown members silently, so the payload is parsed a second time to get
 * their names. The second parse is skipped if the first has already shown that a property
 * was set. Thread-safe.
 */
final class UnmatchedMembers {

	private final ObjectReader reader;

	private final RouteWarnings warnings;

	/** The type of the payload, or of its elements. */
	private final JavaType type;

	private final boolean inArray;

	/**
	 * The properties of each class that has been read. With a polymorphic type id, the
	 * class can differ between payloads.
	 */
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
	 * Makes a quick check, without a second parse, for whether Jackson may have set none
	 * of the value's properties. Called only if Jackson has read no number, boolean,
	 * string, enum or time from the payload.
	 * @param root the parser's context for the top-level object or array, after Jackson
	 * has read it completely
	 * @return a {@link Suspect} if the member names have to be parsed again, otherwise
	 * the value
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

	/**
	 * Finds the properties of a class. The result is empty if they cannot be checked, as
	 * for a type that accepts any member or has a custom deserializer.
	 */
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
			// Skip the check: the payload was read successfully, and must not fail for
			// the sake of a warning.
			return Optional.empty();
		}
	}

	private static List<String> fieldsOf(Class<?> type) {
		List<String> names = new ArrayList<>();
		ReflectionUtils.doWithFields(type, (field) -> names.add(field.getName()),
				(field) -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic());
		return names;
	}

	/**
	 * Parses the member names of the payload again, warns if none matches a property, and
	 * returns the suspect's value.
	 */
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

	/**
	 * Issues the warning. It quotes only names that the type declares, since names from
	 * the payload may be confidential data.
	 */
	private void announce(Bean bean, List<String> similar) {
		String problem = "an object had members but set no property, so every value is null or its default";
		if (bean.names.isEmpty()) {
			// A type without properties may be meant to ignore its payload. So warn only
			// if the payload's members match fields that Jackson does not see.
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

	/**
	 * A deserialized value whose properties may all be unset. The payload has to be
	 * parsed again to find out.
	 */
	record Suspect(Object value, Bean bean) {
	}

	/**
	 * A type that Jackson reads by its properties.
	 *
	 * @param names the names of the JSON members that set a property
	 * @param hidden the names of the type's fields, if Jackson sees no property
	 * @param typeId the name of the member that holds the polymorphic type id, or
	 * {@code null}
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
