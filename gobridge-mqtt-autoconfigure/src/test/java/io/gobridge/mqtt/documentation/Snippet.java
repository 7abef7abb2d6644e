package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A block of code on a page of the documentation.
 *
 * @param page the path of the page, from the root of the project
 * @param line the line of the page on which the block begins
 * @param language the language that the page gives
 * @param text the code
 */
record Snippet(String page, int line, String language, String text) {

	static final Path ROOT = Path.of("..");

	private static final Set<String> OTHER_DIRECTORIES = Set.of("target", "node_modules", ".git", "src");

	private static final Pattern FENCED = Pattern.compile("^```(\\w+)[^\\n]*\\n(.*?)^```$",
			Pattern.MULTILINE | Pattern.DOTALL);

	static List<Snippet> of(String... languages) {
		return on(pages(), languages);
	}

	static List<Snippet> on(List<Path> pages, String... languages) {
		List<Snippet> snippets = new ArrayList<>();
		for (Path page : pages) {
			String text = read(page);
			Matcher matcher = FENCED.matcher(text);
			while (matcher.find()) {
				if (Set.of(languages).contains(matcher.group(1))) {
					int line = (int) text.substring(0, matcher.start()).lines().count() + 1;
					snippets
						.add(new Snippet(ROOT.relativize(page).toString(), line, matcher.group(1), matcher.group(2)));
				}
			}
		}
		return snippets;
	}

	/**
	 * All Markdown files of the project.
	 */
	static List<Path> pages() {
		List<Path> pages = new ArrayList<>();
		collect(ROOT, pages);
		return pages;
	}

	private static void collect(Path directory, List<Path> pages) {
		try (Stream<Path> files = Files.list(directory)) {
			files.sorted().forEach((file) -> {
				if (file.toString().endsWith(".md")) {
					pages.add(file);
				}
				else if (Files.isDirectory(file) && !OTHER_DIRECTORIES.contains(file.getFileName().toString())) {
					collect(file, pages);
				}
			});
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static String read(Path page) {
		try {
			return Files.readString(page);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public String toString() {
		return this.page + ":" + this.line;
	}

}
