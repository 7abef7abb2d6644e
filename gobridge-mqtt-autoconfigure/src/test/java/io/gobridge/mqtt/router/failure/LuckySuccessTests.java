package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttRetry;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** One success in an inferred outage releases its keys, whose failures count again. */
class LuckySuccessTests extends IsolatingRouterFixture {

	private static final int DEVICES = 20;

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@Test
	void routeWithOneRetryLosesNoMessage() {
		succeedOnceInAnOutage(1);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void routeWithoutRetriesLosesOnlyWhatItTakesToInferTheOutageAgain() {
		succeedOnceInAnOutage(0);
		assertThat(this.letters).hasSize(8);
	}

	private void succeedOnceInAnOutage(int retries) {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() < DEVICES) ? own() : null;
		send(IntStream.range(0, DEVICES));
		pass(RETRIES);
		assertThat(isDegraded()).isTrue();
		send(DEVICES);
		pass(RETRIES);
		assertThat(isServed(DEVICES)).isTrue();
		assertThat(isDegraded()).isTrue();
	}

}
