package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What tests take for granted is written down for those who read them.
 */
class ContributorPagesTests {

	private static final Pattern SWITCH = Pattern
		.compile("(?:\\b(?:Integer|Long|Boolean)\\.get\\w+\\(|IfSystemProperty\\(named = )\"([^\"]+)\"");

	@Test
	void switchesAreListed() throws IOException {
		String page = Snippet.read(Snippet.ROOT.resolve("docs/appendix/switches.md"));
		assertThat(mentioned(SWITCH)).hasSizeGreaterThan(15)
			.allSatisfy((name) -> assertThat(page).contains("-D" + name + "="));
	}

	private static List<String> mentioned(Pattern pattern) throws IOException {
		try (Stream<Path> tests = Files.walk(Path.of("src/test/java"))) {
			return tests.filter((file) -> file.toString().endsWith("Tests.java"))
				.flatMap((file) -> pattern.matcher(Snippet.read(file)).results())
				.map((MatchResult found) -> found.group(1))
				.distinct()
				.toList();
		}
	}

}
