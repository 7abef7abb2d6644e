package io.gobridge.mqtt.router.inbound;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests counting the messages that Mosquitto has dropped, from gaps in its packet
 * identifiers. The tests number messages from 1. Their identifiers wrap after 65,535,
 * which is one "lap".
 */
@ParameterizedClass
@ValueSource(ints = { 192, 60_000 })
class IdentifierGapsTests {

	private final int window;

	private final IdentifierGaps gaps;

	IdentifierGapsTests(int window) {
		this.window = window;
		this.gaps = new IdentifierGaps(window);
	}

	@Test
	void aGapCountsOnce() {
		arrive(1, 1000);
		arrive(3001);
		assertThat(check()).isEqualTo(2000);
		arrive(3002);
		assertThat(this.gaps.needsCheck()).isFalse();
	}

	@Test
	void identifiersThatWrapLeaveNoGap() {
		arrive(500, 200_000);
		assertThat(this.gaps.needsCheck()).isFalse();
	}

	@Test
	void aGapAcrossTheWrapIsExact() {
		arrive(65_000);
		arrive(67_001);
		assertThat(check()).isEqualTo(2000);
	}

	@Test
	void aGapOfSeveralLapsCountsItsRemainder() {
		arrive(1);
		arrive(2 + 2 * 65_535 + 7);
		assertThat(check()).isEqualTo(7);
	}

	@Test
	void onlyAWideWindowCountsMoreThanHalfALap() {
		arrive(1);
		arrive(50_002);
		assertThat(check()).isEqualTo((this.window == 192) ? 0 : 50_000);
	}

	@Test
	void overtakenMessagesDoNotCount() {
		arrive(1, 400);
		arrive(3001);
		assertThat(checkWhileArriving(401, 700)).isZero();
		assertThat(checkWhileArriving(701, 1000)).isZero();
		assertThat(check()).isEqualTo(2000);
	}

	@Test
	void aMessageThatOvertakesMoreThanALapCountsNothing() {
		arrive(1, 400);
		arrive(66_001);
		for (int first = 401; first < 66_000; first += this.window) {
			assertThat(checkWhileArriving(first, Math.min(first + this.window - 1, 66_000))).isZero();
		}
		arrive(66_002);
		assertThat(check()).isZero();
	}

	/** Mosquitto reads its publishers in turn, so one message in many finds room. */
	@ParameterizedTest
	@ValueSource(ints = { 42, 50, 85, 1000 })
	void anOverflowOfSeveralLapsIsCounted(int publishers) {
		int kept = this.window + 1000;
		arrive(1, kept);
		for (int number = kept + publishers; number <= 200_000; number += publishers, kept++) {
			arrive(number);
		}

		assertThat(check()).isBetween(50_000, 200_000 - kept);

		arrive(200_001);
		arrive(200_005);
		assertThat(check()).as("the next gap").isEqualTo(3);
	}

	@Test
	void aLongJumpBehindAFullQueueCounts() {
		arrive(1, 1000);
		arrive(63_001);
		assertThat(check()).isEqualTo(62_000);
	}

	@Test
	void aGapThatOpensDuringACheckWaitsForTheNext() {
		arrive(1);
		arrive(12);
		assertThat(checkWhileArriving(18, 500)).isEqualTo(10);
		assertThat(check()).isEqualTo(5);
	}

	@Test
	void anIdentifierBehindTheBaseIsNoGap() {
		arrive(1000);
		arrive(500, 999);
		arrive(1001);
		assertThat(check()).isZero();
	}

	@Test
	void afterARepeatNothingCountsUntilTheQueueHasBeenEmpty() {
		this.gaps.arrived(1, true);
		assertThat(checkWhileArriving(11, 10 + this.window)).isZero();
		arrive(this.window + 20);
		arrive(this.window + 30);
		assertThat(check()).isZero();
		arrive(this.window + 40);
		arrive(this.window + 44);
		assertThat(check()).isEqualTo(3);
	}

	@ParameterizedTest
	@CsvSource({ "1, 2000", "19, 2000", "20, 0" })
	void aFewRepeatsWithoutAGapDoNotPreventTheCount(int repeats, int dropped) {
		for (int id = 1; id <= repeats; id++) {
			this.gaps.arrived(id, true);
		}
		arrive(repeats + 1, 1000);
		arrive(3001);
		assertThat(check()).isEqualTo(dropped);
	}

	@Test
	void aGapAmongTheRepeatsPreventsTheCount() {
		this.gaps.arrived(1, true);
		this.gaps.arrived(3, true);
		arrive(4, 1000);
		arrive(3001);
		assertThat(check()).isZero();
	}

	@Test
	void aPubrelAtTheStartIsARepeat() {
		this.gaps.released();
		arrive(5);
		arrive(9);
		assertThat(check()).isZero();
	}

	@Test
	void anUnreadableIdentifierIsNoGap() {
		arrive(65_533);
		this.gaps.arrived(0, false);
		arrive(65_535);
		assertThat(check()).isZero();
	}

	private void arrive(int number) {
		this.gaps.arrived((number - 1) % 65_535 + 1, false);
	}

	private void arrive(int first, int last) {
		for (int number = first; number <= last; number++) {
			arrive(number);
		}
	}

	private int check() {
		this.gaps.beginCheck();
		return this.gaps.endCheck();
	}

	private int checkWhileArriving(int first, int last) {
		this.gaps.beginCheck();
		arrive(first, last);
		return this.gaps.endCheck();
	}

}
