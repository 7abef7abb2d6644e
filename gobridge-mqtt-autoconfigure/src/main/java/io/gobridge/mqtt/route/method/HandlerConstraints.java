package io.gobridge.mqtt.route.method;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import jakarta.validation.ConstraintDeclarationException;
import jakarta.validation.ConstraintDefinitionException;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ElementKind;
import jakarta.validation.Path;
import jakarta.validation.Validator;
import jakarta.validation.metadata.MethodDescriptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.validation.SmartValidator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.OptionalValidatorFactoryBean;

/**
 * The Bean Validation constraints on the parameters of one handler method, including
 * {@code @Valid} and constraints on elements. They are checked before the call, even if a
 * proxy of the bean does so too: a violation is a fault of the message, which no retry
 * cures. Only loaded if Bean Validation is on the classpath.
 */
public final class HandlerConstraints {

	private final Validator validator;

	private final Object bean;

	private final Method method;

	private final Class<?>[] groups;

	private HandlerConstraints(Validator validator, Object bean, Method method, Class<?>[] groups) {
		this.validator = validator;
		this.bean = bean;
		this.method = method;
		this.groups = groups;
	}

	/**
	 * Finds the constraints of a method.
	 * @param validator the validator of the application
	 * @param target the method
	 * @return the constraints, or {@code null} if there are none
	 * @throws InvalidHandlerException if the constraints cannot be applied
	 */
	public static @Nullable HandlerConstraints of(Validator validator, MethodTarget target) {
		Method method = target.declared();
		try {
			MethodDescriptor descriptor = validator.getConstraintsForClass(target.type())
				.getConstraintsForMethod(method.getName(), method.getParameterTypes());
			if (descriptor == null || !isConstrained(descriptor)) {
				return null;
			}
			Object proxied = AopProxyUtils.getSingletonTarget(target.bean());
			Object bean = (proxied != null) ? proxied : target.bean();
			if (!method.getDeclaringClass().isInstance(bean)) {
				throw new InvalidHandlerException(
						"its parameters have constraints that cannot be seen behind the proxy of the bean",
						"Have the class proxied (proxyTargetClass=true).");
			}
			HandlerConstraints constraints = new HandlerConstraints(validator, bean, method,
					groups(method, target.type()));
			constraints.rehearse();
			return constraints;
		}
		catch (ConstraintDeclarationException | ConstraintDefinitionException ex) {
			throw new InvalidHandlerException("the constraints of its parameters cannot be applied: " + ex.getMessage(),
					"Correct the constraints.", ex);
		}
	}

	// Hibernate Validator does not count the elements of a container as parameters.
	private static boolean isConstrained(MethodDescriptor descriptor) {
		return descriptor.hasConstrainedParameters() || descriptor.getParameterDescriptors()
			.stream()
			.anyMatch((parameter) -> !parameter.getConstrainedContainerElementTypes().isEmpty());
	}

	/**
	 * Returns the Bean Validation validator behind Spring's.
	 * @param validator the validator of the application
	 * @return the validator, or {@code null} if there is none
	 */
	public static @Nullable Validator unwrap(org.springframework.validation.@Nullable Validator validator) {
		try {
			return (validator instanceof SmartValidator smart) ? smart.unwrap(Validator.class) : null;
		}
		catch (IllegalArgumentException | IllegalStateException ex) {
			// Another kind of validator, or one without a Bean Validation provider.
			return null;
		}
	}

	/**
	 * Recognizes the validator that Spring MVC and WebFlux define even without a Bean
	 * Validation provider. It can validate nothing.
	 * @param validator the validator of the application
	 * @return whether it is that one, as it is or in Spring Boot's adapter
	 */
	public static boolean lacksProvider(org.springframework.validation.@Nullable Validator validator) {
		Object target = (validator instanceof OptionalValidatorFactoryBean) ? validator : unwrap(validator);
		return target instanceof OptionalValidatorFactoryBean optional && !optional.supports(Object.class);
	}

	private static Class<?>[] groups(Method method, Class<?> type) {
		Validated validated = AnnotatedElementUtils.findMergedAnnotation(method, Validated.class);
		if (validated == null) {
			validated = AnnotatedElementUtils.findMergedAnnotation(type, Validated.class);
		}
		return (validated != null) ? validated.value() : new Class<?>[0];
	}

	/**
	 * Validates once in advance, as constraints that do not support a type only fail when
	 * they are evaluated.
	 */
	private void rehearse() {
		Class<?>[] types = this.method.getParameterTypes();
		@Nullable Object[] values = new @Nullable Object[types.length];
		for (int i = 0; i < types.length; i++) {
			values[i] = types[i].isPrimitive() ? Array.get(Array.newInstance(types[i], 1), 0) : null;
		}
		try {
			violations(values);
		}
		catch (ConstraintDeclarationException | ConstraintDefinitionException ex) {
			throw ex;
		}
		catch (RuntimeException ex) {
			// A custom constraint that cannot handle null. It may still work for
			// messages.
		}
	}

	/** Returns the descriptions of the violations. */
	public List<String> validate(@Nullable Object[] values) {
		Set<ConstraintViolation<Object>> violations = violations(values);
		return violations.isEmpty() ? List.of()
				: violations.stream().map(HandlerConstraints::describe).sorted().toList();
	}

	private Set<ConstraintViolation<Object>> violations(@Nullable Object[] values) {
		return this.validator.forExecutables().validateParameters(this.bean, this.method, values, this.groups);
	}

	// Without the value and the keys of maps, which are content of the payload.
	private static String describe(ConstraintViolation<?> violation) {
		List<String> nodes = new ArrayList<>();
		for (Path.Node node : violation.getPropertyPath()) {
			if (node.getKind() == ElementKind.METHOD) {
				continue;
			}
			StringBuilder text = new StringBuilder();
			if (node.isInIterable()) {
				text.append('[').append((node.getIndex() != null) ? node.getIndex() : "...").append(']');
			}
			if (node.getKind() != ElementKind.CONTAINER_ELEMENT && node.getName() != null) {
				text.append(text.isEmpty() ? "" : ".").append(node.getName());
			}
			if (!nodes.isEmpty() && !text.isEmpty() && text.charAt(0) != '[') {
				text.insert(0, '.');
			}
			nodes.add(text.toString());
		}
		return String.join("", nodes) + " " + violation.getMessage();
	}

}
