package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.ReleasedData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an earlier release's ledger records of retired and still used sessions are
 * recognized.
 */
@Tag("slow")
@Tag("promise")
class ReleasedRetirementTests {

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#second")
	void endedAndUsedSessionsAreRecognized(ReleasedData data) throws InterruptedException {
		LedgerHistory ended = retirement(data, "ended").history().orElseThrow();
		assertThat(RetirementRecord.isEnded(ended)).isTrue();
		assertThat(ended.lastSeen().at()).isEqualTo(ReleasedData.TIME);
		assertThat(RetirementRecord.isEnded(retirement(data, "empty").history().orElseThrow())).isFalse();
		assertThat(retirement(data, "in-use").isInUse()).isTrue();
		assertThat(retirement(data, "ended").isInUse()).isFalse();
	}

	private static RetirementRecord retirement(ReleasedData data, String clientId) {
		SessionSettings settings = SessionSettings.builder("default")
			.clientId(clientId)
			.addresses(List.of(ReleasedData.BROKER))
			.build();
		return new RetirementRecord(data.ledger(), new RetiredSession("default", settings,
				LedgerIdentity.of(ReleasedData.BROKER, clientId), "", List.of(), Duration.ZERO, false, false, ""),
				SessionClock.SYSTEM);
	}

}
