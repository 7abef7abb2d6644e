package io.gobridge.mqtt.route.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.gobridge.mqtt.route.payload.PayloadConversion;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The fields of a class that Jackson does not fill under their names, although no
 * annotation says so. Examples are Lombok's {@code boolean isOnline}, whose property is
 * {@code online}, and a final list. Thread-safe.
 */
final class HiddenFields {

	/** The annotations of JPA and Spring Data for fields that no publisher fills. */
	private static final Set<String> PERSISTENCE = Set.of("GeneratedValue", "Version", "Transient");

	/** The fields, by the {@link Spelling#letters} of their names. */
	private final Map<String, Hidden> fields = new HashMap<>();

	/** The properties without a field of their own, which may fill any field. */
	private final List<String> indirect;

	private final ValueInstantiator instantiator;

	private final ObjectMapper mapper;

	/**
	 * Finds the fields.
	 * @param ignored whether the class leaves out a member on purpose
	 */
	HiddenFields(BeanDescription description, ValueInstantiator instantiator, ObjectMapper mapper,
			Predicate<String> ignored) {
		this.instantiator = instantiator;
		this.mapper = mapper;
		Map<String, String> properties = new HashMap<>();
		Set<String> known = new HashSet<>();
		for (BeanPropertyDefinition property : description.findProperties()) {
			if (property.getMutator() != null) {
				properties.put(property.getInternalName(), property.getName());
				known.addAll(List.of(property.getInternalName(), property.getName()));
			}
			else if (property.isExplicitlyNamed() && !property.getName().equals(property.getInternalName())) {
				known.add(property.getInternalName());
			}
		}
		for (AnnotatedField field : description.getClassInfo().fields()) {
			String name = field.getName();
			String withoutIs = name.matches("is\\p{Lu}.*") ? StringUtils.uncapitalize(name.substring(2)) : name;
			String property = properties.remove(properties.containsKey(name) ? name : withoutIs);
			if (!known.contains(name) && !ignored.test(name) && !ignored.test(withoutIs) && !isLeftOut(field)
					&& field.getAnnotated().trySetAccessible()) {
				this.fields.put(Spelling.letters(name), new Hidden(field.getAnnotated(), field.getType(),
						ValueKind.meantFor(field.getType()), property));
			}
		}
		this.indirect = List.copyOf(properties.values());
	}

	private static boolean isLeftOut(AnnotatedField field) {
		return field.isTransient() || field.hasAnnotation(JsonProperty.class) || field.hasAnnotation(JsonIgnore.class)
				|| field.hasAnnotation(JacksonInject.class) || Stream.of(field.getAnnotated().getAnnotations())
					.anyMatch((annotation) -> PERSISTENCE.contains(annotation.annotationType().getSimpleName()));
	}

	/** Whether a member has the name of one of the fields, in any spelling. */
	boolean areNamedBy(String member) {
		return find(member) != null;
	}

	private @Nullable Hidden find(String member) {
		if (this.fields.isEmpty()) {
			return null;
		}
		String letters = Spelling.letters(member);
		Hidden hidden = this.fields.get(letters);
		return (hidden != null && (hidden.field.getName().equals(member)
				|| (Spelling.mayVary(member, letters) && Spelling.haveSameWords(member, hidden.field.getName()))))
						? hidden : null;
	}

	/**
	 * Refuses an unused member whose field holds another value.
	 * @param members the members of an object whose names are those of no property
	 * @param object what Jackson has read
	 * @param filled whether a member has filled the property of some name
	 * @return whether a member has named a field that is no constant
	 */
	boolean check(List<InexactMembers.Member> members, Object object, Predicate<String> filled,
			DeserializationContext context) {
		boolean matched = false;
		for (InexactMembers.Member member : members) {
			Hidden hidden = (member.property < 0) ? find(member.name) : null;
			// As for a property, an exact name wins. A constant has no other spelling,
			// since it is the application's own value.
			if (hidden != null && hidden.field.getDeclaringClass().isInstance(object) && (hidden.isNamed(member)
					|| (!hidden.isConstant() && members.stream().noneMatch(hidden::isNamed)))) {
				check(hidden, member, object, filled, context);
				matched |= !hidden.isConstant() && hidden.isMeantBy(member);
			}
		}
		return matched;
	}

