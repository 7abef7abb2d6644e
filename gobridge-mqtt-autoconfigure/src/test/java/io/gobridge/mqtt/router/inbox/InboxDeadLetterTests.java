package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.Reply;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.failure.PendingReplies;
import io.gobridge.mqtt.router.failure.RetriesInMemory;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/**
 * Tests that dead letters wait in the inbox while their store is full or down, without
 * stopping the routes, and that they are logged.
 */
@ExtendWith(OutputCaptureExtension.class)
class InboxDeadLetterTests extends InboxRouterFixture {

	private static final int BAD = 3 * WINDOW;

	private static final Duration RETRY = Duration.ofSeconds(31);

	private final Map<String, DeadLetter> stored = new LinkedHashMap<>();

	private int capacity = 2;

	/**
	 * Completed when the next task is submitted to the inbox's thread. A test can thus
	 * run code in the middle of the submitter's operation.
	 */
	private CompletableFuture<Void> woken = new CompletableFuture<>();

	@Override
	Executor inboxThread() {
		return (task) -> {
			this.loop.execute(task);
			this.woken.complete(null);
		};
	}

	@BeforeEach
	void withLimitedStore() {
		this.stuckAfter = Duration.ofSeconds(4);
		this.deadLetters = DeadLetterStores.writingWith(this::store);
	}

	private CompletableFuture<Void> store(DeadLetter letter) {
		if (this.stored.size() >= this.capacity) {
			return CompletableFuture
				.failedFuture(new StoreException(StoreException.Kind.FULL, "test", "is full", "Delete some.", null));
		}
		this.stored.put(letter.id(), letter);
		return CompletableFuture.completedFuture(null);
	}

	@Test
	void routeContinuesWhileTheStoreIsFull(CapturedOutput output) {
		deploy(picky("route", OnFailure.DEAD_LETTER));
		publishBadAndGood();
		pass(Duration.ofSeconds(10));

		assertThat(this.handled).hasSize(BAD);
		assertThat(reported(Reason.DEAD_LETTERS)).hasSize(1);
		assertThat(output).contains("They wait in the inbox");
		assertThat(healthProblems()).isEmpty();
		assertThat(Objects.requireNonNull(this.router.inbox()).unrouted()).isEqualTo(BAD - 2);

		this.capacity = Integer.MAX_VALUE;
		pass(RETRY);
		assertThat(this.stored).hasSize(BAD);
		assertThat(this.deadLettered).hasSize(BAD);
		assertThat(this.router.statistics().deadLetterCount("route", DeadLetterOutcome.WRITTEN)).isEqualTo(BAD);
		assertThat(this.routes.get(0).snapshot().deadLettered()).isEqualTo(BAD);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void waitingDeadLettersSurviveACrash() throws IOException {
		deploy(picky("route", OnFailure.DEAD_LETTER));
		publishBadAndGood();
		crash();
		this.capacity = Integer.MAX_VALUE;
		deploy(picky("route", OnFailure.DEAD_LETTER));
		assertThat(this.stored).hasSize(BAD);
	}

	@Test
	void stopStoresTheLastDeadLettersButDoesNotWaitForAFullStore() {
		this.capacity = 1;
		deploy(picky("route", OnFailure.DEAD_LETTER).ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> this.acknowledgments.add(acknowledgment)));
		publish("a", "1", "2");
		this.router.quiesce();
		this.acknowledgments.forEach((acknowledgment) -> acknowledgment.reject("no"));
		assertThat(this.router.isIdle()).isFalse();
		work();
		assertThat(this.stored).hasSize(1);
		assertThat(this.router.isIdle()).isTrue();
	}

