package io.gobridge.mqtt.route.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

import org.springframework.beans.BeanUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the mapping annotations of other JSON libraries, which Jackson 3 ignores. */
final class IgnoredAnnotations {

	static final String REMEDY = "Use Jackson 3's annotations from tools.jackson.databind.annotation or "
			+ "com.fasterxml.jackson.annotation, such as @JsonProperty, or add a MessageConverter bean that uses the other library";

	private static final Logger logger = LoggerFactory.getLogger(IgnoredAnnotations.class);

	/**
	 * The name of each library, by the name or package of its annotations.
	 * {@code com.fasterxml.jackson.annotation} is not listed, since Jackson 3 uses it
	 * too.
	 */
	private static final Map<String, String> LIBRARIES = Map.of("com.fasterxml.jackson.databind.annotation",
			"Jackson 2", "com.google.gson.annotations", "Gson", "com.alibaba.fastjson.annotation", "fastjson",
			"com.alibaba.fastjson2.annotation", "fastjson 2", "jakarta.json.bind.annotation", "JSON-B",
			"kotlinx.serialization.SerialName", "kotlinx.serialization", "kotlinx.serialization.json.JsonNames",
			"kotlinx.serialization");

	/** The attributes that name a deserializer, as "Annotation.attribute". */
	private static final Pattern DESERIALIZER = Pattern.compile(
			"JsonDeserialize\\.(using|\\w+Using|converter|contentConverter)|JsonAdapter\\.value|JSON\\w+\\.deserialize(r|Using)"
					+ "|JsonbType(Adapter|Deserializer)\\.value");

	/** The attributes that name a class which Jackson 2 creates instead. */
	private static final Pattern BUILDER = Pattern.compile("JsonDeserialize\\.(builder|as)");

	/** The deserializers that Jackson 2 has for the JDK's types. */
	private static final Pattern STANDARD = Pattern
		.compile("com\\.fasterxml\\.jackson\\.(datatype\\.jsr310\\.deser|databind\\.deser\\.std)\\..+");

	/** The attributes that name a member. */
	private static final Pattern NAME = Pattern.compile(
			"SerializedName\\.\\w+|JSONField\\.(name|alternateNames)|(JsonbProperty|SerialName)\\.value|JsonNames\\.names");

	/** Cached, since thousands of routes may share a type. */
	private static final ClassValue<List<Ignored>> IGNORED = new ClassValue<>() {

		@Override
		protected List<Ignored> computeValue(Class<?> type) {
			List<Ignored> found = new ArrayList<>();
			inspectClass(type, found);
			return found;
		}

	};

	private IgnoredAnnotations() {
	}

	/** Describes the ignored annotations of a class, if it has any. */
	static @Nullable String describe(Class<?> type) {
		List<String> all = IGNORED.get(type).stream().map(Ignored::toString).distinct().sorted().toList();
		return all.isEmpty() ? null : "Jackson 3 ignores " + LogText.some(all);
	}

	/** Whether a class names a deserializer or a builder of another library. */
	static boolean changeReading(Class<?> type) {
		return IGNORED.get(type)
			.stream()
			.anyMatch((ignored) -> !ignored.values(DESERIALIZER).isEmpty() || !ignored.values(BUILDER).isEmpty());
	}

	/**
	 * Returns the refusal of a class that Jackson would read without a deserializer that
	 * it names.
	 * @param affected whether a property needs the deserializer that it names
	 */
	static @Nullable String explainDeserializer(BeanDescription bean, Predicate<BeanPropertyDefinition> affected) {
		for (Ignored ignored : IGNORED.get(bean.getBeanClass())) {
			if (!ignored.values(DESERIALIZER).isEmpty() && (ignored.member == null || bean.findProperties()
				.stream()
				.anyMatch((property) -> ignored.isOn(property) && !ignored.isStandardFor(property.getPrimaryType())
						&& affected.test(property)))) {
				return "Jackson 3 ignores the deserializer of " + ignored + ". " + REMEDY;
			}
		}
		return null;
	}

	/** Returns the refusal of a class that Jackson cannot fill, if Jackson 2 could. */
	static @Nullable String explainBuilder(Class<?> type) {
		for (Ignored ignored : IGNORED.get(type)) {
			if (ignored.member == null && !ignored.values(BUILDER).isEmpty()) {
				return "Jackson 3 cannot create " + type.getSimpleName() + ", since it ignores " + ignored
						+ ". For Lombok's @Jacksonized, add 'lombok.jacksonized.jacksonVersion += 3' to lombok.config. "
						+ REMEDY;
			}
		}
		return null;
	}

