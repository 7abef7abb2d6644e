package io.gobridge.mqtt.router.dispatch;

import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.failure.RetriesInMemory;
import io.gobridge.mqtt.router.inbound.ConfiguredRouterFixture;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests handler interceptors, on a router whose tasks and clock the test drives. In a
 * payload such as {@code aX1}, the first letter chooses the topic ({@code a/a}) and the
 * second the group ({@code X}). The interceptors skip the group {@code -}.
 */
class InterceptorTests extends ConfiguredRouterFixture {

	private final List<String> calls = new ArrayList<>();

	/**
	 * The exceptions that a step, such as "handle aX1", throws on its next runs, one each
	 * time.
	 */
	private final Map<String, Deque<Throwable>> failures = new HashMap<>();

	private final List<MqttHandlerInterceptor> interceptors = new ArrayList<>(List.of(new Recorder("")));

	private Predicate<String> skips = (text) -> text.charAt(1) == '-';

	@Test
	void runInOrderAroundEachAttemptAndAreAskedOnce() {
		this.interceptors.add(new Recorder("inner "));
		failNext("handle aX1", new IllegalStateException("bug"));
		route(single().build());
		accept("aX1");
		assertThat(this.calls).containsExactly("accepts aX1", "inner accepts aX1", "group aX1", "inner group aX1",
				"before X: aX1", "inner before inner X: aX1", "handle aX1", "inner after bug", "after bug",
				"before X: aX1", "inner before inner X: aX1", "handle aX1", "inner after null", "after null");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void aSkippedMessageIsAcknowledgedAndCountedEvenOnAManualRoute() {
		this.interceptors.add(new Recorder("inner "));
		route(manual("r", "a/#"));
		accept("a-1");
		assertThat(this.calls).containsExactly("accepts a-1");
		accept("aX2");
		assertThat(this.handled).containsExactly("r:aX2");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(registration().skipped()).isOne();
		assertThat(registration().snapshot().handled()).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "accepts aX1", "group aX1", "before X: aX1", "after null" })
	void aFailureIsRetriedAndThenKeptAsADeadLetter(String step) {
		HeldDeadLetters letters = new HeldDeadLetters();
		this.deadLetters = letters;
		this.router = router(AckOrder.RECEIVED, 8);
		failNext(step, new IllegalStateException("first"), new AssertionError("second"), new Exception("third"));
		route(single().onFailure(OnFailure.DEAD_LETTER).build());
		accept("aX1");
		assertThat(letters.records).singleElement()
			.satisfies((letter) -> assertThat(letter.metadata().attempts()).isEqualTo(3));
		assertThat(this.connection.written).isEmpty();
		assertThat(calls("handle")).hasSize(step.startsWith("after") ? 3 : 0);
		assertThat(calls("after")).hasSameSizeAs(calls("before"));
	}

	@Test
	void everyInterceptorThatBeganIsClearedWhateverFails() {
		this.interceptors.addAll(List.of(new Recorder("second "), new Recorder("third ")));
		failNext("second before second X: aX1", new IllegalStateException("setup"));
		failNext("second after setup", new IllegalStateException("cleanup"));
		route(single().build());
		accept("aX1");
		assertThat(this.calls).containsSequence("before X: aX1", "second before second X: aX1", "second after setup",
				"after setup", "before X: aX1");
		assertThat(registration().snapshot().handled()).isOne();
	}

	@Test
	void anOutageOfAnInterceptorIsWaitedOutWithInterceptedProbes() {
		failNext("group aX1", new ConnectException());
		failNext("before X: aX1", new ConnectException());
		failNext("handle aX1", new IllegalStateException(), new IllegalStateException());
		route(single().onOutage(OnOutage.WAIT).build());
		accept("aX1");
		assertThat(calls("before")).hasSize(4);
		assertThat(registration().snapshot().handled()).isOne();
	}

