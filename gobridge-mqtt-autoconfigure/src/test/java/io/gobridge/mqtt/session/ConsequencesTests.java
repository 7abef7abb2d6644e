package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;

import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ConsequencesTests {

	/**
	 * Each row has the reported problems, and those that are still shown. A problem is
	 * written as {@code REASON:subject:remedy}.
	 */
	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					OUTAGE:a HOLD_LIMIT:a LEASE_LAPSED INBOX_BLOCKED OUTBOX DEAD_LETTERS | LEASE_LAPSED
					LEASE_LAPSED INBOX_DROPPING INBOX_DAMAGED        | LEASE_LAPSED INBOX_DROPPING INBOX_DAMAGED
					INBOX_FILLING INBOX_BLOCKED:full WINDOW_FULL     | INBOX_BLOCKED:full
					INBOX_FILLING INBOX_BLOCKED:stalled              | INBOX_FILLING INBOX_BLOCKED:stalled
					INBOX_BLOCKED:written:disk INBOX_BLOCKED:read:disk INBOX_BLOCKED:full:room | INBOX_BLOCKED:written:disk INBOX_BLOCKED:full:room
					OUTAGE:a HOLD_LIMIT:a HOLD_LIMIT:b               | OUTAGE:a HOLD_LIMIT:b
					OUTAGE:a INBOX_BLOCKED:full                      | OUTAGE:a INBOX_BLOCKED:full
					MESSAGES_WAIT:topic WINDOW_FULL                  | MESSAGES_WAIT:topic
					WINDOW_FULL                                      | WINDOW_FULL
					""")
	void onlyCausesAndLossesRemain(String reported, String shown) {
		assertThat(Consequences.removeFrom(problems(reported))).isEqualTo(problems(shown));
	}

	private static List<Degradation> problems(String text) {
		return Arrays.stream(text.split(" "))
			.map((problem) -> (problem + "::").split(":", -1))
			.map((parts) -> new Degradation(Reason.valueOf(parts[0]), parts[1], "", parts[2], Instant.EPOCH))
			.toList();
	}

}
