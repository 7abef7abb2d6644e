package io.gobridge.mqtt.session;

import java.util.Arrays;
import java.util.EnumSet;

import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code ArchitectureTests} looks for each kind's check, and {@code RunbooksPageTests}
 * for each runbook's text.
 */
class ProblemKindTests {

	@Test
	void onlyTheListedKindsLackARunbook() {
		assertThat(Arrays.stream(ProblemKind.values()).filter((kind) -> kind.runbook == null))
			.as("kinds without a runbook; give a new kind one")
			.containsOnly(ProblemKind.INBOX_GONE, ProblemKind.SUBSCRIPTIONS, ProblemKind.MESSAGES_WAIT,
					ProblemKind.DEAD_LETTERS, ProblemKind.REDELIVERY_REPEATS, ProblemKind.OUTBOX,
					ProblemKind.IMPORT_PENDING);
	}

	/** A pending removal is reported as {@code SUBSCRIPTIONS}. */
	@Test
	void everyReasonHasAKindInTheCatalogue() {
		assertThat(Arrays.stream(ProblemKind.values()).map(ProblemKind::reason))
			.hasSameElementsAs(EnumSet.complementOf(EnumSet.of(Reason.REMOVAL_PENDING)));
	}

}
