package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a route with {@code OnOutage.WAIT}, whose messages wait while a dependency is
 * down. A probe is a repeated handler call that checks whether the outage is over.
 * Handlers run on real threads, but the outage's timeout uses the test's clock.
 */
class OutageTests extends RouterFixture {

	private static final Duration TIMEOUT = RouterSettings.Outages.DEFAULT.timeout();

	private final List<String> calls = new CopyOnWriteArrayList<>();

	private final List<String> done = new CopyOnWriteArrayList<>();

	private final AtomicInteger threads = new AtomicInteger();

	private volatile Exception failure = new IllegalStateException(new ConnectException("Connection refused"));

	private InboundFlow.OfEpoch epoch;

	private int packets;

	OutageTests() {
		this.stuckAfter = Duration.ofMinutes(1);
		this.executor = (task) -> {
			this.threads.incrementAndGet();
			new Thread(() -> {
				task.run();
				this.threads.decrementAndGet();
			}).start();
		};
		this.router = router(AckOrder.RECEIVED, 64);
	}

	@AfterEach
	void stop() {
		this.router.stop();
		awaitIdle();
	}

	@Test
	@Tag("slow")
	void holdsItsPlaceBeyondItsRetriesAndResumesInOrder() {
		start(waiting().handler(this::handle), "1", "2", "3");
		await().until(() -> this.calls.size() > 3);
		assertThat(this.calls).containsOnly("1");
		assertThat(this.connection.written).isEmpty();
		assertThat(this.degradations.current()).singleElement().satisfies((problem) -> {
			assertThat(problem.reason()).isEqualTo(Degradation.Reason.OUTAGE);
			assertThat(problem.text()).contains("route 'r'", "ConnectException").doesNotContain("Connection refused");
			assertThat(problem(ProblemKind.OUTAGE).exceptionText()).contains("Connection refused");
		});
		this.loop.advance(Duration.ofMinutes(2));
		assertThat(healthProblems()).as("no stuck handler").isEmpty();
		recover("1", "2", "3");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
	}