	@Test
	void silentStoreIsReportedAndStopsNoRoute() {
		HeldDeadLetters silent = new HeldDeadLetters();
		this.deadLetters = silent;
		deploy(picky("route", OnFailure.DEAD_LETTER));
		publishBadAndGood();
		pass(Duration.ofSeconds(5));
		assertThat(this.handled).hasSize(BAD);
		assertThat(reported(Reason.DEAD_LETTERS)).hasSize(1);
		silent.writes.forEach((write) -> write.complete(null));
		settle();
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void backlogThatIsGivenUpStopsNoOtherRoute(CapturedOutput output) {
		deploy(paused("gone", "b"));
		publish("b", "1", "2", "3", "4", "5");
		deploy(picky("route", OnFailure.DEAD_LETTER));
		CompletableFuture<Long> givenUp = this.router.deadLetterBacklog("gone");
		publishBadAndGood();
		this.registry.register(running("new", "b").build());
		applyRoutes();
		publish("b", "6");
		assertThat(this.handled).hasSize(BAD + 1).endsWith("new:6");

		this.capacity = Integer.MAX_VALUE;
		pass(RETRY);
		assertThat(givenUp).isCompletedWithValue(5L);
		assertThat(this.stored).hasSize(BAD + 5);
		assertThat(output).contains("messages of the missing route 'gone' become dead letters");
	}

	@Test
	void backlogIsGivenUpAlthoughTheRoutesChangeDuringTheRequest() {
		this.capacity = Integer.MAX_VALUE;
		deploy(paused("gone", "b"));
		publish("b", "1", "2", "3");
		deploy(running("route", "a"));
		this.woken = new CompletableFuture<>();
		CompletableFuture<Void> otherThreads = this.woken.thenRun(() -> {
			applyRoutes();
			work();
		});
		CompletableFuture<Long> givenUp = this.router.deadLetterBacklog("gone");
		settle();
		assertThat(otherThreads).isCompleted();
		assertThat(givenUp).isCompletedWithValue(3L);
	}

	@Test
	void messagesOfARemovedFilterThatWaitedInTheInboxAreLoggedAndCounted(CapturedOutput output) {
		this.capacity = Integer.MAX_VALUE;
		deploy(running("other", "b"));
		wanted("a");
		publish("a", "1", "2", "3", "4", "5");
		coverage(List.of(), List.of("a"));
		pass(Duration.ofSeconds(61));

		assertThat(this.deadLettered).extracting(DeadLetterMetadata::code)
			.hasSize(5)
			.containsOnly(DeadLetterCode.SUBSCRIPTION_REMOVED);
		assertThat(this.router.statistics().deadLetterCount(RouterStatistics.NO_ROUTE, DeadLetterOutcome.WRITTEN))
			.isEqualTo(5);
		assertThat(output).contains("messages of the removed filter 'a' become dead letters",
				"2 more messages of the removed filter 'a' became dead letters");
	}

	@Test
	void storedRetriesContinueWhileTheStoreIsFull() {
		RetriesInMemory retries = withRetries();
		deploy(picky("route", OnFailure.RETRY_LATER));
		publishBadAndGood();
		pass(Duration.ofSeconds(10));
		assertThat(retries.entries).isEmpty();
		this.capacity = Integer.MAX_VALUE;
		pass(RETRY);
		assertThat(this.stored).hasSize(BAD);
	}

	@Test
	void replyThatCannotBeSentWaitsInTheInbox() {
		this.capacity = 0;
		// The queue is concurrent, because a timer thread submits the retries of a reply.
		Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
		this.executor = tasks::add;
		MqttTemplate unusable = mock();
		deploy(MqttRouteDefinition.builder("answer")
			.topic("a")
			.asyncHandler((delivery, acknowledgment) -> CompletableFuture
				.completedFuture(new PendingReplies(unusable, List.of(new Reply(delivery, "b", "reply", null))))));
		publish("a", "request");
		await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
			while (!tasks.isEmpty()) {
				tasks.remove().run();
			}
			settle();
			return Objects.requireNonNull(this.router.inbox()).routes().isEmpty();
		});

		this.capacity = 1;
		pass(RETRY);
		assertThat(this.deadLettered).extracting(DeadLetterMetadata::direction)
			.containsExactly(DeadLetterDirection.OUT);
	}

	@Test
	void handlerIsNotStuckWhileTheStoreOfRetriesIsDown() {
		withRetries().failure = new IllegalStateException("down");
		deploy(picky("route", OnFailure.RETRY_LATER));
		publish("a", "bad");
		pass(Duration.ofSeconds(10));
		assertThat(reported(Reason.DEAD_LETTERS)).hasSize(1);
		assertThat(healthProblems()).isEmpty();
	}

	@Test
	void storedRetryAndRedriveGoToTheRouteThatNamesTheirId() {
		leaveRetry();
		this.formerly.put("new", List.of("old"));
		deploy(running("new", "a"), running("other", "a"));
		pass(Duration.ofSeconds(5));
		redriveOnRoutes("id", delivered("a", "letter", 1), "old");
		work();
		assertThat(this.handled).containsExactly("new:bad", "new:letter");
	}

	@Test
	void storedRetryWithoutItsRouteIsLoggedAsADeadLetter(CapturedOutput output) {
		leaveRetry();
		this.formerly.put("new", List.of("old"));
		deploy(running("new", "b"));
		pass(Duration.ofSeconds(5));
		assertThat(this.handled).isEmpty();
		assertThat(output).contains("route 'old' has not returned for its stored message on 'a', which is dead letter "
				+ this.deadLettered.get(0).id());
	}

	private void leaveRetry() {
		RetriesInMemory retries = withRetries();
		deploy(picky("old", OnFailure.RETRY_LATER));
		publish("a", "bad");
		settle();
		assertThat(retries.entries).hasSize(1);
	}

	private RetriesInMemory withRetries() {
		RetriesInMemory retries = new RetriesInMemory();
		Duration delay = Duration.ofSeconds(3);
		this.retryLater = new RetryLater(retries, new RouterSettings.Retry(1, delay, 1, delay), 100);
		return retries;
	}

	private void publishBadAndGood() {
		for (int i = 0; i < BAD; i++) {
			publish("a", "bad", "good");
			// Let the two immediate retries of the bad message run.
			for (int retry = 0; retry < 2; retry++) {
				this.loop.advance(this.retryInterval);
				work();
			}
		}
		settle();
	}

	private MqttRouteDefinitionBuilder picky(String id, OnFailure onFailure) {
		return running(id, "a").onFailure(onFailure).handler((delivery) -> {
			if (new String(delivery.payload(), StandardCharsets.UTF_8).equals("bad")) {
				throw new IllegalStateException("unreadable");
			}
			this.handled.add(id);
		});
	}

}
