package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.session.SteppedClock;

import static io.gobridge.mqtt.route.MqttFailureDecision.DEAD_LETTER;
import static io.gobridge.mqtt.route.MqttFailureDecision.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;

class KeyIsolationTests {

	private final SteppedClock clock = new SteppedClock(0);

	private final KeyIsolation rules = new KeyIsolation(this.clock);

	@Test
	void aTestOnABrokenKeyCanShowThatTheMessagesAreAtFault() {
		FailureHistory first = new FailureHistory();
		review("broken", first, MqttFailureDecision.RETRY);
		this.rules.succeeded("good", false);
		review("broken", first, DEAD_LETTER);
		assertThat(first.brokeKey).isTrue();
		IntStream.range(0, 9).forEach((key) -> review("bad" + key, new FailureHistory(), DEAD_LETTER));
		FailureHistory tested = new FailureHistory();
		FailureHistory other = new FailureHistory();
		assertThat(review("broken", tested, DEAD_LETTER)).isEqualTo(DEFAULT);
		assertThat(review("other", other, DEAD_LETTER)).isEqualTo(DEFAULT);
		this.clock.advance(FailureEvidence.TEST_INTERVAL);
		assertThat(review("broken", tested, DEAD_LETTER)).isEqualTo(DEAD_LETTER);
		this.rules.succeeded("broken", true);
		assertThat(review("other", other, DEAD_LETTER)).isEqualTo(DEAD_LETTER);
	}

	private MqttFailureDecision review(String key, FailureHistory message, MqttFailureDecision proposed) {
		return this.rules.review(key, message, new KeyIsolation.Failure(proposed, DEAD_LETTER, false, false, true, true,
				false, this.clock.now(), Duration.ZERO));
	}

}
