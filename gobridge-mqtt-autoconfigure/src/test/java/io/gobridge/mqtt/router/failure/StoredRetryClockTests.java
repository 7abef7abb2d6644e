package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a jump of the system clock does not shorten the time for which a
 * {@code RETRY_LATER} message waits out an outage.
 */
class StoredRetryClockTests extends RouterFixture {

	@Test
	void aStepOfTheClockDoesNotEndTheWait() {
		HeldDeadLetters letters = new HeldDeadLetters();
		this.deadLetters = letters;
		this.retryLater = new RetryLater(new RetriesInMemory(),
				new RouterSettings.Retry(1, Duration.ofMinutes(1), 1, Duration.ofMinutes(1)), 2);
		this.router = router(AckOrder.RECEIVED, 8);
		// Set the clock to 1970, because the fixture's messages have Instant.EPOCH as
		// their arrival time.
		Duration offset = Duration.between(this.clock.now(), Instant.EPOCH);
		this.clock.setWrong(offset);
		route(MqttRouteDefinition.builder("r")
			.topic("a")
			.onFailure(OnFailure.RETRY_LATER)
			.onOutage(OnOutage.WAIT)
			.handler((delivery) -> {
				this.handled.add("r");
				throw (this.handled.size() <= 3) ? new IllegalStateException("a bug") : new ConnectException();
			})
			.build());
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		advance(Duration.ofMinutes(5));
		this.clock.setWrong(offset.plusDays(1));
		advance(Duration.ofMinutes(50));
		assertThat(letters.records).isEmpty();
		advance(Duration.ofMinutes(15));
		assertThat(letters.records).hasSize(1);
	}

	private void advance(Duration duration) {
		for (long second = 0; second < duration.toSeconds(); second += 5) {
			runLanes();
			this.loop.advance(Duration.ofSeconds(5));
		}
		runLanes();
	}

}
