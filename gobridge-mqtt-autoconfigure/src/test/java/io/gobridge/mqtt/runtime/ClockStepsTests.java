package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ClockStepsTests {

	private static final Duration MINUTE = Duration.ofMinutes(1);

	private final SteppedClock clock = new SteppedClock();

	private final ClockSteps steps = new ClockSteps(this.clock);

	@Test
	void stepForwardAgesNeitherEarlierNorLaterTimes() {
		Instant beforeTheStart = this.clock.now().minus(MINUTE);
		Instant before = this.clock.now();
		this.clock.advance(MINUTE);
		this.clock.setWrong(Duration.ofDays(1));
		Instant after = this.clock.now();
		this.clock.advance(MINUTE);
		assertThat(this.steps.since(beforeTheStart)).hasMinutes(3);
		assertThat(this.steps.since(before)).hasMinutes(2);
		assertThat(this.steps.since(after)).hasMinutes(1);
	}

	@Test
	void earlierTimeIsWhatTheClockShowedThen() {
		Map<Duration, Instant> shown = new HashMap<>();
		for (int minutes = 5; minutes > 0; minutes--) {
			shown.put(Duration.ofMinutes(minutes), this.clock.now());
			this.clock.advance(MINUTE.dividedBy(2));
			this.clock.setWrong(Duration.ofDays(5 - minutes));
			assertThat(this.steps.ago(Duration.ZERO)).isEqualTo(this.clock.now());
			this.clock.advance(MINUTE.dividedBy(2));
		}
		shown.forEach((age, time) -> assertThat(this.steps.ago(age)).isEqualTo(time));
	}

	@Test
	void stepThatIsCorrectedLeavesNoTrace() {
		Instant before = this.clock.now();
		this.clock.setWrong(Duration.ofDays(1));
		assertThat(this.steps.since(before)).isZero();
		this.clock.setWrong(Duration.ZERO);
		this.clock.advance(MINUTE);
		assertThat(this.steps.since(before)).hasMinutes(1);
	}

	@Test
	void manyStepsNeverMakeAnAgeTooHigh() {
		Instant before = this.clock.now();
		for (int hours = 1; hours <= 100; hours++) {
			this.clock.advance(MINUTE);
			this.clock.setWrong(Duration.ofHours(hours));
			assertThat(this.steps.since(before)).hasMinutes(hours);
		}
	}

}
