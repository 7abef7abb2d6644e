package io.gobridge.mqtt.documentation;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import javax.tools.ToolProvider;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Extracts and compiles code blocks of the manual, so that tests run exactly the code
 * that a reader copies.
 */
final class Recipe {

	static final String PACKAGE = "recipe";

	private static final Path GIVEN = Path.of("src/test/resources/io/gobridge/mqtt/documentation/Given.java");

	/** The class files for each list of sources, since each preset needs them again. */
	private static final Map<List<String>, Map<String, byte[]>> COMPILED = new HashMap<>();

	private Recipe() {
	}

	/**
	 * Returns the only code block that contains the marker text, on a page below
	 * {@code docs}.
	 */
	static String block(String page, String language, String marker) {
		List<Snippet> blocks = Snippet.on(List.of(Snippet.ROOT.resolve("docs").resolve(page)), language)
			.stream()
			.filter((snippet) -> snippet.text().contains(marker))
			.toList();
		assertThat(blocks).as("%s blocks with '%s' in %s", language, marker, page).hasSize(1);
		return blocks.get(0).text();
	}

	/**
	 * Returns the lines of the page's only properties block that contains the marker
	 * text.
	 */
	static String[] properties(String page, String marker) {
		return block(page, "properties", marker).lines().filter((line) -> !line.isBlank()).toArray(String[]::new);
	}

	/**
	 * Compiles sources into {@link #PACKAGE}. A source without imports gets the imports
	 * of {@code Given.java}.
	 */
	static synchronized URLClassLoader compile(Path directory, String... sources) {
		try {
			if (!COMPILED.containsKey(List.of(sources))) {
				COMPILED.put(List.of(sources), javac(directory, sources));
			}
			Path classes = Files.createDirectories(directory.resolve(PACKAGE));
			for (Map.Entry<String, byte[]> file : COMPILED.get(List.of(sources)).entrySet()) {
				Files.write(classes.resolve(file.getKey()), file.getValue());
			}
			return new URLClassLoader(new URL[] { directory.toUri().toURL() }, Recipe.class.getClassLoader());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static Map<String, byte[]> javac(Path directory, String... sources) throws IOException {
		String imports = Snippet.read(GIVEN)
			.lines()
			.filter((line) -> line.startsWith("import ") && !line.contains("io.gobridge.mqtt.test."))
			.collect(Collectors.joining());
		List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", directory.toString()));
		for (String source : sources) {
			String code = "package " + PACKAGE + ";" + (source.startsWith("import ") ? "" : imports) + source;
			arguments.add(Files.writeString(Files.createTempFile(directory, "Source", ".java"), code).toString());
		}
		ByteArrayOutputStream errors = new ByteArrayOutputStream();
		int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
		assertThat(status).as("%s", errors).isZero();
		Map<String, byte[]> classes = new HashMap<>();
		for (File file : directory.resolve(PACKAGE).toFile().listFiles()) {
			classes.put(file.getName(), Files.readAllBytes(file.toPath()));
		}
		return classes;
	}

}
