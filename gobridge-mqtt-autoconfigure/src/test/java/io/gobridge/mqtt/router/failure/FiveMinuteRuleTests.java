package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Every five minutes of an inferred outage, one message is given up to test it. */
class FiveMinuteRuleTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void everyDeviceSendsTheSameBadMessage(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.number() == 0) ? new NullPointerException() : null;
		send(IntStream.range(0, 20).map((i) -> i % 10));
		pass(Duration.ofSeconds(299));
		assertThat(this.letters).isEmpty();
		passUntil(() -> !this.letters.isEmpty());
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(10);
		assertThat(IntStream.range(0, 10)).allMatch((device) -> this.stored.get(device).contains(1));
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void aLongOutageCostsOneMessageEveryFiveMinutes() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 30).map((i) -> i % 10));
		for (int letters = 1; letters <= 2; letters++) {
			int expected = letters;
			pass(Duration.ofSeconds(290));
			assertThat(this.letters).hasSize(letters - 1);
			passUntil(() -> this.letters.size() >= expected);
			pass(RETRIES);
			assertThat(this.letters).hasSize(letters);
			assertThat(isDegraded()).isTrue();
		}
	}

}
