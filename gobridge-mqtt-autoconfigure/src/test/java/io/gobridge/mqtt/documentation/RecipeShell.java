package io.gobridge.mqtt.documentation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.awaitility.core.ConditionFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs shell commands from the manual in bash. */
final class RecipeShell {

	private RecipeShell() {
	}

	/**
	 * Waits for a command's result. The pauses grow, since each poll starts processes.
	 */
	static ConditionFactory eventually() {
		return await().pollInterval((polls, previous) -> Duration.ofMillis(Math.min(100L * polls, 700)));
	}

	/** Skips the test unless the programs are installed. */
	static void assumeInstalled(Path folder, String... programs) throws Exception {
		for (String program : programs) {
			assumeTrue(!run(folder, "command -v " + program + " || true").isEmpty(), "Needs " + program);
		}
	}

	/** Returns the output of a script, and fails if one of its commands does. */
	static String run(Path folder, String script) throws Exception {
		Path output = Files.createTempFile(folder, "shell", ".out");
		ProcessBuilder shell = new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", script);
		shell.environment().put("no_proxy", "127.0.0.1");
		Process process = shell.directory(folder.toFile())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		try {
			boolean succeeded = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
			assertThat(succeeded).as("%s%n%s", script, Files.readString(output)).isTrue();
			return Files.readString(output).strip();
		}
		finally {
			process.destroyForcibly();
		}
	}

}
