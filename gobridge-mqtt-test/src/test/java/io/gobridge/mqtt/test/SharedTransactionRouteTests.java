package io.gobridge.mqtt.test;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/** A route with a transaction size can be tested without a database. */
@MqttTest
@ContextConfiguration(classes = SharedTransactionRouteTests.Meters.class)
class SharedTransactionRouteTests {

	@Autowired
	private MqttRouteTester tester;

	@Test
	void messagesAreHandledAndDeduplicatedWithoutADatabase() {
		assertThat(this.tester.send("plain", "1").outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.tester.send("plain", "bad").deadLetters()).hasSize(1);
		assertThat(this.tester.send("keyed", "1").outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.tester.send("keyed", "1").outcome()).isEqualTo(Outcome.DUPLICATE);
	}

	static class Meters {

		@MqttRoute(id = "plain", topic = "plain", transactionSize = "100")
		@MqttRoute(id = "keyed", topic = "keyed", transactionSize = "100", deduplicateBy = "payload")
		void store(String payload) {
			if (payload.equals("bad")) {
				throw new IllegalStateException("bad");
			}
		}

	}

}
