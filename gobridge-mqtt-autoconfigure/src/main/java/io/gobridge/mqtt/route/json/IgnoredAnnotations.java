package io.gobridge.mqtt.route.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the mapping annotations of other JSON libraries, which Jackson 3 ignores. */
final class IgnoredAnnotations {

	static final String REMEDY = "Use Jackson 3's annotations from tools.jackson.databind.annotation or "
			+ "com.fasterxml.jackson.annotation, such as @JsonProperty, or add a MessageConverter bean that uses the other library";

	private static final Logger logger = LoggerFactory.getLogger(IgnoredAnnotations.class);

	/**
	 * The name of each library, by the package of its annotations.
	 * {@code com.fasterxml.jackson.annotation} is not listed, since Jackson 3 uses it
	 * too.
	 */
	private static final Map<String, String> LIBRARIES = Map.of("com.fasterxml.jackson.databind.annotation",
			"Jackson 2", "com.google.gson.annotations", "Gson", "com.alibaba.fastjson.annotation", "fastjson",
			"com.alibaba.fastjson2.annotation", "fastjson 2");

	/** The classes and members that have each annotation. */
	private final Map<String, Set<String>> places = new TreeMap<>();

	private IgnoredAnnotations() {
	}

	/**
	 * Describes the ignored annotations on the given classes and their supertypes, or
	 * returns {@code null} if there are none.
	 */
	static @Nullable String describe(Collection<Class<?>> classes) {
		IgnoredAnnotations found = new IgnoredAnnotations();
		classes.forEach(found::inspectClass);
		return found.places.isEmpty() ? null
				: found.places.entrySet()
					.stream()
					.map((entry) -> entry.getKey() + " on " + LogText.some(List.copyOf(entry.getValue())))
					.collect(Collectors.joining(", ", "Jackson 3 ignores ", ""));
	}

	private void inspectClass(@Nullable Class<?> type) {
		if (type == null || type.getPackageName().startsWith("java.")) {
			return;
		}
		inspectClass(type.getSuperclass());
		Stream.of(type.getInterfaces()).forEach(this::inspectClass);
		try {
			String name = type.getSimpleName();
			inspect(type, name);
			Stream.of(type.getDeclaredFields()).forEach((field) -> inspect(field, name + "." + field.getName()));
			Stream.of(type.getDeclaredMethods())
				.forEach((method) -> inspectWithParameters(method, name, name + "." + method.getName()));
			Stream.of(type.getDeclaredConstructors())
				.forEach((constructor) -> inspectWithParameters(constructor, name, name));
		}
		catch (RuntimeException | LinkageError ex) {
			// Reflection fails if a member refers to a class that is not on the class
			// path.
			logger.debug("The annotations of {} cannot be inspected", type, ex);
		}
	}

	private void inspectWithParameters(Executable executable, String owner, String place) {
		inspect(executable, place);
		Stream.of(executable.getParameters())
			.forEach((parameter) -> inspect(parameter, owner + "." + parameter.getName()));
	}

	private void inspect(AnnotatedElement element, String place) {
		Set<Class<?>> annotations = new HashSet<>();
		collect(element, annotations);
		for (Class<?> annotation : annotations) {
			String library = LIBRARIES.get(annotation.getPackageName());
			// Do not report an annotation if Jackson 3's equivalent is there too, as in a
			// class that is used with both versions.
			String successor = "tools.jackson.databind.annotation." + annotation.getSimpleName();
			if (library != null && annotations.stream().map(Class::getName).noneMatch(successor::equals)) {
				this.places.computeIfAbsent(library + "'s @" + annotation.getSimpleName(), (name) -> new TreeSet<>())
					.add(place);
			}
		}
	}

	private static void collect(AnnotatedElement element, Set<Class<?>> annotations) {
		for (Annotation annotation : element.getDeclaredAnnotations()) {
			Class<?> type = annotation.annotationType();
			if (annotations.add(type) && type.isAnnotationPresent(JacksonAnnotationsInside.class)) {
				collect(type, annotations);
			}
		}
	}

}
