package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that every JDBC URL in the manual and the samples has a socket timeout. Users
 * copy these URLs, and without a timeout a handler hangs on a connection that stops
 * answering.
 */
class DatabaseUrlsTests {

	/**
	 * Matches a URL up to the end of its Java statement, since the URL may be
	 * concatenated from parts.
	 */
	private static final Pattern IN_JAVA = Pattern.compile("(?s)jdbc:(postgresql|mariadb|mysql|h2:tcp):.*?;\\R");

	private static final Pattern IN_TEXT = Pattern.compile("jdbc:(postgresql|mariadb|mysql|h2:tcp):[^\\s`]+");

	private static final Pattern EXAMPLE = Pattern.compile(".*\\.(ya?ml|properties|env|java|kt)");

	@Test
	void everyExampleHasASocketTimeoutInTheUnitOfItsDriver() throws IOException {
		List<Path> files = new ArrayList<>(Snippet.pages());
		files.addAll(examples("docs/operations"));
		files.addAll(examples("samples"));
		List<String> urls = new ArrayList<>();
		List<String> without = new ArrayList<>();
		for (Path file : files) {
			Pattern url = file.toString().endsWith(".java") ? IN_JAVA : IN_TEXT;
			for (MatchResult found : url.matcher(Snippet.read(file)).results().toList()) {
				urls.add(found.group());
				if (!Pattern.compile(timeout(found.group(1)) + "\\b").matcher(found.group()).find()) {
					without.add(Snippet.ROOT.relativize(file) + ": " + found.group());
				}
			}
		}
		assertThat(urls).isNotEmpty();
		assertThat(without).isEmpty();
	}

	private static String timeout(String driver) {
		return switch (driver) {
			case "postgresql" -> "[?&]socketTimeout=30";
			case "h2:tcp" -> ";NETWORK_TIMEOUT=30000";
			default -> "[?&]socketTimeout=30000";
		};
	}

	private static List<Path> examples(String directory) throws IOException {
		try (Stream<Path> files = Files.walk(Snippet.ROOT.resolve(directory))) {
			return files.filter((file) -> EXAMPLE.matcher(file.toString()).matches()).filter((file) -> {
				String path = Snippet.ROOT.relativize(file).toString().replace('\\', '/');
				return !path.contains("/target/") && !path.contains("/src/test/");
			}).toList();
		}
	}

}
