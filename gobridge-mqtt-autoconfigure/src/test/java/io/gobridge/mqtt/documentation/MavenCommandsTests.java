package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The Maven commands that a new user meets work in bash, PowerShell and cmd. */
class MavenCommandsTests {

	/** A command on a line of its own, or a command or an option within a sentence. */
	private static final Pattern COMMAND = Pattern.compile("(?m)^mvn .*|(?<=`)(mvn |-D)[^`]*");

	/**
	 * Without quotes, PowerShell splits an option at a dot, and takes a comma for a list.
	 * The shells share only double quotes, and neither variables nor continued lines.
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