	@Test
	void withoutAnInboxARouteDoesNotWaitByDefault() {
		start(waiting().onOutage(OnOutage.DEFAULT).onFailure(OnFailure.DEAD_LETTER).handler(this::handle), "1");
		awaitIdle();
		assertThat(this.calls).hasSize(3);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void leavesAllRetriesForALaterFailureAndShowsEveryAttemptToTheFailureHandler() {
		List<Integer> attempts = new CopyOnWriteArrayList<>();
		start(waiting().handler(this::handle).failureHandler((failed) -> {
			attempts.add(failed.attempt());
			if (failed.attempt() == 3) {
				this.failure = new IllegalStateException("a bug");
			}
			return MqttFailureDecision.DEFAULT;
		}), "1");
		awaitIdle();
		assertThat(attempts).containsExactly(1, 2, 3, 4, 5, 6);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void aFailureHandlersDecisionWins() {
		start(waiting().handler(this::handle)
			.failureHandler(
					(failed) -> (failed.attempt() == 2) ? MqttFailureDecision.DROP : MqttFailureDecision.DEFAULT),
				"1");
		awaitIdle();
		assertThat(this.calls).hasSize(2);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	@Tag("slow")
	void theTimeoutGivesUpOneMessageAndTheNextWaitsAnew() {
		start(waiting().handler(this::handle), "1", "2");
		awaitOutage();
		this.loop.advance(TIMEOUT);
		await().until(() -> Collections.frequency(this.calls, "2") > 3);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		recover("2");
	}

	@Test
	@Tag("slow")
	void theTimeoutGivesUpOneFailedFutureAndTheNextWaitsAnew() {
		CompletableFuture<Void> first = new CompletableFuture<>();
		AtomicInteger begun = new AtomicInteger();
		start(waiting().awaitCompletion(false).asyncHandler((delivery, acknowledgment) -> {
			if (begun.incrementAndGet() > 2) {
				handle(delivery);
			}
			return first.isDone() ? CompletableFuture.completedFuture(null) : first;
		}), "1", "2");
		awaitIdle();
		first.completeExceptionally(this.failure);
		awaitOutage();
		this.loop.advance(TIMEOUT);
		await().until(() -> Collections.frequency(this.calls, "2") > 3);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		recover("2");
	}

	@Test
	void theTimeoutContinuesOnTheNextConnectionUntilTheMessageIsSettled() {
		start(waiting().handler(this::handle), "1");
		awaitOutage();
		retire(this.epoch);
		assertLeft();
		this.loop.advance(TIMEOUT);
		this.epoch = open(2, true);
		this.epoch.accept(again("a/1", "1", 1), 1, NONE);
		awaitIdle();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		this.epoch.accept(again("a/1", "1", 1), 2, NONE);
		awaitOutage();
		recover("1");
	}

	@Test
	@Tag("slow")
	void aProbeThatHangsIsStuckButSlowProbesAreNot() {
		Semaphore answers = new Semaphore(1);
		start(waiting().handler((delivery) -> {
			this.calls.add("call");
			answers.acquire();
			throw this.failure;
		}), "1");
		for (int call = 2; call <= 4; call++) {
			int probing = call;
			await().until(() -> this.calls.size() == probing);
			this.loop.advance(Duration.ofSeconds(45));
			assertThat(healthProblems()).isEmpty();
			answers.release();
		}
		await().until(() -> this.calls.size() == 5);
		this.loop.advance(Duration.ofSeconds(90));
		answers.release(100);
		assertThat(healthProblems()).extracting(Degradation::reason).containsExactly(Degradation.Reason.STUCK_HANDLER);
	}

	@Test
	void failedFuturesShareOneThreadAndResumeInOrderBeforeLaterMessages() {
		List<CompletableFuture<Void>> futures = new CopyOnWriteArrayList<>();
		String[] all = IntStream.rangeClosed(1, 41).mapToObj(Integer::toString).toArray(String[]::new);
		start(waiting().awaitCompletion(false).asyncHandler((delivery, acknowledgment) -> {
			if (futures.size() < 40) {
				futures.add(new CompletableFuture<>());
				return futures.get(futures.size() - 1);
			}
			handle(delivery);
			return CompletableFuture.completedFuture(null);
		}), Arrays.copyOf(all, 40));
		awaitIdle();
		Executor threaded = this.executor;
		this.executor = this.lanes::add;
		for (int i = 39; i >= 0; i--) {
			futures.get(i).completeExceptionally(this.failure);
		}
		receive("41", 1);
		assertThat(this.lanes).as("threads asked for").hasSize(1);
		this.executor = threaded;
		threaded.execute(this.lanes.remove());
		await().until(() -> this.calls.size() > 1);
		assertThat(this.calls).containsOnly("1");
		recover(all);
	}

	@Test
	void aMessageAtQos0WaitsToo() {
		start(waiting().handler(this::handle));
		receive("1", 0);
		awaitOutage();
		receive("2", 0);
		recover("1", "2");
	}

	@Test
	void aPausedRouteDoesNotProbe() {
		start(waiting().handler(this::handle).failureHandler((failed) -> {
			pauseRoute(this.routes.get(0));
			return MqttFailureDecision.DEFAULT;
		}), "1");
		awaitOutage();
		// Use a second route as a timer: once it has probed twice, the paused route's
		// probes would have been due too.
		AtomicInteger probes = new AtomicInteger();
		route(MqttRouteDefinition.builder("other").topic("b").onOutage(OnOutage.WAIT).handler((delivery) -> {
			if (probes.incrementAndGet() < 3) {
				throw new ConnectException();
			}
		}).build());
		this.epoch.accept(delivered("b", "x", 1), 2, NONE);
		await().until(() -> probes.get() == 3);
		assertThat(this.calls).containsExactly("1");
		this.failure = null;
		resumeRoute(this.routes.get(0));
		recover("1");
	}

	@Test
	void aStopLeavesAllMessagesWithoutAnotherCall() {
		start(waiting().handler(this::handle), "1");
		this.epoch.accept(delivered("a/other", "2", 1), 2, NONE);
		awaitOutage();
		this.router.quiesce();
		await().until(this.router::isIdle);
		assertThat(this.calls).containsOnly("1");
		assertLeft();
	}

	@Test
	@Tag("slow")
	void aStopInterruptsAProbeThatHangs() {
		start(waiting().retry(new MqttRetry(0, null, null, null, null, null)).handler((delivery) -> {
			this.calls.add("call");
			if (this.calls.size() > 1) {
				new CountDownLatch(1).await();
			}
			throw this.failure;
		}), "1");
		await().until(() -> this.calls.size() == 2);
		this.router.quiesce();
		assertLeft();
	}

	@Test
	void theEndOfTheConnectionLeavesTheMessageToTheBroker() {
		start(waiting().handler(this::handle), "1");
		awaitOutage();
		retire(this.epoch);
		assertLeft();
	}

	@Test
	void anEphemeralSessionKeepsItsMessageBeyondTheConnection() {
		this.durable = false;
		this.router = router(AckOrder.RECEIVED, 64);
		start(waiting().handler(this::handle), "1");
		awaitOutage();
		retire(this.epoch);
		recover("1");
	}

	@Test
	void aRemovedRouteStopsWaiting() {
		start(waiting().handler(this::handle), "1");
		awaitOutage();
		this.routes.clear();
		useRoutes(this.routes, plan());
		awaitIdle();
		assertThat(this.degradations.current()).isEmpty();
		assertThat(this.router.statistics().failureCount("r", FailureOutcome.DROPPED)).isOne();
	}

	@Test
	void staysDegradedUntilTheLastLaneResumes() {
		Set<String> down = ConcurrentHashMap.newKeySet();
		IntStream.range(0, 8).forEach((i) -> down.add("a/" + i));
		start(waiting().concurrency(2).handler((delivery) -> {
			this.calls.add(delivery.topic());
			if (down.contains(delivery.topic())) {
				throw this.failure;
			}
			this.done.add(delivery.topic());
		}));
		IntStream.range(0, 8).forEach((i) -> this.epoch.accept(delivered("a/" + i, "x", 1), i + 1, NONE));
		await().until(() -> Set.copyOf(this.calls).size() == 2
				&& Set.copyOf(this.calls).stream().allMatch((topic) -> Collections.frequency(this.calls, topic) > 1));
		down.retainAll(Set.of("a/0"));
		await().until(() -> !this.done.isEmpty() && this.threads.get() == 1);
		assertThat(this.degradations.current()).hasSize(1);
		down.clear();
		awaitIdle();
		assertThat(this.done).hasSize(8);
		assertThat(this.degradations.current()).isEmpty();
	}

	private static MqttRouteDefinitionBuilder waiting() {
		return MqttRouteDefinition.builder("r").topic("a/#").onOutage(OnOutage.WAIT);
	}

	private void handle(MqttDelivery delivery) throws Exception {
		Exception current = this.failure;
		this.calls.add(((Delivered) CallDelivery.originalOf(delivery)).text());
		if (current != null) {
			throw current;
		}
		this.done.add(((Delivered) CallDelivery.originalOf(delivery)).text());
	}

	private void start(MqttRouteDefinitionBuilder route, String... messages) {
		route(route.build());
		this.epoch = open(1, false);
		Arrays.stream(messages).forEach((text) -> receive(text, 1));
	}

	private void receive(String text, int qos) {
		this.epoch.accept(delivered("a/1", text, qos), (qos > 0) ? ++this.packets : 0, NONE);
	}

	private void awaitOutage() {
		await().until(() -> !this.degradations.current().isEmpty());
	}

	private void awaitIdle() {
		await().until(() -> this.threads.get() == 0);
	}

	private void recover(String... expected) {
		this.failure = null;
		awaitIdle();
		assertThat(this.done).containsExactly(expected);
		assertThat(this.degradations.current()).isEmpty();
	}

	private void assertLeft() {
		awaitIdle();
		assertThat(this.connection.written).isEmpty();
		assertThat(this.router.statistics().failureCount("r", FailureOutcome.DROPPED)).isZero();
		assertThat(this.degradations.current()).isEmpty();
	}

}
