package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.OnFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Whatever becomes of a bad device's messages, they leave the window to the others. */
class BadDeviceWindowTests extends IsolatingRouterFixture {

	/** More than the window and the recalled messages together. */
	private static final int BACKLOG = 400;

	@ParameterizedTest
	@CsvSource({ "PLAIN,REDELIVER,3", "PLAIN,REDELIVER,0", "BATCH,REDELIVER,0", "MANUAL,REDELIVER,0",
			"PLAIN,DEAD_LETTER,0", "PLAIN,RETRY_LATER,0", "PLAIN,DROP,0" })
	void anotherDeviceIsServedAtOnce(Style style, OnFailure onFailure, int retries) {
		deploy(readings(style).onFailure(onFailure).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(0, 1);
		for (int round = 0; round < 2; round++) {
			pass(Duration.ofSeconds(4));
			send(IntStream.generate(() -> 0).limit(BACKLOG));
			send(1);
			pass(STEP);
			assertThat(isServed(1)).isTrue();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void theBacklogFollowsARedeliveredMessageInOrder(Style style) {
		leaveBacklog(style);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void aCrashKeepsTheOrder() throws IOException {
		leaveBacklog(Style.PLAIN);
		settle();
		crash();
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	@Test
	void redeliveriesKeepTheirBackOffAndTheirLimit() {
		deploy(readings(Style.PLAIN).failureHandler((failure) -> MqttFailureDecision.REDELIVER));
		this.fault = (reading) -> (reading.number() == 0) ? own() : null;
		send(0, 0);
		pass(Duration.ofMillis(6900));
		assertThat(this.failedCalls).isEqualTo(3);
		assertThat(this.stored).isEmpty();
		pass(STEP);
		assertThat(this.letters).hasSize(1);
		assertThat(this.stored.get(0)).containsExactly(1);
	}

	private void leaveBacklog(Style style) {
		deploy(readings(style).failureHandler((failure) -> MqttFailureDecision.REDELIVER));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(IntStream.generate(() -> 0).limit(BACKLOG));
		send(1);
		pass(STEP);
		assertThat(isServed(1)).isTrue();
	}

}
