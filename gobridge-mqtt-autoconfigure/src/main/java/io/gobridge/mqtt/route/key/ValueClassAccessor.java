package io.gobridge.mqtt.route.key;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KProperty;
import kotlin.reflect.KType;
import kotlin.reflect.KVisibility;
import kotlin.reflect.full.KClasses;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypedValue;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;

/**
 * Reads Kotlin properties whose type is a value class, such as {@code UInt}, as instances
 * of that class. Their getters have names like {@code getId-pVg5ArA}, and return the
 * unboxed value. Only loaded if {@code kotlin-reflect} is on the class path.
 */
final class ValueClassAccessor implements ReadOnlyAccessor {

	private static final String UNBOX = "unbox-impl";

	private static final Map<Class<?>, Map<String, KProperty<?>>> PROPERTIES = new ConcurrentReferenceHashMap<>();

	static PropertyAccessor create() {
		return new ValueClassAccessor();
	}

	static boolean has(Class<?> type, String name) {
		return find(type, name) != null;
	}

	private static @Nullable KProperty<?> find(Class<?> type, String name) {
		if (!KotlinDetector.isKotlinType(type)) {
			return null;
		}
		return PROPERTIES.computeIfAbsent(type, ValueClassAccessor::properties).get(name);
	}

	private static Map<String, KProperty<?>> properties(Class<?> type) {
		Map<String, KProperty<?>> properties = new HashMap<>();
		for (KProperty<?> property : KClasses.getMemberProperties(JvmClassMappingKt.getKotlinClass(type))) {
			Method getter = ReflectJvmMapping.getJavaGetter(property);
			if (property.getVisibility() == KVisibility.PUBLIC && getter != null && getter.getName().contains("-")) {
				properties.put(property.getName(), property);
			}
		}
		return properties;
	}

	/** Returns the unboxed value of a value class, as a getter would. */
	static @Nullable Object unwrap(@Nullable Object value) throws ReflectiveOperationException {
		if (value == null || !KotlinDetector.isInlineClass(value.getClass())) {
			return value;
		}
		return unwrap(unbox(value));
	}

	private static @Nullable Object unbox(Object value) throws ReflectiveOperationException {
		Method unbox = value.getClass().getMethod(UNBOX);
		ReflectionUtils.makeAccessible(unbox);
		return unbox.invoke(value);
	}

	@Override
	public Class<?> @Nullable [] getSpecificTargetClasses() {
		return null;
	}

	@Override
	public boolean canRead(EvaluationContext context, @Nullable Object target, String name) {
		return target != null && has(target.getClass(), name);
	}

	@Override
	public TypedValue read(EvaluationContext context, @Nullable Object target, String name) throws AccessException {
		KProperty<?> property = (target != null) ? find(target.getClass(), name) : null;
		if (target == null || property == null) {
			// This happens if SpEL has cached this accessor for a payload of another
			// type. The exception makes SpEL look for the right accessor.
			throw new AccessException("No such Kotlin property");
		}
		try {
			return new TypedValue(box(property.getReturnType(), content(property, target)));
		}
		catch (ReflectiveOperationException ex) {
			throw new AccessException("The getter has failed", ex);
		}
	}

	/**
	 * Calls a property's getter with Java's reflection, because Kotlin's reflection
	 * cannot box a private value class.
	 */
	private static @Nullable Object content(KProperty<?> property, Object target) throws ReflectiveOperationException {
		Method getter = Objects.requireNonNull(ReflectJvmMapping.getJavaGetter(property));
		ReflectionUtils.makeAccessible(getter);
		// The getters of a value class are static, and take the unboxed value as their
		// argument.
		return Modifier.isStatic(getter.getModifiers()) ? getter.invoke(null, unbox(target)) : getter.invoke(target);
	}

	private static @Nullable Object box(KType type, @Nullable Object content) throws ReflectiveOperationException {
		if (content == null || !(type.getClassifier() instanceof KClass<?> classifier) || !classifier.isValue()) {
			return content;
		}
		Class<?> valueClass = JvmClassMappingKt.getJavaClass(classifier);
		if (valueClass.isInstance(content)) {
			return content;
		}
		Method box = valueClass.getMethod("box-impl", valueClass.getMethod(UNBOX).getReturnType());
		ReflectionUtils.makeAccessible(box);
		return box.invoke(null, content);
	}

}