	/** Returns the annotation that names a member of a class, by that name. */
	static Map<String, String> memberNames(BeanDescription bean) {
		Map<String, String> names = new HashMap<>();
		for (Ignored ignored : IGNORED.get(bean.getBeanClass())) {
			// On a class, @SerialName is a type id.
			if (ignored.member != null) {
				ignored.values(NAME).forEach((name) -> names.put(name.toString(), ignored.toString()));
			}
			for (Object strategy : ignored.values(Pattern.compile("JsonNaming\\.value"))) {
				Method translate = ClassUtils.getMethodIfAvailable((Class<?>) strategy, "translate", String.class);
				if (translate != null && translate.trySetAccessible()) {
					Object naming = BeanUtils.instantiateClass((Class<?>) strategy);
					bean.findProperties()
						.forEach((property) -> names.put(
								String.valueOf(ReflectionUtils.invokeMethod(translate, naming, property.getName())),
								ignored.toString()));
				}
			}
		}
		return names;
	}

	private static void inspectClass(@Nullable Class<?> type, List<Ignored> found) {
		if (type == null || type.getPackageName().startsWith("java.")) {
			return;
		}
		inspectClass(type.getSuperclass(), found);
		Stream.of(type.getInterfaces()).forEach((each) -> inspectClass(each, found));
		try {
			inspect(type, type, null, found);
			Stream.of(type.getDeclaredFields()).forEach((field) -> inspect(field, type, field.getName(), found));
			// Kotlin puts the annotations of a property on a method with this suffix.
			Stream.of(type.getDeclaredMethods())
				.forEach((method) -> inspect(method, type, method.getName().replace("$annotations", ""), found));
			Stream.<Executable[]>of(type.getDeclaredMethods(), type.getDeclaredConstructors())
				.flatMap(Stream::of)
				.flatMap((executable) -> Stream.of(executable.getParameters()))
				.forEach((parameter) -> inspect(parameter, type, parameter.getName(), found));
		}
		catch (RuntimeException | LinkageError ex) {
			// Reflection fails if a member refers to a class that is not on the class
			// path.
			logger.debug("The annotations of {} cannot be inspected", type, ex);
		}
	}

	private static void inspect(AnnotatedElement element, Class<?> owner, @Nullable String member,
			List<Ignored> found) {
		Map<String, Annotation> annotations = new HashMap<>();
		collect(element, annotations);
		for (Annotation annotation : annotations.values()) {
			Class<?> type = annotation.annotationType();
			// A class that is used with both versions has Jackson 3's equivalent too.
			if (libraryOf(type) != null
					&& !annotations.containsKey("tools.jackson.databind.annotation." + type.getSimpleName())) {
				found.add(new Ignored(annotation, owner, member));
			}
		}
	}

	private static @Nullable String libraryOf(Class<?> annotation) {
		return LIBRARIES.getOrDefault(annotation.getName(), LIBRARIES.get(annotation.getPackageName()));
	}

	private static void collect(AnnotatedElement element, Map<String, Annotation> annotations) {
		for (Annotation annotation : element.getDeclaredAnnotations()) {
			Class<?> type = annotation.annotationType();
			if (annotations.put(type.getName(), annotation) == null
					&& type.isAnnotationPresent(JacksonAnnotationsInside.class)) {
				collect(type, annotations);
			}
		}
	}

	/**
	 * An annotation on a class, or on the field, method or parameter named
	 * {@code member}.
	 */
	private record Ignored(Annotation annotation, Class<?> owner, @Nullable String member) {

		/** The values of the matching attributes, other than their defaults. */
		List<Object> values(Pattern attributes) {
			List<Object> values = new ArrayList<>();
			AnnotationUtils.getAnnotationAttributes(this.annotation).forEach((name, value) -> {
				if (attributes.matcher(this.annotation.annotationType().getSimpleName() + "." + name).matches()
						&& value != null && !value.equals(AnnotationUtils.getDefaultValue(this.annotation, name))) {
					values.addAll((value instanceof String[] several) ? List.of(several) : List.of(value));
				}
			});
			return values;
		}

		/** Whether Jackson 3 does by itself what each named deserializer would do. */
		boolean isStandardFor(JavaType type) {
			return values(DESERIALIZER).stream()
				.allMatch((value) -> value instanceof Class<?> named && STANDARD.matcher(named.getName()).matches()
						&& reads(named.getSimpleName(), type, "Deserializer"));
		}

		private static boolean reads(String deserializer, @Nullable JavaType type, String suffix) {
			return type != null
					&& (deserializer.replaceFirst("^Sql", "").equals(type.getRawClass().getSimpleName() + suffix)
							|| reads(deserializer, type.getContentType(), suffix)
							|| reads(deserializer, type.getKeyType(), "KeyDeserializer"));
		}

		boolean isOn(BeanPropertyDefinition property) {
			return Stream.of("", "set", "get")
				.anyMatch((prefix) -> (prefix + property.getInternalName()).equalsIgnoreCase(this.member));
		}

		@Override
		public String toString() {
			Class<?> type = this.annotation.annotationType();
			return libraryOf(type) + "'s @" + type.getSimpleName() + " on " + this.owner.getSimpleName()
					+ ((this.member != null) ? "." + this.member : "");
		}

	}

}
