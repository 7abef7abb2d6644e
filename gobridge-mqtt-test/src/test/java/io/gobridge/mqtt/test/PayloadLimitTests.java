package io.gobridge.mqtt.test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;

import static org.assertj.core.api.Assertions.assertThat;

/** {@link MqttRouteTester} applies the payload limit of the session. */
@MqttTest(properties = "gobridge.mqtt.session.max-payload-size=1MB")
@ContextConfiguration(classes = PayloadLimitTests.Uploads.class)
class PayloadLimitTests {

	private static final int LIMIT = 1 << 20;

	@Autowired
	private MqttRouteTester tester;

	@Autowired
	private Uploads uploads;

	@BeforeEach
	void reset() {
		this.uploads.sizes.clear();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void aPayloadAboveTheLimitBecomesATruncatedDeadLetter(int qos) {
		MqttRouteResult refused = this.tester.send(TestMessage.to("uploads").qos(qos).payload(new byte[LIMIT + 1]));

		assertThat(refused.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		assertThat(refused.routes()).isEqualTo(Map.of("uploads", Outcome.DEAD_LETTERED));
		assertThat(refused.deadLetters()).singleElement().satisfies((letter) -> {
			assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.OVER_LIMIT);
			assertThat(letter.metadata().payloadSize()).isEqualTo(LIMIT + 1);
			assertThat(letter.delivery().payload().length).isEqualTo(256 << 10);
		});

		MqttRouteResult next = this.tester.send(TestMessage.to("uploads").qos(qos).payload(new byte[LIMIT]));
		assertThat(next.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.uploads.sizes).containsExactly(LIMIT);
	}

	@Nested
	@TestPropertySource(properties = "gobridge.mqtt.dead-letter.store=none")
	class WithoutDeadLetters {

		@Test
		void aPayloadAboveTheLimitIsDropped(@Autowired MqttRouteTester own) {
			assertThat(own.send(TestMessage.to("uploads").payload(new byte[17 << 20])).outcome())
				.isEqualTo(Outcome.DROPPED);
		}

	}

	static class Uploads {

		final List<Integer> sizes = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "uploads", topic = "uploads", qos = 2)
		void store(byte[] upload) {
			this.sizes.add(upload.length);
		}

	}

}
