package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the time that a message has waited behind a failing message of the same
 * order key is deducted from its own pauses between retries.
 */
class FailureRunsTests {

	private static final String KEY = "meters/all";

	private final FailureRuns runs = new FailureRuns();

	@ParameterizedTest
	@CsvSource({ "5,4", "10,4", "13,1", "14,0", "15,0" })
	void onlyTheTimeBehindTheBadMessageCounts(int arrival, int seconds) {
		giveUp(fail(KEY, 0, 10), 14);
		assertThat(fail(KEY, arrival, 20).overlap).hasSeconds(seconds);
	}

	@Test
	void theBadMessageOfAnotherKeyDoesNotCount() {
		giveUp(fail(KEY, 0, 10), 14);
		assertThat(fail("meters/other", 0, 14).overlap).isZero();
	}

	@Test
	void aMessageThatWasGivenUpAtOnceDoesNotShortenTheStall() {
		giveUp(fail(KEY, 0, 10), 14);
		giveUp(fail(KEY, 0, 14), 14);
		assertThat(fail(KEY, 0, 14).overlap).hasSeconds(4);
	}

	@Test
	void aClockThatWasSetBackLengthensNoPause() {
		giveUp(fail(KEY, 10, 10), 5);
		assertThat(fail(KEY, 0, 5).overlap).isZero();
	}

	@Test
	void theOverlapIsUsedUpPauseByPause() {
		giveUp(fail(KEY, 0, 10), 14);
		FailureHistory message = fail(KEY, 0, 14);
		Duration pause = Duration.ofSeconds(3);
		assertThat(message.shorten(pause)).isZero();
		assertThat(message.shorten(pause)).hasSeconds(2);
		assertThat(message.shorten(pause)).isEqualTo(pause);
	}

	private FailureHistory fail(String key, int arrivalSecond, int second) {
		FailureHistory message = new FailureHistory();
		this.runs.failed(key, message, Instant.ofEpochSecond(arrivalSecond), Instant.ofEpochSecond(second), true);
		return message;
	}

	private void giveUp(FailureHistory message, int second) {
		this.runs.givenUp(KEY, message, Instant.ofEpochSecond(second), false);
	}

}
