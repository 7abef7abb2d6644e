package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The time behind a bad message of the same key counts towards a message's back-off. */
class PauseOverlapTests {

	private static final String KEY = "meters/all";

	private final PauseOverlap overlap = new PauseOverlap();

	private long lastSuccess;

	@ParameterizedTest
	@CsvSource({ "5,4", "10,4", "13,1", "14,0", "15,0" })
	void onlyTheTimeBehindTheBadMessageCounts(int arrival, int seconds) {
		giveUp(fail(KEY, 0, 10, true), 14);
		assertThat(fail(KEY, arrival, 20, true).overlap).hasSeconds(seconds);
	}

	@Test
	void theBadMessageOfAnotherKeyDoesNotCount() {
		giveUp(fail(KEY, 0, 10, true), 14);
		assertThat(fail("meters/other", 0, 14, true).overlap).isZero();
	}

	@Test
	void aFailureThatMayBeAnOutageNeedsASuccessSinceTheLastMessageWasGivenUp() {
		this.lastSuccess++;
		giveUp(fail(KEY, 0, 10, false), 14);
		FailureHistory second = fail(KEY, 0, 14, false);
		assertThat(second.overlap).isZero();
		giveUp(second, 18);
		this.lastSuccess++;
		assertThat(fail(KEY, 0, 18, false).overlap).hasSeconds(8);
	}

	@Test
	void aMessageThatWasGivenUpAtOnceDoesNotShortenTheStall() {
		giveUp(fail(KEY, 0, 10, true), 14);
		giveUp(fail(KEY, 0, 14, true), 14);
		assertThat(fail(KEY, 0, 14, true).overlap).hasSeconds(4);
	}

	@Test
	void aClockThatWasSetBackLengthensNoPause() {
		giveUp(fail(KEY, 10, 10, true), 5);
		assertThat(fail(KEY, 0, 5, true).overlap).isZero();
	}

	@Test
	void theOverlapIsUsedUpPauseByPause() {
		giveUp(fail(KEY, 0, 10, true), 14);
		FailureHistory message = fail(KEY, 0, 14, true);
		Duration pause = Duration.ofSeconds(3);
		assertThat(PauseOverlap.shorten(pause, message)).isZero();
		assertThat(PauseOverlap.shorten(pause, message)).hasSeconds(2);
		assertThat(PauseOverlap.shorten(pause, message)).isEqualTo(pause);
	}

	private FailureHistory fail(String key, int arrivalSecond, int second, boolean ownFault) {
		FailureHistory message = new FailureHistory();
		this.overlap.firstFailed(key, message, Instant.ofEpochSecond(arrivalSecond), Instant.ofEpochSecond(second),
				ownFault, this.lastSuccess);
		return message;
	}

	private void giveUp(FailureHistory message, int second) {
		this.overlap.givenUp(KEY, message, Instant.ofEpochSecond(second), this.lastSuccess);
	}

}