	@Test
	void theThreadIsClearedWhenAHandlerReturnsAFutureAndItsRetryIsIntercepted() {
		CompletableFuture<Void> work = new CompletableFuture<>();
		routeAsynchronously(work);
		accept("aX1");
		assertThat(this.calls).endsWith("handle aX1", "after null");
		assertThat(this.connection.written).isEmpty();
		work.completeExceptionally(new IllegalStateException());
		runLanes();
		assertThat(calls("before")).hasSize(2);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void aFailureAfterAFutureIsRetriedOnceThatHasCompleted() {
		CompletableFuture<Void> work = new CompletableFuture<>();
		routeAsynchronously(work);
		failNext("after null", new IllegalStateException());
		accept("aX1");
		assertThat(calls("handle")).hasSize(1);
		work.complete(null);
		assertThat(this.connection.written).isEmpty();
		runLanes();
		assertThat(calls("handle")).hasSize(2);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void aRedriveIsInterceptedAndSucceedsIfItIsSkipped() {
		route(batches(3, (batch) -> null).build());
		failNext("accepts aX3", new IllegalStateException());
		List<CompletableFuture<Void>> redrives = List.of(redrive("aX1"), redrive("a-2"), redrive("aX3"));
		assertThat(this.calls).containsExactly("accepts aX1", "group aX1", "before X: aX1", "convert aX1", "after null",
				"accepts a-2", "accepts aX3");
		assertThat(redrives.get(0)).isCompleted();
		assertThat(redrives.get(1)).isCompleted();
		assertThat(redrives.get(2)).isCompletedExceptionally();
		assertThat(registration().skipped()).isOne();
		assertThat(registration().snapshot().handled()).isOne();
	}

	@Test
	void aStoredRetryIsInterceptedAndDeletedIfItIsSkipped() {
		RetriesInMemory store = new RetriesInMemory();
		Duration delay = Duration.ofSeconds(10);
		this.deadLetters = new HeldDeadLetters();
		this.retryLater = new RetryLater(store, new RouterSettings.Retry(3, delay, 1, delay), 2);
		this.router = router(AckOrder.RECEIVED, 8);
		route(failing("r", "a/#", OnFailure.RETRY_LATER, new IllegalStateException()));
		accept("aX1");
		pass(delay.plusSeconds(3));
		assertThat(calls("before")).hasSize(4);
		assertThat(store.entries).hasSize(1);
		this.skips = (text) -> true;
		pass(delay.plusSeconds(3));
		assertThat(store.entries).isEmpty();
		assertThat(registration().skipped()).isOne();
	}

	@Test
	void interleavedGroupsFillTheirOwnBatchesAndAreConvertedInContext() {
		route(batches(3, (batch) -> null).build());
		accept("aX1", "bY1", "c-1", "aX2", "bY2");
		assertThat(this.handled).isEmpty();
		accept("aX3");
		assertThat(this.handled).containsExactly("aX1 aX2 aX3", "bY1 bY2");
		assertThat(this.calls).endsWith("after null", "before Y: bY1 bY2", "convert bY1", "convert bY2", "after null");
		assertThat(this.connection.written).hasSize(6);
		assertThat(registration().skipped()).isOne();
		accept("bY3");
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void aTopicStaysInOrderAcrossGroups() {
		route(batches(100, (batch) -> null).build());
		accept("aX1", "aY2", "aX3", "bX1", "bY2", "bX3", "cY1");
		pass(BATCH_TIMEOUT);
		assertThat(this.handled).containsExactly("aX1 bX1", "aY2 bY2 cY1", "aX3 bX3");
	}

	@Test
	void anOrderKeyStaysInOrderAcrossGroups() {
		route(batches(100, (batch) -> null).orderBy("{site}").build());
		accept("aX1", "bY2", "cX3");
		pass(BATCH_TIMEOUT);
		assertThat(this.handled).containsExactly("aX1", "bY2", "cX3");
	}

	@Test
	void aBatchNeedsTheSameGroupFromEveryInterceptor() {
		this.interceptors.add(new MqttHandlerInterceptor() {

			@Override
			public @Nullable String group(String route, MqttDelivery delivery) {
				return text(delivery).endsWith("1") ? "first" : null;
			}

		});
		route(batches(100, (batch) -> null).build());
		accept("aX1", "bX2", "cX1", "dY1");
		pass(BATCH_TIMEOUT);
		assertThat(this.handled).containsExactly("aX1 cX1", "bX2", "dY1");
	}

	@Test
	void skippedMessagesThatFillTheWindowEndTheWaitForABatch() {
		route(batches(100, (batch) -> null).build());
		accept("aX1", "a-2", "a-3", "a-4", "a-5", "a-6", "a-7", "a-8");
		assertThat(this.handled).containsExactly("aX1");
		assertThat(this.connection.written).hasSize(8);
	}

	@Test
	void anUnreadableMessageEndsTheAttemptAndTheOthersAreNotConvertedAgain() {
		route(batches(3, (batch) -> null).build());
		accept("aX1", "aX!", "aX3");
		assertThat(this.calls).endsWith("before X: aX1 aX! aX3", "convert aX1", "convert aX!", "convert aX3",
				"after unreadable", "before X: aX1 aX3", "after null");
		assertThat(this.handled).containsExactly("aX1 aX3");
		assertThat(registration().snapshot().dropped()).isOne();
	}

	@Test
	void eachUnreadableMessageFailsOnce() {
		route(batches(3, (batch) -> null).build());
		accept("aX!", "bY!", "cX2", "dX!");
		assertThat(calls("convert")).hasSize(4);
		assertThat(this.handled).containsExactly("cX2");
		assertThat(registration().snapshot().dropped()).isEqualTo(3);
		assertThat(this.connection.written).hasSize(4);
	}

	@Test
	void aFailedBatchIsSplitWithinItsGroup() {
		route(batches(3, (batch) -> {
			if (batch.contains("aX2")) {
				throw new IllegalStateException();
			}
			return null;
		}).build());
		accept("aX1", "bY1", "aX2", "bY2", "aX3");
		assertThat(this.handled).containsExactly("aX1 aX2 aX3", "aX1", "aX2 aX3", "aX2", "aX2", "aX2", "aX3",
				"bY1 bY2");
		assertThat(calls("before")).hasSameSizeAs(this.handled);
	}

	@Test
	void aMessageWithoutAnAnswerFailsAloneAndInItsTurn() {
		failNext("group aX2", new IllegalStateException());
		route(batches(2, (batch) -> null).build());
		accept("aX1", "aX2", "aX3", "aX4");
		assertThat(this.handled).containsExactly("aX1", "aX2", "aX3 aX4");
		assertThat(this.connection.written).hasSize(4);
	}

	@Test
	void anIndexFromAnInterceptorAcknowledgesNothing() {
		failNext("before X: aX1 aX2", new MqttBatchException(1, null));
		route(batches(2, (batch) -> null).build());
		accept("aX1", "aX2");
		assertThat(this.handled).containsExactly("aX1", "aX2");
	}

	@Test
	void theHandlersIndexIsVoidIfAnInterceptorFailsAfterIt() {
		failNext("handle", new MqttBatchException("second", 1, null));
		failNext("after second", new IllegalStateException());
		route(batches(2, (batch) -> {
			step("handle");
			return null;
		}).build());
		accept("aX1", "aX2");
		assertThat(this.handled).containsExactly("aX1 aX2", "aX1", "aX2");
	}

	private MqttRouteDefinitionBuilder single() {
		return MqttRouteDefinition.builder("r").topic("a/#").handler((delivery) -> step("handle " + text(delivery)));
	}

	/**
	 * Adds a route whose handler returns the given future. Once that future is done,
	 * further attempts succeed at once.
	 */
	private void routeAsynchronously(CompletableFuture<Void> work) {
		route(MqttRouteDefinition.builder("r").topic("a/#").asyncHandler((delivery, acknowledgment) -> {
			step("handle " + text(delivery));
			return work.isDone() ? CompletableFuture.completedFuture(null) : work;
		}).build());
	}

	private CompletableFuture<Void> redrive(String text) {
		CompletableFuture<Void> redriven = redriveOnRoutes("id", delivered("a/a", text, 1), "r");
		runLanes();
		return redriven;
	}

	private void pass(Duration time) {
		for (int second = 0; second < time.toSeconds(); second++) {
			this.loop.advance(Duration.ofSeconds(1));
			runLanes();
		}
	}

	private void failNext(String step, Throwable... thrown) {
		this.failures.put(step, new ArrayDeque<>(List.of(thrown)));
	}

	private void step(String step) {
		this.calls.add(step);
		Throwable failure = this.failures.getOrDefault(step, new ArrayDeque<>()).poll();
		if (failure != null) {
			sneakyThrow(failure);
		}
	}

	private List<String> calls(String kind) {
		return this.calls.stream().filter((call) -> call.startsWith(kind)).toList();
	}

	@Override
	public void converts(String text) {
		step("convert " + text);
	}

	@Override
	public RouteConfiguration configuration() {
		return new RouteConfiguration() {

			@Override
			public List<MqttHandlerInterceptor> interceptors() {
				return InterceptorTests.this.interceptors;
			}

		};
	}

	private final class Recorder implements MqttHandlerInterceptor {

		private final String name;

		Recorder(String name) {
			this.name = name;
		}

		@Override
		public boolean accepts(String route, MqttDelivery delivery) {
			step(this.name + "accepts " + text(delivery));
			return !InterceptorTests.this.skips.test(text(delivery));
		}

		@Override
		public String group(String route, MqttDelivery delivery) {
			step(this.name + "group " + text(delivery));
			return this.name + text(delivery).charAt(1);
		}

		@Override
		public void beforeAttempt(MqttAttempt attempt) {
			step(this.name + "before " + attempt.group() + ": "
					+ attempt.deliveries().stream().map((delivery) -> text(delivery)).collect(Collectors.joining(" ")));
		}

		@Override
		public void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
			step(this.name + "after " + ((failure != null) ? failure.getMessage() : null));
		}

	}

}
