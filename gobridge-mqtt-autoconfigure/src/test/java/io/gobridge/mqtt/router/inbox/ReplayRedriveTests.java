package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.RetriesInMemory;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a replay brings back the messages that a route has handled late. */
class ReplayRedriveTests extends ReplayFixture {

	private final List<DeadLetter> letters = new ArrayList<>();

	private boolean broken = true;

	private Instant start;

	@BeforeEach
	void storeDeadLetters() {
		this.start = this.clock.now();
		this.deadLetters = DeadLetterStores.writingWith((letter) -> {
			this.letters.add(letter);
			return CompletableFuture.completedFuture(null);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void redrivenMessageComesAgainInItsPlace(boolean crash) throws IOException {
		deploy(buggy("route"));
		publish("a/1", "one", "bad 1", "bad 2", "two");
		this.broken = false;
		redrive(1, "route");
		if (crash) {
			crash();
		}
		deploy(buggy("route"));
		assertThat(replayed("route")).containsExactly("one", "bad 2", "two");
		assertThat(isComplete("route", this.start)).isTrue();
		crash();
		deploy(buggy("route"));
		assertThat(replayed("route")).containsExactly("one", "bad 2", "two");
	}

	@Test
	void messageThatFailsInAReplayStaysOutUntilItsNextRedrive() {
		deploy(buggy("route"));
		publish("a/1", "bad");
		for (int round = 0; round < 3; round++) {
			assertThat(replayable(all("route"))).isZero();
			this.broken = false;
			redrive(round, "route");
			this.broken = true;
			assertThat(replay(all("route")).total()).isOne();
			settle();
		}
		assertThat(this.letters).hasSize(4);
	}

	@Test
	void correctedMessageComesAsItWasReceived() {
		deploy(buggy("route"));
		publish("a/1", "bad");
		settle();
		MqttDelivery stored = this.letters.getFirst().delivery();
		this.router.redrive("id", delivered("a/1", "corrected", 1), stored, "route");
		work();
		this.broken = false;
		assertThat(replayed("route")).containsExactly("bad");
		assertThat(isComplete("route", this.start)).isTrue();
	}

	@Test
	void equalMessagesOfOneMillisecondAreCountedApart() {
		deploy(buggy("route"));
		Stream.of("bad", "bad", "bad").forEach((text) -> receive("a/1", text));
		settle();
		this.broken = false;
		redrive(0, "route");
		redrive(2, "route");
		assertThat(replayed("route")).containsExactly("bad", "bad");
	}

	@Test
	void redriveToARenamedRouteCounts() {
		deploy(buggy("route"));
		publish("a/1", "bad 1", "bad 2");
		this.broken = false;
		this.formerly.put("renamed", List.of("route"));
		deploy(buggy("renamed"));
		redrive(0, "route");
		assertThat(replayed("renamed")).containsExactly("bad 1");
	}

	@Test
	void redriveToAnotherRouteCountsOnlyForThatRoute() {
		deploy(buggy("route"), paused("other", "a/#"));
		publish("a/1", "bad");
		discard("other", null);
		resume("other");
		redrive(0, "other");
		assertThat(replayed("other")).containsExactly("other:bad");
		assertThat(replayable(all("route"))).isZero();
	}

	@Test
	void storedRetryComesAgainOnceItIsHandled() {
		Duration delay = Duration.ofSeconds(20);
		this.retryLater = new RetryLater(new RetriesInMemory(), new RouterSettings.Retry(3, delay, 1, delay), 10);
		deploy(buggy("route").onFailure(OnFailure.RETRY_LATER).retry(MqttRetry.DEFAULT.withMaxRetries(0)));
		publish("a/1", "bad");
		settle();
		assertThat(this.router.storedRetries()).isOne();
		assertThat(replayable(all("route"))).isZero();
		this.broken = false;
		pass(delay);
		assertThat(this.router.storedRetries()).isZero();
		assertThat(replayed("route")).containsExactly("bad");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void erasedMessageStaysOutAndMakesTheRangeIncomplete(boolean redrivenFirst) {
		deploy(buggy("route"));
		publish("a/1", "bad");
		settle();
		this.broken = false;
		if (redrivenFirst) {
			redrive(0, "route");
		}
		discard("route", "a/1");
		settle();
		if (!redrivenFirst) {
			assertThat(isComplete("route", this.start)).isTrue();
			redrive(0, "route");
		}
		assertThat(replayable(all("route"))).isZero();
		assertThat(isComplete("route", this.start)).isFalse();
	}

	@Test
	void replayOfAPausedRouteWaitsForItsRedrive() {
		deploy(buggy("route"));
		publish("a/1", "bad");
		settle();
		List<RoutedDelivery> running = new ArrayList<>();
		deploy(deciding("route", running::add));
		redriveOnRoutes("id", this.letters.getFirst().delivery(), "route");
		work();
		pause("route");
		CompletableFuture<BacklogOrder> started = control().replay(control().plan(all("route")));
		settle();
		assertThat(started).isNotDone();
		running.getFirst().acknowledge();
		settle();
		assertThat(started.join().total()).isOne();
	}

	@Test
	void replayOfAPausedRouteWaitsForABatchOfRedrivesThatIsBeingConverted() {
		deploy(buggy("route"));
		publish("a/1", "bad");
		settle();
		List<CompletableFuture<BacklogOrder>> started = new ArrayList<>();
		deploy(running("route", "a/#").batch(new MqttBatch(10, Duration.ofMillis(1)))
			.asyncHandler(new BatchRouteHandler() {

				@Override
				public Object read(MqttDelivery delivery) {
					if (started.isEmpty()) {
						pause("route");
						started.add(control().replay(control().plan(all("route"))));
						ReplayRedriveTests.this.loop.runReady();
					}
					return delivery;
				}

				@Override
				public boolean isUndoneByFailure() {
					return true;
				}

				@Override
				public CompletionStage<?> handle(List<Object> elements) {
					return null;
				}

			}));
		CompletableFuture<Void> redrive = redriveOnRoutes("id", this.letters.getFirst().delivery(), "route");
		settle();
		assertThat(redrive).isCompleted();
		assertThat(started.getFirst().join().total()).isOne();
	}

	@Test
	void redriveThatWaitsInAPausedLaneDoesNotHoldUpAReplay() {
		deploy(buggy("route"));
		publish("a/1", "one", "bad");
		settle();
		this.broken = false;
		CompletableFuture<Void> redrive = redriveOnRoutes("id", this.letters.getFirst().delivery(), "route");
		pause("route");
		this.handled.clear();
		assertThat(replay(all("route")).total()).isOne();
		resume("route");
		assertThat(redrive).isCompleted();
		assertThat(this.handled).containsExactlyInAnyOrder("one", "bad");
	}

	@ParameterizedTest
	@ValueSource(ints = { 200, 1500 })
	void manyRedrivesLeaveTheCheckpoint(int messages) throws IOException {
		deploy(buggy("route"));
		for (int i = 0; i < messages; i++) {
			receive("a/1", "bad " + i);
			pass(Duration.ofMillis(i % 4 / 3));
		}
		settle();
		this.broken = false;
		this.letters.forEach((letter) -> redriveOnRoutes(letter.id(), letter.delivery(), "route"));
		pass(Duration.ofMinutes(6));
		// Zeros replace the rest of a longer checkpoint.
		assertThat(Files.readString(inbox().resolve("progress-0"), StandardCharsets.ISO_8859_1).replace("\0", ""))
			.hasSizeLessThan(2500);
		assertThat(replayed("route")).hasSize(messages);
	}

	private void redrive(int letter, String route) {
		settle();
		CompletableFuture<Void> handled = redriveOnRoutes("id", this.letters.get(letter).delivery(), route);
		runLanes();
		assertThat(handled).as("before the note is stored").isNotDone();
		work();
		assertThat(handled).isCompleted();
	}

	private MqttRouteDefinitionBuilder buggy(String id) {
		return running(id, "a/#").onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				String text = new String(delivery.payload(), StandardCharsets.UTF_8);
				if (!this.broken || !text.startsWith("bad")) {
					this.handled.add(text);
					acknowledgment.acknowledge();
				}
				else if (this.retryLater != null) {
					acknowledgment.fail(new IllegalStateException("bad"));
				}
				else {
					acknowledgment.reject("bad");
				}
			});
	}

}
