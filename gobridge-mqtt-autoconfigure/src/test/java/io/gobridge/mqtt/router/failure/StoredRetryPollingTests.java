package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;

/**
 * Tests when the router reads {@code RETRY_LATER} messages from their store, how many at
 * a time, and how a stop waits for them.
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
			.handler((delivery) -> {
				Assert.state(!delivery.topic().endsWith("failing"), "Expected");
				this.handled.add(delivery.topic());
			})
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

	@Test
	void aStopWaitsUntilAHandledRetryIsRemoved() {
		CompletableFuture<Void> removed = new CompletableFuture<>();
		Mockito.doReturn(removed).when(this.store).remove(any());
		add("a/1", 1);
		open(1, false);
		poll();
		runLanes();
		assertStopWaitsFor(() -> removed.complete(null));
	}

	@Test
	void aStopWaitsUntilAFailedRetryIsDueAgain() {
		CompletableFuture<Void> rescheduled = new CompletableFuture<>();
		Mockito.doReturn(rescheduled).when(this.store).failed(any(), any(), any());
		add("a/failing", 1);
		open(1, false);
		poll();
		runLanes();
		assertStopWaitsFor(() -> rescheduled.complete(null));
	}

	@Test
	void aStopGivesBackWhatIsBeingTaken() {
		String id = add("a/1", 1);
		Instant now = this.clock.now();
		this.store.take(now, now.plusSeconds(5), now.plusSeconds(5), 1);
		open(1, false);
		this.loop.runReady();
		CompletableFuture<Void> answered = new CompletableFuture<>();
		Mockito.doAnswer(
				(take) -> answered.thenCombine((CompletableFuture<?>) take.callRealMethod(), (none, taken) -> taken))
			.when(this.store)
			.take(any(), any(), any(), anyInt(), any());
		poll();
		assertStopWaitsFor(() -> answered.complete(null));
		assertThat(this.handled).isEmpty();
		assertThat(this.store.entries.get(id).due()).isEqualTo(this.clock.now());
	}

	@Test
	void aStopDoesNotWaitForAStoreThatIsDown() {
		add("a/1", 1);
		open(1, false);
		poll();
		this.store.failure = new IllegalStateException("down");
		runLanes();
		this.router.quiesce();
		assertThat(this.router.isIdle()).isTrue();
	}

	private void assertStopWaitsFor(Runnable answer) {
		this.router.quiesce();
		assertThat(this.router.isIdle()).isFalse();
		answer.run();
		this.loop.runReady();
		assertThat(this.router.isIdle()).isTrue();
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
