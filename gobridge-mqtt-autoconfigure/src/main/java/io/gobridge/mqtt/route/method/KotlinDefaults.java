package io.gobridge.mqtt.route.method;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.stream.Stream;

import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.util.ClassUtils;

/**
 * Calls a Kotlin function so that parameters without a value get their defaults. It uses
 * the {@code $default} method that the compiler generates. Unlike
 * {@code KFunction.callBy}, that method takes and returns value classes in the same form
 * as the function itself.
 */
public final class KotlinDefaults {

	private static final Logger logger = LoggerFactory.getLogger(KotlinDefaults.class);

	private final Method method;

	private final boolean[] defaulted;

	private KotlinDefaults(Method method, boolean[] defaulted) {
		this.method = method;
		this.defaulted = defaulted;
	}

	/**
	 * Finds the default parameter values of a handler.
	 * @return {@code null} if the handler has no default values, or if kotlin-reflect is
	 * missing. Also {@code null} for a suspending function, since Spring applies its
	 * defaults
	 */
	public static @Nullable KotlinDefaults of(MethodTarget target) {
		Method declared = target.declared();
		if (!KotlinDetector.isKotlinType(declared.getDeclaringClass()) || target.isSuspending()) {
			return null;
		}
		Method method = findIn(declared.getDeclaringClass(), declared, target.bean());
		if (method == null) {
			return null;
		}
		if (!KotlinDetector.isKotlinReflectPresent()) {
			logger.warn("MQTT route {} has parameters with default values, which are ignored. "
					+ "Add org.jetbrains.kotlin:kotlin-reflect", target.description());
			return null;
		}
		method.trySetAccessible();
		return new KotlinDefaults(method, Reflection.defaulted(declared));
	}

	/** Whether a parameter of a single-message handler has a default value. */
	public static boolean hasDefault(MethodParameter parameter) {
		Method method = parameter.getMethod();
		return method != null && !(parameter instanceof BatchParameter) && KotlinDetector.isKotlinReflectPresent()
				&& KotlinDetector.isKotlinType(method.getDeclaringClass())
				&& Reflection.defaulted(method)[parameter.getParameterIndex()];
	}

	/**
	 * Finds the generated {@code $default} method of a function. It is in the type that
	 * declares the defaults, or in an interface's {@code DefaultImpls}.
	 */
	private static @Nullable Method findIn(Class<?> type, Method function, Object bean) {
		Stream<Class<?>> holders = Stream.concat(Stream.of(type),
				type.isInterface() ? Stream.of(type.getDeclaredClasses()) : Stream.empty());
		Stream<Class<?>> supertypes = Stream.concat(Stream.ofNullable(type.getSuperclass()),
				Stream.of(type.getInterfaces()));
		return Stream
			.concat(holders.flatMap((holder) -> Stream.of(holder.getDeclaredMethods()))
				.filter((candidate) -> appliesDefaults(candidate, function, bean)),
					supertypes.map((supertype) -> findIn(supertype, function, bean)).filter(Objects::nonNull))
			.findFirst()
			.orElse(null);
	}

	/**
	 * Whether a method is the function's {@code $default} method, whose parameters are
	 * the receiver, the function's parameters, bit masks and a marker.
	 */
	private static boolean appliesDefaults(Method candidate, Method function, Object bean) {
		Class<?>[] types = candidate.getParameterTypes();
		int count = function.getParameterCount();
		boolean matches = Modifier.isStatic(candidate.getModifiers())
				&& candidate.getName().equals(function.getName() + "$default")
				&& types.length == count + 2 + (count + Integer.SIZE - 1) / Integer.SIZE && types[0].isInstance(bean);
		for (int i = 0; matches && i < count; i++) {
			matches = ClassUtils.isAssignable(types[i + 1], function.getParameterTypes()[i]);
		}
		return matches;
	}

	/**
	 * Whether any of these arguments is {@code null} although its parameter has a default
	 * value.
	 */
	public boolean areNeeded(@Nullable Object[] values) {
		for (int i = 0; i < values.length; i++) {
			if (values[i] == null && this.defaulted[i]) {
				return true;
			}
		}
		return false;
	}

	public @Nullable Object invoke(Object bean, @Nullable Object[] values)
			throws IllegalAccessException, InvocationTargetException {
		Class<?>[] types = this.method.getParameterTypes();
		@Nullable Object[] arguments = new @Nullable Object[types.length];
		int[] masks = new int[types.length - values.length - 2];
		arguments[0] = bean;
		for (int i = 0; i < values.length; i++) {
			arguments[i + 1] = values[i];
			if (values[i] == null && this.defaulted[i]) {
				masks[i / Integer.SIZE] |= 1 << (i % Integer.SIZE);
				// Kotlin ignores this argument, but a primitive parameter needs zero
				// instead of null.
				arguments[i + 1] = Array.get(Array.newInstance(types[i + 1], 1), 0);
			}
		}
		for (int i = 0; i < masks.length; i++) {
			arguments[values.length + 1 + i] = masks[i];
		}
		return this.method.invoke(null, arguments);
	}

	/**
	 * The calls to kotlin-reflect, in a separate class because that library is optional.
	 */
	private static final class Reflection {

		static boolean[] defaulted(Method method) {
			boolean[] defaulted = new boolean[method.getParameterCount()];
			KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
			if (function != null) {
				int index = 0;
				for (KParameter parameter : function.getParameters()) {
					if (parameter.getKind() != KParameter.Kind.INSTANCE) {
						defaulted[index++] = parameter.isOptional();
					}
				}
			}
			return defaulted;
		}

	}

}
