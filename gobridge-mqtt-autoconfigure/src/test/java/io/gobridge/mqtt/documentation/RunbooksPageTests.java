package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

import io.gobridge.mqtt.Runbook;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Whoever follows an address out of the log finds a runbook there.
 */
class RunbooksPageTests {

	@Test
	void everyRunbookHasItsHeadingAndNoOther() throws IOException {
		assertThat(Files.readAllLines(Path.of("../docs/operations/runbooks.md"))
			.stream()
			.filter((line) -> line.startsWith("## "))
			.map((line) -> line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'))
			.map("docs/operations/runbooks.md#"::concat))
			.containsExactlyInAnyOrderElementsOf(Arrays.stream(Runbook.values()).map(Runbook::toString).toList());
	}

	/** A standby's empty list would pass for an all-clear. */
	@Test
	void aSingleReadOfASessionAsksTheLeader() throws IOException {
		assertThat(Files.readAllLines(Path.of("../docs/operations/runbooks.md")))
			.filteredOn((line) -> line.contains("/actuator/mqtt/") && line.contains("| jq"))
			.isNotEmpty()
			.allSatisfy((line) -> assertThat(line).contains("?view=leader'"));
	}

}
