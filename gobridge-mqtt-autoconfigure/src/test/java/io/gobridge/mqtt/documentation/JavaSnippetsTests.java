package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

import com.sun.source.util.JavacTask;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * All Java code of the documentation compiles. A snippet that is only a part of a class,
 * or leaves out its imports, is completed: {@code Given.java} among the resources has
 * what such snippets take for granted.
 */
class JavaSnippetsTests {

	private static final Path GIVEN = Path.of("src/test/resources/io/gobridge/mqtt/documentation/Given.java");

	/** The test module builds on this one, so its sources have to do. */
	private static final List<String> OPTIONS = List.of("-proc:none", "-implicit:none", "-parameters", "--release",
			"17", "-Xlint:deprecation,removal,unchecked,rawtypes", "-sourcepath",
			"../gobridge-mqtt-test/src/main/java");

	private static final Pattern COMPLETE = Pattern.compile("^(package|import) ", Pattern.MULTILINE);

	private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);

	private static final Pattern TYPE = Pattern.compile("^(?:public )?(?:final )?(?:class|interface|record) (\\w+)",
			Pattern.MULTILINE);

	/** Spring Integration 7.2 deprecates the adapters that our client manager serves. */
	private static final Pattern DEPRECATED_ADAPTER = Pattern
		.compile("in org\\.springframework\\.integration\\.mqtt\\.\\w+ has been deprecated");

	private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();

	private final JavaFileManager files = this.compiler.getStandardFileManager(null, null, null);

	@Test
	void allCodeOfTheDocumentationCompiles() throws IOException {
		String given = Files.readString(GIVEN);
		String imports = given.substring(0, given.indexOf("/**"));
		Map<String, JavaFileObject> sources = new LinkedHashMap<>();
		sources.put("Given", new Source("given.Given", given, new Snippet(GIVEN.toString(), 0, "java", given)));
		for (Snippet snippet : Snippet.of("java")) {
			if (snippet.page().equals("CONTRIBUTING.md")) {
				// Its examples are tests of this build.
				String name = TYPE.matcher(snippet.text()).results().findFirst().orElseThrow().group(1);
				assertThat(Snippet.read(Path.of("src/test/java/io/gobridge/mqtt/harness", name + ".java")))
					.contains(snippet.text());
				continue;
			}
			JavaFileObject source = source(snippet, imports);
			sources.put(source.getName(), source);
		}
		assertThat(sources).hasSizeGreaterThan(40);
		DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
		JavacTask task = (JavacTask) this.compiler.getTask(null, this.files, diagnostics, OPTIONS, null,
				sources.values());
		task.analyze();
		assertThat(diagnostics.getDiagnostics()).extracting(JavaSnippetsTests::message)
			.filteredOn(DEPRECATED_ADAPTER.asPredicate().negate())
			.isEmpty();
	}

	private JavaFileObject source(Snippet snippet, String imports) throws IOException {
		String text = snippet.text();
		if (COMPLETE.matcher(text).find()) {
			Matcher declared = PACKAGE.matcher(text);
			Matcher type = TYPE.matcher(text);
			assertThat(type.find()).as("%s declares a type", snippet).isTrue();
			return new Source((declared.find() ? declared.group(1) + "." : "") + type.group(1), text, snippet);
		}
		text = text.replace("{ … }", "{ throw new UnsupportedOperationException(); }");
		String name = snippet.toString().replaceAll("\\W+", "_").toLowerCase(Locale.ROOT);
		List<String> errors = new ArrayList<>();
		for (String form : List.of("%s", "void run() throws Exception { %s }", "Object value() { return %s; }")) {
			String code = imports.replace('\n', ' ')
					+ "@SuppressWarnings(\"unused\") abstract class %s extends Given { ".formatted(name)
					+ form.formatted("\n" + text) + " }";
			Source source = new Source("given." + name, code, snippet);
			DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
			((JavacTask) this.compiler.getTask(null, this.files, diagnostics, List.of(), null, List.of(source)))
				.parse();
			if (diagnostics.getDiagnostics().isEmpty()) {
				return source;
			}
			errors.add(message(diagnostics.getDiagnostics().get(0)));
		}
		throw new AssertionError("%s is no Java: %s".formatted(snippet, errors));
	}

	private static String message(Diagnostic<? extends JavaFileObject> diagnostic) {
		int line = (int) diagnostic.getLineNumber();
		String place = (diagnostic.getSource() instanceof Source source) ? source.place(line)
				: String.valueOf(diagnostic.getSource());
		return place + ": " + diagnostic.getMessage(Locale.ROOT);
	}

	private static final class Source extends SimpleJavaFileObject {

		private final String code;

		private final Snippet snippet;

		Source(String type, String code, Snippet snippet) {
			super(URI.create("string:///" + type.replace('.', '/') + Kind.SOURCE.extension), Kind.SOURCE);
			this.code = code;
			this.snippet = snippet;
		}

		@Override
		public CharSequence getCharContent(boolean ignoreEncodingErrors) {
			return this.code;
		}

		/** Completed snippets have one line more at the top: that of the fence. */
		private String place(int line) {
			boolean complete = this.code.startsWith(this.snippet.text());
			return this.snippet.page() + ":" + (this.snippet.line() + line - (complete ? 0 : 1));
		}

	}

}
