package io.gobridge.mqtt.route.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.gobridge.mqtt.route.payload.PayloadConversion;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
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

	/** The fields, by the {@link Spelling#letters} of their names. */
	private final Map<String, Hidden> fields = new HashMap<>();

	private final ValueInstantiator instantiator;

	/**
	 * Finds the fields.
	 * @param ignored whether the class leaves out a member on purpose
	 */
	HiddenFields(BeanDescription description, ValueInstantiator instantiator, Predicate<String> ignored) {
		this.instantiator = instantiator;
		Map<String, String> settable = new HashMap<>();
		for (BeanPropertyDefinition property : description.findProperties()) {
			if (property.couldDeserialize()) {
				settable.putIfAbsent(property.getName(), property.getName());
				settable.put(property.getInternalName(), property.getName());
			}
		}
		for (AnnotatedField field : description.getClassInfo().fields()) {
			String name = field.getName();
			String withoutIs = name.matches("is\\p{Lu}.*") ? StringUtils.uncapitalize(name.substring(2)) : name;
			if (!settable.containsKey(name) && !ignored.test(name) && !ignored.test(withoutIs) && !field.isTransient()
					&& !field.hasAnnotation(JsonProperty.class) && !field.hasAnnotation(JsonIgnore.class)
					&& field.getAnnotated().trySetAccessible()) {
				this.fields.put(Spelling.letters(name),
						new Hidden(field.getAnnotated(), field.getType(), settable.get(withoutIs)));
			}
		}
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
			// As for a property, an exact name wins.
			if (hidden != null && hidden.field.getDeclaringClass().isInstance(object)
					&& (hidden.isNamed(member) || members.stream().noneMatch(hidden::isNamed))) {
				check(hidden, member, object, filled, context);
				matched |= !hidden.isConstant();
			}
		}
		return matched;
	}

	private void check(Hidden hidden, InexactMembers.Member member, Object object, Predicate<String> filled,
			DeserializationContext context) {
		Object held = ReflectionUtils.getField(hidden.field, object);
		if (differs(member, hidden, held, context)
				&& ((hidden.property != null) ? !filled.test(hidden.property) : isInitial(hidden, held, context))) {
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
		boolean exact = hidden.isNamed(member);
		if (!type.isContainerType() && !type.hasRawClass(String.class)
				&& !PayloadConversion.isScalar(type.getRawClass())) {
			// A publisher must not create objects of a class that the application hides.
			return sent.hasToken(JsonToken.START_OBJECT) || (exact && ObjectUtils.isEmpty(held));
		}
		RuleContext.findings(context).last = null;
		try {
			return !Objects.deepEquals(context.readValue(sent, type), held);
		}
		catch (RuntimeException ex) {
			// As for a property, an inexact name may have another meaning.
			return exact || type.isPrimitive() || !InexactMembers.showsOtherMeaning(ex, member, context);
		}
	}

	/** Whether no constructor parameter or setter of another name has filled a field. */
	private boolean isInitial(Hidden hidden, @Nullable Object held, DeserializationContext context) {
		if (ObjectUtils.isEmpty(held) || isZero(hidden.field, held)) {
			return true;
		}
		if (this.instantiator.canCreateFromObjectWith() || !this.instantiator.canCreateUsingDefault()) {
			return false;
		}
		return hidden.isConstant() || Objects.deepEquals(held,
				ReflectionUtils.getField(hidden.field, this.instantiator.createUsingDefault(context)));
	}

	/** Whether a field is primitive, and its value is 0 or false. */
	static boolean isZero(Field field, @Nullable Object value) {
		return field.getType().isPrimitive() && Array.get(Array.newInstance(field.getType(), 1), 0).equals(value);
	}

	/** A field, with the name of the property that fills it, if one is known. */
	private record Hidden(Field field, JavaType type, @Nullable String property) {

		boolean isConstant() {
			return Modifier.isFinal(this.field.getModifiers()) && !this.type.isContainerType();
		}

		boolean isNamed(InexactMembers.Member member) {
			return this.field.getName().equals(member.name);
		}

	}

}
