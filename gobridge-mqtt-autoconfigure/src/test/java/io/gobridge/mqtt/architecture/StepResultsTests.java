package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests how {@code .ci/full} runs and records its steps, on small steps in a new clone.
 */
@EnabledOnOs(OS.LINUX)
class StepResultsTests {

	private static final String SCRIPT = """
			set -euo pipefail
			source "$RESULTS"
			STEPS=(code broken manual)
			step_code() { test ! -e target/fail; touch "$SCRATCH/compiled"; }
			step_broken() { (exit 3); echo "after the failure"; }
			step_manual() { test -e page.md; }
			step_compiled() { test -e "$SCRATCH/compiled"; }
			step_edited() { echo edit >>Code.java; }
			step_interrupted() { kill -TERM $$; }
			inputs_of() { echo .; [[ $1 != code ]] || echo ':(exclude)*.md'; }
			settings_of() { echo "${SEED:-}"; }
			choose_steps "$@"
			run_chosen_steps
			""";

	private static final String KEPT = "code: passed in an earlier run";

	@TempDir
	Path clone;

	@BeforeEach
	void createClone() throws Exception {
		assumeTrue(shell("command -v git").exitCode() == 0, "Git is not installed");
		Files.writeString(this.clone.resolve("full"), SCRIPT);
		change("git init -q; mkdir target; echo target >.gitignore; touch Code.java page.md; git add .");
	}

	@Test
	void aFailedCommandEndsOnlyItsStepAndFailsTheRun() throws Exception {
		Run run = shell("bash full");
		assertThat(run.table()).containsExactly("code: passed", "broken: FAILED with exit code 3", "manual: passed");
		assertThat(run.output()).doesNotContain("after the failure");
		assertThat(run.exitCode()).isOne();

		Run continued = shell("bash full --continue");
		assertThat(continued.table()).containsExactly(KEPT, "broken: FAILED with exit code 3",
				"manual: passed in an earlier run");
		assertThat(continued.exitCode()).isOne();
	}

	@Test
	void stepsShareADirectory() throws Exception {
		Run run = shell("bash full code compiled");
		assertThat(run.table()).containsExactly("code: passed", "compiled: passed");
		assertThat(run.exitCode()).isZero();
	}

	@Test
	void aResultIsKeptWhileTheStepsFilesAndSettingsAreUnchanged() throws Exception {
		shell("bash full code manual");
		change("echo edit >page.md; touch target/output");
		assertThat(shell("bash full --continue code manual").table()).containsExactly(KEPT, "manual: passed");
		for (String edit : List.of("echo edit >Code.java", "touch New.java", "mv New.java Old.java", "rm Code.java")) {
			change(edit);
			assertThat(shell("bash full --continue code").table()).as(edit).containsExactly("code: passed");
		}
		change("git add -A");
		assertThat(shell("bash full --continue code").table()).containsExactly(KEPT);
		assertThat(shell("SEED=3 bash full --continue code").table()).containsExactly("code: passed");
	}

	@Test
	void aFailureReplacesAnEarlierPass() throws Exception {
		shell("bash full code");
		change("touch target/fail");
		shell("bash full code");
		assertThat(shell("bash full --continue code").table()).containsExactly("code: FAILED with exit code 1");
	}

	@Test
	void aPassIsNotKeptIfAFileChangedDuringTheStep() throws Exception {
		shell("bash full edited");
		change(": >Code.java");
		assertThat(shell("bash full --continue edited").table()).containsExactly("edited: passed");
	}

	@Test
	void aRunThatIsCutOffStillPrintsItsTable() throws Exception {
		Run run = shell("bash full code interrupted manual");
		assertThat(run.table()).containsExactly("code: passed", "interrupted: cut off", "manual: not run");
		assertThat(run.exitCode()).isNotZero();
	}

	private void change(String command) throws Exception {
		Run run = shell(command);
		assertThat(run.exitCode()).as(run.output()).isZero();
	}

	private Run shell(String command) throws IOException, InterruptedException {
		ProcessBuilder builder = new ProcessBuilder("bash", "-ec", command).directory(this.clone.toFile())
			.redirectErrorStream(true);
		// In a hook, these variables would lead git to the project's own clone.
		builder.environment().keySet().removeIf((name) -> name.startsWith("GIT_"));
		builder.environment().put("RESULTS", Path.of("../.ci/results").toAbsolutePath().toString());
		Process process = builder.start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		return new Run(process.waitFor(), output);
	}

	private record Run(int exitCode, String output) {

		/** Returns the rows of the table of results, without their times. */
		List<String> table() {
			return this.output.lines()
				.dropWhile((line) -> !line.startsWith("step "))
				.skip(1)
				.takeWhile((line) -> !line.startsWith("total "))
				.map((line) -> line.replaceFirst(" +(\\d+ s +)?", ": "))
				.toList();
		}

	}

}
