package io.gobridge.mqtt.route.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.util.List;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/**
 * The validation that the annotations of a parameter request.
 *
 * @param hints the groups of {@code @Validated}, empty for {@code @Valid}, or
 * {@code null} if only its constraints, if any, are to be validated
 * @param constrained whether there is anything that only Bean Validation understands: a
 * constraint on the parameter, or an annotation on its elements
 * @param plain whether it is {@code @Valid}, which Bean Validation handles itself
 */
public record ValidationRequest(Object @Nullable [] hints, boolean constrained, boolean plain) {

	private static final String VALID = "jakarta.validation.Valid";

	private static final String CONSTRAINT = "jakarta.validation.Constraint";

	public static ValidationRequest of(MethodParameter parameter) {
		Object[] hints = null;
		boolean plain = false;
		boolean constrained = false;
		for (Annotation annotation : parameter.getParameterAnnotations()) {
			Object[] found = ValidationAnnotationUtils.determineValidationHints(annotation);
			if (found != null) {
				plain = (hints == null || plain) && is(annotation, VALID);
				hints = found;
			}
			constrained |= isConstraint(annotation);
		}
		AnnotatedType type = parameter.getExecutable().getAnnotatedParameterTypes()[parameter.getParameterIndex()];
		constrained |= elements(type, (annotation) -> is(annotation, VALID) || isConstraint(annotation));
		return new ValidationRequest(hints, constrained, plain);
	}

	private static boolean elements(AnnotatedType type, Predicate<Annotation> wanted) {
		List<AnnotatedType> elements = List.of();
		if (type instanceof AnnotatedParameterizedType parameterized) {
			elements = List.of(parameterized.getAnnotatedActualTypeArguments());
		}
		else if (type instanceof AnnotatedArrayType array) {
			elements = List.of(array.getAnnotatedGenericComponentType());
		}
		return elements.stream()
			.anyMatch((element) -> List.of(element.getAnnotations()).stream().anyMatch(wanted)
					|| elements(element, wanted));
	}

	private static boolean is(Annotation annotation, String type) {
		return annotation.annotationType().getName().equals(type);
	}

	private static boolean isConstraint(Annotation annotation) {
		return MergedAnnotations.from(annotation.annotationType()).isPresent(CONSTRAINT);
	}

}