	private void check(Hidden hidden, InexactMembers.Member member, Object object, Predicate<String> filled,
			DeserializationContext context) {
		Object held = ReflectionUtils.getField(hidden.field, object);
		if (differs(member, hidden, held, context) && !isFilled(hidden, held, filled, context)
				&& !isWritten(member, object, context)) {
			throw new RefusedValueException("a member would be lost, since Jackson does not fill the field "
					+ hidden.field.getDeclaringClass().getSimpleName() + "." + hidden.field.getName()
					+ ". Annotate the field with @JsonProperty(\"" + hidden.field.getName()
					+ "\"), or with @JsonIgnore to leave the member out");
		}
	}

	private static boolean differs(InexactMembers.Member member, Hidden hidden, @Nullable Object held,
			DeserializationContext context) {
		JsonParser sent = member.value.asParserOnFirstToken(context);
		if (sent.hasToken(JsonToken.VALUE_NULL)) {
			return false;
		}
		JavaType type = hidden.type;
		boolean meant = hidden.isMeantBy(member);
		if (!type.isContainerType() && !type.hasRawClass(String.class)
				&& !PayloadConversion.isScalar(type.getRawClass())) {
			// A publisher must not create objects of a class that the application hides.
			return meant && (sent.hasToken(JsonToken.START_OBJECT) || ObjectUtils.isEmpty(held));
		}
		try {
			return !Objects.deepEquals(context.readValue(sent, type), held);
		}
		catch (RuntimeException ex) {
			return meant;
		}
	}

	/**
	 * Whether a constructor parameter or setter of another name may have filled a field.
	 */
	private boolean isFilled(Hidden hidden, @Nullable Object held, Predicate<String> filled,
			DeserializationContext context) {
		if (hidden.property != null) {
			return filled.test(hidden.property);
		}
		if (ObjectUtils.isEmpty(held) || isZero(hidden.field, held)) {
			return !(hidden.type.isContainerType() && held != null) && this.indirect.stream().anyMatch(filled);
		}
		if (this.instantiator.canCreateFromObjectWith() || !this.instantiator.canCreateUsingDefault()) {
			return true;
		}
		return !hidden.isConstant() && !Objects.deepEquals(held,
				ReflectionUtils.getField(hidden.field, this.instantiator.createUsingDefault(context)));
	}

	/** Whether the application would publish the object with just this member. */
	private boolean isWritten(InexactMembers.Member member, Object object, DeserializationContext context) {
		try {
			return context.readTree(member.value.asParserOnFirstToken(context))
				.equals(this.mapper.readTree(this.mapper.writeValueAsBytes(object)).path(member.name));
		}
		catch (JacksonException ex) {
			return false;
		}
	}

	/** Whether a field is primitive, and its value is 0 or false. */
	static boolean isZero(Field field, @Nullable Object value) {
		return field.getType().isPrimitive() && Array.get(Array.newInstance(field.getType(), 1), 0).equals(value);
	}

	/** A field, with the name of the property that fills it, if one is known. */
	private record Hidden(Field field, JavaType type, Set<ValueKind> kinds, @Nullable String property) {

		boolean isConstant() {
			return Modifier.isFinal(this.field.getModifiers()) && !this.type.isContainerType();
		}

		/** As for a property, an inexact name may have another meaning. */
		boolean isMeantBy(InexactMembers.Member member) {
			return isNamed(member) || this.kinds.contains(member.kind);
		}

		boolean isNamed(InexactMembers.Member member) {
			return this.field.getName().equals(member.name);
		}

	}

}
