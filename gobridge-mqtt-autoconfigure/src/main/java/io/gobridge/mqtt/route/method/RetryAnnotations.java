package io.gobridge.mqtt.route.method;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Finds annotations such as {@code @Retryable}, which make the bean's proxy repeat a
 * failed handler method before the route sees the failure.
 */
public final class RetryAnnotations {

	/** The retry annotations, listed by name since their libraries may be missing. */
	private static final List<String> TYPES = List.of("org.springframework.resilience.annotation.Retryable",
			"org.springframework.retry.annotation.Retryable", "io.github.resilience4j.retry.annotation.Retry");

	private RetryAnnotations() {
	}

	/**
	 * Finds a retry annotation on a handler method, its class or their supertypes.
	 * @return the annotation as the application has written it, such as {@code @Retry}
	 */
	public static Optional<String> find(MethodTarget target) {
		return Stream.<AnnotatedElement>of(target.declared(), target.type())
			.map((element) -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY))
			.flatMap((annotations) -> TYPES.stream().map(annotations::get))
			.filter(MergedAnnotation::isPresent)
			.findFirst()
			// A stateful retry of Spring Retry does not count: it throws each failure to
			// its caller instead of repeating the method.
			.filter((retry) -> !retry.getValue("stateful", Boolean.class).orElse(false))
			.map((retry) -> "@" + retry.getRoot().getType().getSimpleName());
	}

}
