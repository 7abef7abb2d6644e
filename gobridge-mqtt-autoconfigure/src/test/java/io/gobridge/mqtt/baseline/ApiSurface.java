package io.gobridge.mqtt.baseline;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Describes the signatures of API types, for a comparison with a baseline: the
 * description that was recorded from a release. Members and supertypes that name any
 * other type of this project are left out, so internal types are free to move.
 */
final class ApiSurface {

	private static final String PROJECT = "io.gobridge.mqtt.";

	private static final Pattern PROJECT_TYPE = Pattern.compile(Pattern.quote(PROJECT) + "[\\w.]+");

	private final Surface surface = new Surface();

	private final Set<String> types;

	private final boolean withLibraries;

	private ApiSurface(Set<String> types, ClassLoader loader, boolean withLibraries) {
		this.types = types;
		this.withLibraries = withLibraries;
		types.stream()
			.filter((name) -> ClassUtils.isPresent(name, loader))
			.forEach((name) -> describe(ClassUtils.resolveClassName(name, loader)));
	}

	/**
	 * Describes a release's API for its baseline. Members inherited from libraries are
	 * left out, since library versions vary.
	 */
	static Surface promised(Set<String> types, ClassLoader loader) {
		return new ApiSurface(types, loader, false).surface;
	}

	/**
	 * Describes this build's API for a comparison with a baseline. All inherited members
	 * are included, since removing an override is no breaking change.
	 */
	static Surface offered(Set<String> types, ClassLoader loader) {
		return new ApiSurface(types, loader, true).surface;
	}

	/** Returns the top-level types that a baseline names. */
	static Set<String> typesIn(Surface baseline) {
		return projectTypes(baseline.toString().replace("~", PROJECT)).collect(Collectors.toSet());
	}

	private void describe(Class<?> type) {
		if (!isVisible(type.getModifiers())) {
			return;
		}
		String name = type.getName();
		add(name, access(type.getModifiers()), kind(type) + typeParameters(type));
		boolean extensible = !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && (type.isInterface()
				|| Stream.of(type.getDeclaredConstructors()).anyMatch((any) -> isVisible(any.getModifiers())));
		if (extensible) {
			describeObligations(type);
		}
		if (!Modifier.isAbstract(type.getModifiers()) && !type.isEnum()) {
			add(name, "concrete");
		}
		if (type.isRecord()) {
			add(name, "components " + Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList());
		}
		if (type.isAnnotation()) {
			describeAnnotation(type);
		}
		for (Constructor<?> constructor : type.getDeclaredConstructors()) {
			describeExecutable(type, constructor, false);
		}
		describeMembers(type, type, extensible);
		Stream.of(type.getDeclaredClasses()).forEach(this::describe);
	}

	private void describeObligations(Class<?> type) {
		add(type.getName(), Surface.EXTENSIBLE);
		Stream<Method> notPublic = Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
			.filter((method) -> !Modifier.isPublic(method.getModifiers()));
		List<String> required = Stream.concat(Stream.of(type.getMethods()), notPublic)
			.filter((method) -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null
					&& !ReflectionUtils.isObjectMethod(method) && method.getDeclaringClass() != Annotation.class)
			.map((method) -> isInternal(signature(method)) ? "internal types" : method.getName() + parameters(method))
			.distinct()
			.toList();
		required.forEach((method) -> add(type.getName(), Surface.REQUIRES + method));
		if (type.isInterface() && !type.isAnnotation() && required.size() == 1) {
			add(type.getName(), "functional");
		}
	}

	private void describeAnnotation(Class<?> type) {
		for (Annotation annotation : type.getAnnotations()) {
			if (annotation instanceof Target target) {
				Stream.of(target.value()).forEach((element) -> add(type.getName(), "target " + element));
				if (List.of(target.value()).contains(ElementType.TYPE)) {
					add(type.getName(), "target " + ElementType.ANNOTATION_TYPE);
				}
			}
			else if (annotation instanceof Retention retention) {
				add(type.getName(), "retention " + retention.value());
			}
			else if (annotation instanceof Repeatable || annotation instanceof Inherited) {
				add(type.getName(), "@" + annotation.annotationType().getSimpleName());
			}
		}
	}

	private void describeMembers(Class<?> type, Class<?> declarer, boolean extensible) {
		for (Method method : declarer.getDeclaredMethods()) {
			boolean member = declarer == type || !declarer.isInterface() || !Modifier.isStatic(method.getModifiers());
			if (member && !ReflectionUtils.isObjectMethod(method)) {
				describeExecutable(type, method, extensible);
			}
		}
		for (Field field : declarer.getDeclaredFields()) {
			if (isVisible(field.getModifiers())) {
				describeField(type, field);
			}
		}
		Stream.concat(Stream.ofNullable(declarer.getGenericSuperclass()), Stream.of(declarer.getGenericInterfaces()))
			.forEach((supertype) -> {
				Class<?> raw = ResolvableType.forType(supertype).toClass();
				if (isVisible(raw.getModifiers()) && raw != Object.class) {
					add(type.getName(), "is " + supertype.getTypeName());
				}
				if (this.withLibraries || raw.getName().startsWith(PROJECT)) {
					describeMembers(type, raw, extensible);
				}
			});
	}

