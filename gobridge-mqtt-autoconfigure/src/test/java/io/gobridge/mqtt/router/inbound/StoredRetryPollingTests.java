package io.gobridge.mqtt.router.inbound;

import java.time.Duration;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.StoredRetries;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When stored retries are read, and how many at a time.
 */
class StoredRetryPollingTests extends RouterFixture {

	private final RetriesInMemory store = Mockito.spy(new RetriesInMemory());

	@BeforeEach
	void withStore() {
		Duration delay = Duration.ofMinutes(1);
		this.retryLater = new RetryLater(this.store, new RouterSettings.Retry(3, delay, 1, delay), 100);
		this.router = router(AckOrder.RECEIVED, 8);
		route(MqttRouteDefinition.builder("r")
			.topic("a/#")
			.failureHandler((failure) -> MqttFailureDecision.RETRY_LATER)
			.handler((delivery) -> this.handled.add(delivery.topic()))
			.build());
	}

	@Test
	void retriesRunWhenAStoreThatWasDownAtStartIsBack() {
		add("a/1", 1);
		this.store.failure = new IllegalStateException("down");
		open(1, false);
		poll();
		this.store.failure = null;
		poll();
		runLanes();
		assertThat(this.handled).containsExactly("a/1");
	}

	@Test
	void retriesThatAnotherInstanceLeftBehindRun() {
		Mockito.doReturn(true).when(this.store).isShared();
		open(1, false);
		poll();
		add("a/1", 1);
		poll();
		runLanes();
		assertThat(this.handled).containsExactly("a/1");
	}

	@Test
	void nothingMoreIsTakenWhileALargeRetryIsInProgress() {
		add("a/1", 5 << 20);
		open(1, false);
		poll();
		String second = add("a/2", 1);
		poll();
		assertThat(this.store.entries.get(second).retry().taken()).isZero();
		runLanes();
		poll();
		runLanes();
		assertThat(this.handled).containsExactly("a/1", "a/2");
	}

	private String add(String topic, int size) {
		DeadLetter message = TestDeadLetters.of("default", "r", topic, size);
		this.store.add(message, this.clock.now());
		return message.id();
	}

	private void poll() {
		this.loop.advance(StoredRetries.LONGEST_WAIT);
	}

}
