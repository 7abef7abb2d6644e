package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the Maven commands in the README, the getting-started page and the samples
 * work in bash, PowerShell and cmd.
 */
class MavenCommandsTests {

	/**
	 * Matches a Maven command on a line of its own, or a command or option in inline
	 * code.
	 */
	private static final Pattern COMMAND = Pattern.compile("(?m)^mvn .*|(?<=`)(mvn |-D)[^`]*");

	/**
	 * Matches an argument that all three shells read alike. Without quotes, PowerShell
	 * splits an option at a dot and reads a comma as a list. Only double quotes work in
	 * every shell; variables and line continuations do not.
	 */
	private static final String ARGUMENT = "(-[\\w=-]+|\\w[\\w/.:-]*|\"[\\w/.,:=-]+\")";

	@Test
	void theReadmeAndTheSamplesQuoteWhatAShellWouldChange() {
		Stream<Path> pages = Stream.concat(Stream.of("README.md", "docs/getting-started.md").map(Snippet.ROOT::resolve),
				Snippet.pages().stream().filter((page) -> page.startsWith(Snippet.ROOT.resolve("samples"))));
		assertThat(pages.flatMap((page) -> COMMAND.matcher(Snippet.read(page)).results()).map(MatchResult::group))
			.isNotEmpty()
			.allMatch((command) -> command.matches(ARGUMENT + "( " + ARGUMENT + ")*"), "the same in every shell");
	}

}
