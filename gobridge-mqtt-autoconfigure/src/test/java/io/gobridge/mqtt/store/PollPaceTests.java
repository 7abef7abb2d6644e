package io.gobridge.mqtt.store;

import java.time.Duration;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class PollPaceTests {

	private final SteppedClock clock = new SteppedClock();

	private final PollPace pace = new PollPace("T", Duration.ofSeconds(1), "", this.clock::nanoTime);

	@Test
	void slowPollsRestUntilOneIsQuickAgain() {
		poll(0, 2);
		poll(0, 2);
		pass(37);
		assertThat(this.pace.isResting()).isTrue();
		pass(1);
		assertThat(this.pace.isResting()).isFalse();
		poll(0, 0);
		assertThat(this.pace.isResting()).isFalse();
	}

	@Test
	void oneStallEarnsNoRest() {
		poll(0, 60);
		this.pace.charge(1);
		assertThat(this.pace.isResting()).isFalse();
	}

	@Test
	void aSlowNetworkEarnsNoRest() {
		poll(1, 1);
		poll(1, 1);
		assertThat(this.pace.isResting()).isFalse();
	}

	@Test
	void aLockedTableEarnsNoRest() {
		for (int polls = 0; polls < 4; polls++) {
			assertThatIllegalStateException().isThrownBy(() -> this.pace.run((sql) -> timeOut(), this::timeOut));
			assertThat(this.pace.isResting()).isFalse();
		}
	}

	@Test
	void scansThatTimeOutRestForTheirSubstituteToo() {
		for (int polls = 0; polls < 2; polls++) {
			assertThatIllegalStateException().isThrownBy(() -> this.pace.run((sql) -> pass(0), this::timeOut));
		}
		this.pace.charge(Duration.ofSeconds(10).toNanos());
		pass(15 * 19 - 1);
		assertThat(this.pace.isResting()).isTrue();
	}

	private void poll(int roundTripSeconds, int seconds) {
		this.pace.run((sql) -> pass(roundTripSeconds), () -> pass(seconds));
	}

	private int pass(int seconds) {
		this.clock.advance(Duration.ofSeconds(seconds));
		return seconds;
	}

	private int timeOut() {
		pass(5);
		throw new IllegalStateException();
	}

}
