package io.gobridge.mqtt.runtime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class TicksTests {

	@ParameterizedTest
	@CsvSource({ "5000, 6000", "5003, 6000", "5500, 6000", "5501, 7000", "5999, 7000", "-1003, 0", "-997, 0" })
	void aCheckFallsOnTheTickNearestToOnePeriodFromNow(long now, long due) {
		assertThat(now + Ticks.until(now, 1000)).isEqualTo(due);
	}

}
