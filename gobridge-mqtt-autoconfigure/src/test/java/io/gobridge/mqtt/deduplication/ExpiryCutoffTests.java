package io.gobridge.mqtt.deduplication;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.ExpiryHold;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ExpiryCutoffTests {

	private static final Duration RETENTION = Duration.ofDays(7);

	private static final Duration STEP = Duration.ofDays(30);

	private final SteppedClock clock = new SteppedClock(0);

	private final Instant start = this.clock.now();

	private Instant waiting;

	private final ExpiryCutoff cutoff = new ExpiryCutoff(this.clock,
			() -> (this.waiting != null) ? new ExpiryHold(this.waiting, "a backlog") : null);

	@BeforeEach
	void retain() {
		this.cutoff.retain(RETENTION);
		this.cutoff.retain(Duration.ofSeconds(1));
	}

	@Test
	void isTheArrivalOfTheOldestWaitingMessageOrElseNow() {
		this.waiting = this.start;
		assertThat(after(RETENTION)).isEqualTo(this.start);
		this.waiting = null;
		assertThat(after(RETENTION)).isEqualTo(this.clock.now());
		this.waiting = this.clock.now().plus(STEP);
		assertThat(after(Duration.ZERO)).isEqualTo(this.clock.now());
	}

	@Test
	void aForwardStepCountsOnlyOnceTheKeysFromBeforeItHaveExpired() {
		after(RETENTION.minusDays(1));
		this.clock.setWrong(STEP);
		for (int day = 0; day < RETENTION.toDays(); day++) {
			assertThat(after(Duration.ofDays(1))).isEqualTo(this.clock.now().minus(STEP));
		}
		assertThat(after(RETENTION)).isEqualTo(this.clock.now());
	}

	@Test
	void aForwardStepDoesNotMakeAWaitingMessageYounger() {
		this.clock.setWrong(STEP);
		this.waiting = this.clock.now();
		for (int period = 0; period < 4; period++) {
			assertThat(after(RETENTION)).isEqualTo(this.start);
		}
	}

	@Test
	void keysFromWhileTheClockWasBehindSurviveItsCorrection() {
		this.clock.setWrong(STEP.negated());
		assertThat(after(Duration.ZERO)).isEqualTo(this.start.minus(STEP));
		this.clock.setWrong(Duration.ZERO);
		assertThat(after(Duration.ZERO)).isEqualTo(this.start.minus(STEP));
	}

	@Test
	void namesWhatDelaysTheExpiryMost() {
		this.waiting = this.start;
		this.clock.advance(STEP);
		assertThat(this.cutoff.next().cause()).isEqualTo("a backlog");
		assertThat(this.cutoff.next().overdueBy()).isEqualTo(this.clock.now().minus(RETENTION).toEpochMilli());
		this.clock.setWrong(STEP);
		this.waiting = this.clock.now();
		assertThat(this.cutoff.next().cause()).startsWith("the clock has stepped forward");
	}

	private Instant after(Duration duration) {
		this.clock.advance(duration);
		return Instant.ofEpochMilli(this.cutoff.next().expiredBy());
	}

}
