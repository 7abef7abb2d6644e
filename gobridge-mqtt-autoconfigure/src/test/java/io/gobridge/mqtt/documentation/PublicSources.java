package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import org.jspecify.annotations.Nullable;

/**
 * What the published modules declare {@code public} or {@code protected}, as it stands in
 * their sources. They are parsed, not compiled.
 */
final class PublicSources {

	private static final List<String> MODULES = List.of("gobridge-mqtt-autoconfigure", "gobridge-mqtt-test");

	/** Annotations that are part of what a caller has to know. */
	private static final Set<String> SHOWN = Set.of("Nullable", "Deprecated", "FunctionalInterface");

	private final DocTrees trees;

	private final List<Declaration> declarations = new ArrayList<>();

	private PublicSources(DocTrees trees) {
		this.trees = trees;
	}

	/**
	 * Reads the sources.
	 * @return the declarations, each type before its members
	 */
	static List<Declaration> read() throws IOException {
		List<Path> files = new ArrayList<>();
		for (String module : MODULES) {
			try (Stream<Path> sources = Files.walk(Path.of("..", module, "src", "main", "java"))) {
				// By URI, since Windows compares paths without regard to case.
				sources.filter((file) -> file.toString().endsWith(".java"))
					.sorted(Comparator.comparing(Path::toUri))
					.forEach(files::add);
			}
		}
		JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
		try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
			JavacTask task = (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null,
					manager.getJavaFileObjectsFromPaths(files));
			PublicSources sources = new PublicSources(DocTrees.instance(task));
			for (CompilationUnitTree unit : task.parse()) {
				String source = unit.getSourceFile().getCharContent(true).toString();
				Scope scope = new Scope(unit, source, new TreePath(unit), "", false);
				unit.getTypeDecls().forEach((type) -> sources.type(scope, (ClassTree) type));
			}
			return sources.declarations;
		}
	}

	private void type(Scope scope, ClassTree type) {
		if (!scope.shows(type.getModifiers())) {
			return;
		}
		String name = scope.type() + type.getSimpleName();
		String header = text(scope, type, type.getModifiers(), end(scope, type));
		add(scope, type, name,
				header.substring(0, header.indexOf('{')).replaceFirst("\\b" + type.getSimpleName() + "\\b", name));
		boolean open = type.getKind() == Tree.Kind.INTERFACE || type.getKind() == Tree.Kind.ANNOTATION_TYPE;
		Scope inner = new Scope(scope.unit(), scope.source(), new TreePath(scope.path(), type), name + ".", open);
		for (Tree member : type.getMembers()) {
			if (member instanceof ClassTree nested) {
				type(inner, nested);
			}
			else if (member instanceof MethodTree method && inner.shows(method.getModifiers()) && !isOverride(method)) {
				long end = (method.getBody() != null) ? start(scope, method.getBody()) : end(scope, method);
				String text = text(scope, method, method.getModifiers(), end);
				// A compact constructor has the parameters of its record, explained
				// there.
				if (text.contains("(")) {
					add(inner, method, name, text);
				}
			}
			else if (member instanceof VariableTree field && inner.shows(field.getModifiers())) {
				add(inner, field, name, (type.getKind() == Tree.Kind.ENUM) ? field.getName().toString()
						: text(scope, field, field.getModifiers(), fieldEnd(scope, field)));
			}
		}
	}

	private void add(Scope scope, Tree tree, String type, String text) {
		String signature = text.replaceAll("\\s+", " ").replaceAll(" ?[;=]? ?$", "").replace("public ", "").trim();
		this.declarations.add(new Declaration(String.valueOf(scope.unit().getPackageName()), type, tree.getKind(),
				signature, this.trees.getDocComment(new TreePath(scope.path(), tree))));
	}

	/** What overrides something is declared and explained there. */
	private static boolean isOverride(MethodTree method) {
		return method.getModifiers()
			.getAnnotations()
			.stream()
			.anyMatch((annotation) -> annotation.getAnnotationType().toString().equals("Override"));
	}

	/**
	 * The source of a declaration without the annotations that only concern its author.
	 */
	private String text(Scope scope, Tree tree, ModifiersTree modifiers, long end) {
		StringBuilder text = new StringBuilder();
		long from = start(scope, tree);
		for (AnnotationTree annotation : modifiers.getAnnotations()) {
			if (!SHOWN.contains(annotation.getAnnotationType().toString())) {
				text.append(scope.source(), (int) from, (int) start(scope, annotation));
				from = end(scope, annotation);
			}
		}
		return text.append(scope.source(), (int) from, (int) end).toString();
	}

	/** Constants are compiled into their users, so their values count. */
	private long fieldEnd(Scope scope, VariableTree field) {
		ExpressionTree value = field.getInitializer();
		return (value == null || value instanceof LiteralTree) ? end(scope, field) : start(scope, value);
	}

	private long start(Scope scope, Tree tree) {
		return this.trees.getSourcePositions().getStartPosition(scope.unit(), tree);
	}

	private long end(Scope scope, Tree tree) {
		return this.trees.getSourcePositions().getEndPosition(scope.unit(), tree);
	}

	/**
	 * A declaration.
	 *
	 * @param packageName the package
	 * @param type the type that it is or belongs to, with those around it
	 * @param kind what it is
	 * @param signature how it is declared, in one line and without {@code public}
	 * @param comment the Javadoc comment, or {@code null}
	 */
	record Declaration(String packageName, String type, Tree.Kind kind, String signature, @Nullable String comment) {

		boolean isType() {
			return this.kind != Tree.Kind.METHOD && this.kind != Tree.Kind.VARIABLE;
		}

		/** Whether the comment says more than its tags. */
		boolean isExplained() {
			return this.comment != null && !this.comment.isBlank() && !this.comment.stripLeading().startsWith("@");
		}

	}

	/**
	 * Where declarations stand.
	 *
	 * @param unit the file
	 * @param source its text
	 * @param path what is around them
	 * @param type the name of the type around them, with a dot
	 * @param open whether they are public where they do not say otherwise
	 */
	private record Scope(CompilationUnitTree unit, String source, TreePath path, String type, boolean open) {

		boolean shows(ModifiersTree modifiers) {
			Set<Modifier> flags = modifiers.getFlags();
			return flags.contains(Modifier.PUBLIC) || flags.contains(Modifier.PROTECTED)
					|| this.open && !flags.contains(Modifier.PRIVATE);
		}

	}

}