	private void describeExecutable(Class<?> type, Executable executable, boolean extensible) {
		int modifiers = executable.getModifiers();
		String subject = type.getName() + "#" + signature(executable);
		boolean overridden = this.surface.subjects().contains(shorten(subject));
		if (!isVisible(modifiers) || executable.isSynthetic() || overridden) {
			return;
		}
		List<String> checked = Stream.of(executable.getExceptionTypes())
			.filter((thrown) -> !RuntimeException.class.isAssignableFrom(thrown)
					&& !Error.class.isAssignableFrom(thrown))
			.map(Class::getName)
			.sorted()
			.toList();
		add(subject, access(modifiers), "throws " + checked);
		if (extensible && !Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers)) {
			add(subject, "overridable");
		}
		if (executable.isVarArgs()) {
			add(subject, "varargs");
		}
		// Records nullability, which is part of the signature for Kotlin callers.
		Parameter[] parameters = executable.getParameters();
		for (int i = 0; i < parameters.length; i++) {
			if (parameters[i].getAnnotatedType().isAnnotationPresent(Nullable.class)) {
				add(subject, "nullable " + i);
			}
		}
		if (executable instanceof Method method) {
			if (!method.getReturnType().isPrimitive()
					&& !method.getAnnotatedReturnType().isAnnotationPresent(Nullable.class)) {
				add(subject, "non-null");
			}
			if (method.getDefaultValue() != null) {
				add(subject, "default '" + ObjectUtils.nullSafeToString(method.getDefaultValue()) + "'");
			}
		}
	}

	private void describeField(Class<?> type, Field field) {
		String subject = type.getName() + "#" + field.getName() + ": " + field.getGenericType().getTypeName();
		add(subject, access(field.getModifiers()));
		if (!Modifier.isFinal(field.getModifiers())) {
			add(subject, "assignable");
		}
		if (field.getDeclaringClass().getName().startsWith(PROJECT) && !field.isEnumConstant()) {
			describeConstant(subject, field);
		}
	}

	/**
	 * Records the value of a compile-time constant, which applications can use in a
	 * {@code case} or an annotation. Only the class file tells which fields are such
	 * constants.
	 */
	private void describeConstant(String subject, Field field) {
		Class<?> declarer = field.getDeclaringClass();
		try (InputStream classFile = declarer.getResourceAsStream(ClassUtils.getClassFileName(declarer))) {
			new ClassReader(classFile).accept(new ClassVisitor(SpringAsmInfo.ASM_VERSION) {

				@Override
				public FieldVisitor visitField(int access, String name, String descriptor, String signature,
						Object value) {
					if (value != null && name.equals(field.getName())) {
						add(subject, "constant '" + value + "'");
					}
					return null;
				}

			}, ClassReader.SKIP_CODE);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void add(String subject, String... traits) {
		if (!isInternal(subject)) {
			this.surface.add(shorten(subject),
					Stream.of(traits)
						.filter((trait) -> !isInternal(trait))
						.map(ApiSurface::shorten)
						.toArray(String[]::new));
		}
	}

	private boolean isInternal(String text) {
		return !projectTypes(text).allMatch(this.types::contains);
	}

	private static Stream<String> projectTypes(String text) {
		return PROJECT_TYPE.matcher(text).results().map(MatchResult::group);
	}

	private static String shorten(String text) {
		return text.replace(PROJECT, "~").replaceAll("java\\.(lang|util|util\\.concurrent|time)\\.(?=[A-Z])", "");
	}

	private static String signature(Executable executable) {
		String parameters = typeParameters(executable) + parameters(executable);
		return (executable instanceof Method method)
				? method.getName() + parameters + ": " + method.getGenericReturnType().getTypeName()
				: "new" + parameters;
	}

	private static String parameters(Executable executable) {
		return "(" + names(executable.getGenericParameterTypes(), ", ") + ")";
	}

	private static String typeParameters(GenericDeclaration declaration) {
		StringJoiner text = new StringJoiner(", ", "<", ">").setEmptyValue("");
		Stream.of(declaration.getTypeParameters())
			.forEach((variable) -> text.add(variable.getName() + " extends " + names(variable.getBounds(), " & ")));
		return text.toString();
	}

	private static String names(Type[] types, String separator) {
		return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(separator));
	}

	private static String kind(Class<?> type) {
		return type.isInterface() ? "interface" : "class";
	}

	private static String access(int modifiers) {
		return Modifier.toString(modifiers & (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC));
	}

	private static boolean isVisible(int modifiers) {
		return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
	}

}
