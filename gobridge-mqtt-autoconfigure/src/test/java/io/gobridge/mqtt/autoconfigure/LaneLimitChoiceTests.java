package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.router.lane.LaneTurns;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LaneLimitChoiceTests {

	@ParameterizedTest
	@CsvSource({ ", false, 200", "20, false, 20", "0, false,", ", true,", "20, true, 20", "0, true," })
	void virtualThreadsAreLimitedOnlyIfTheKeyIsSet(Integer key, boolean virtualThreads, Integer limit) {
		LaneTurns turns = SettingsFactory.turns(key, virtualThreads);
		assertThat((turns != null) ? turns.newShare("test").allowance() : null).isEqualTo(limit);
	}

}
