package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.session.Degradation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** How lanes take, keep and give up their turns. A route's topic is its id. */
class LimitedLanesTests extends LimitedLanesFixture {

	private final List<CompletableFuture<Void>> futures = new ArrayList<>();

	private boolean released;

	@Test
	void waitingLanesHaveNoThreadAndAlternateBetweenCalls() {
		startWithLimit(1, hanging(), running("a", "a"), running("b", "b"));
		hang();
		publish("a", "1", "2", "3");
		publish("b", "1", "2");
		assertThat(this.handled).isEmpty();
		assertThat(this.busyThreads).isOne();
		release();
		assertThat(this.handled).containsExactly("a:1", "b:1", "a:2", "b:2", "a:3");
		assertThat(this.busyThreads).isZero();
	}

	@Test
	void theDefaultLimitLetsAllLanesOfAWideRouteRun() {
		MqttRouteDefinitionBuilder[] routes = new MqttRouteDefinitionBuilder[220];
		for (int i = 0; i < routes.length; i++) {
			routes[i] = hanging("route-" + i).concurrency((i == 0) ? 210 : 1);
		}
		startWithLimit(null, routes);
		hang();
		assertThat(this.busyThreads).isEqualTo(210);
	}

	@Test
	void aBatchIsCollectedAndHandledInOneTurn() {
		startWithLimit(1, hanging(), batches((texts) -> null), running("b", "b"));
		hang();
		publish("batch", "1", "2", "3", "4", "5", "6");
		publish("b", "1", "2");
		release();
		assertThat(this.handled).containsExactly("[1, 2, 3]", "b:1", "[4, 5, 6]", "b:2");
	}

	@Test
	void aHandlerThatWaitsForAnotherRouteLetsItRunAfterAMinute() {
		startWithLimit(1, hanging(), route("a").handler((delivery) -> this.released = true));
		hang();
		publish("a", "1");
		pass(Duration.ofSeconds(59));
		assertThat(this.released).isFalse();
		pass(Duration.ofSeconds(2));
		assertThat(this.released).isTrue();
		assertThat(this.busyThreads).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aLaneWaitsForARetryWithoutTurnOrThreadAndKeepsItsOrder(boolean isolates) {
		this.isolates = isolates;
		this.retryInterval = Duration.ofSeconds(5);
		startWithLimit(1, failingOnce(), running("b", "b"));
		publish("a", "1", "2");
		publish("b", "1");
		assertThat(this.handled).containsExactly("a:1", "b:1");
		assertThat(this.busyThreads).isZero();
		pass(Duration.ofSeconds(6));
		assertThat(this.handled).containsExactly("a:1", "b:1", "a:1", "a:2");
	}

	@Test
	void aRetryThatWaitsForATurnIsNoAttemptAndNoStuckHandler() {
		this.retryInterval = Duration.ofSeconds(1);
		this.stuckAfter = Duration.ofSeconds(8);
		startWithLimit(1, hanging(), failingOnce());
		publish("a", "1");
		hang();
		pass(Duration.ofSeconds(30));
		assertThat(this.handled).containsExactly("a:1");
		assertThat(healthProblems()).extracting(Degradation::subject).containsExactly("hanging");
		release();
		assertThat(this.handled).containsExactly("a:1", "a:1");
	}

	@Test
	void aLaneAwaitsAFutureWithoutTurnOrThreadAndKeepsItsOrder() {
		startWithLimit(1, awaiting(), running("b", "b"));
		publish("a", "1", "2");
		publish("b", "1");
		assertThat(this.busyThreads).isZero();
		this.futures.get(0).completeExceptionally(new IllegalStateException());
		settle();
		assertThat(this.handled).containsExactly("a:1", "b:1", "a:1");
		this.futures.get(1).complete(null);
		work();
		assertThat(this.handled).containsExactly("a:1", "b:1", "a:1", "a:2");
	}

	@Test
	void aCompletedFutureIsSettledWithoutATurnButTheNextCallWaitsForOne() {
		startWithLimit(1, hanging(), awaiting());
		publish("a", "1", "2");
		hang();
		this.futures.get(0).complete(null);
		work();
		assertThat(this.registry.find("a").snapshot().handled()).isOne();
		assertThat(this.handled).containsExactly("a:1");
		release();
		assertThat(this.handled).containsExactly("a:1", "a:2");
	}

	@Test
	void aBatchWhoseFutureFailsTakesANewTurnForItsNextCall() {
		startWithLimit(1, hanging(), batches((texts) -> this.futures.isEmpty() ? newFuture() : null));
		publish("batch", "1", "2", "3");
		hang();
		this.futures.get(0).completeExceptionally(new IllegalStateException());
		work();
		assertThat(this.handled).containsExactly("[1, 2, 3]");
		release();
		assertThat(this.handled).containsExactly("[1, 2, 3]", "[1]", "[2, 3]");
	}

	@Test
	void aFutureThatNeverCompletesIsReportedAndEndsWithTheStop() {
		this.stuckAfter = Duration.ofSeconds(8);
		startWithLimit(1, awaiting());
		publish("a", "1");
		pass(Duration.ofSeconds(15));
		assertThat(healthProblems()).extracting(Degradation::subject).containsExactly("a");
		this.router.interruptHandlers();
		work();
		assertThat(isIdle("a")).isTrue();
		startWithLimit(1, running("a", "a"));
		assertThat(this.handled).containsExactly("a:1", "a:1");
	}

	@Test
	void aSkipFreesTheTurnOfAHangingCallAndEndsTheWaitForAFuture() {
		this.deadLetters = new HeldDeadLetters();
		startWithLimit(1, hanging(), awaiting());
		publish("a", "1", "2");
		hang();
		this.router.skip("a", 1);
		settle();
		assertThat(this.handled).containsExactly("a:1");
		this.router.skip("hanging", 3);
		settle();
		assertThat(this.handled).containsExactly("a:1", "a:2");
	}

	@Test
	void crashesAreNotBlamedOnAMessageThatWaitsForATurn() throws IOException {
		for (int crashes = 0; crashes < 5; crashes++) {
			startWithLimit(1, hanging(), paused("a", "a"));
			hang();
			resumeRoute(this.registry.find("a"));
			publish("a", "" + crashes);
			crash();
			release();
			this.released = false;
		}
		startWithLimit(1, running("a", "a"));
		assertThat(this.handled).containsExactly("a:0", "a:1", "a:2", "a:3", "a:4");
	}

	@Test
	void aMessageWhoseAwaitedFutureKeepsCrashingTheProcessIsGivenUp() throws IOException {
		startWithLimit(1, awaiting());
		publish("a", "fatal", "good");
		for (int crashes = 0; crashes < 3; crashes++) {
			crash();
			work();
			startWithLimit(1, awaiting());
		}
		assertThat(this.handled).containsExactly("a:fatal", "a:fatal", "a:fatal", "a:good");
	}

	@Test
	void aStopDoesNotWaitForALaneToGetATurn() {
		startWithLimit(1, hanging(), running("a", "a"), batches((texts) -> null));
		hang();
		publish("a", "1");
		publish("batch", "1");
		this.router.finishHandlers();
		work();
		assertThat(List.of("a", "batch")).allMatch(this::isIdle);
		assertThat(this.handled).isEmpty();
		startWithLimit(1, running("a", "a"));
		assertThat(this.handled).containsExactly("a:1");
	}

	@Test
	void anEditDoesNotWaitForALaneToGetATurn() {
		startWithLimit(1, hanging(), running("a", "a"));
		hang();
		publish("a", "1", "2");
		RouteRegistration previous = replace(running("a", "a").concurrency(2));
		work();
		assertThat(isDrained(previous)).isTrue();
		assertThat(this.handled).isEmpty();
		release();
		assertThat(this.handled).containsExactly("a:1", "a:2");
	}

	@Test
	void aPauseDoesNotWaitForALaneToGetATurn() {
		startWithLimit(1, hanging(), running("a", "a"));
		hang();
		publish("a", "1");
		pauseRoute(this.registry.find("a"));
		assertThat(isIdle("a")).isTrue();
		release();
		assertThat(this.handled).isEmpty();
		resumeRoute(this.registry.find("a"));
		work();
		assertThat(this.handled).containsExactly("a:1");
	}

	@Test
	void anIdleBatchRouteIsRemovedWithoutATurn() {
		startWithLimit(1, hanging(), batches((texts) -> null));
		hang();
		RouteRegistration removed = this.registry.find("batch");
		this.registry.unregister("batch");
		applyRoutes();
		work();
		assertThat(isDrained(removed)).isTrue();
	}

	@Test
	void aBatchOfUnreadableMessagesUsesUpATurn() {
		startWithLimit(1, hanging(), batches((texts) -> null), running("b", "b"));
		hang();
		publish("batch", "", "", "", "4", "5", "6");
		publish("b", "1");
		release();
		assertThat(this.handled).containsExactly("b:1", "[4, 5, 6]");
	}

	private boolean isIdle(String route) {
		return dispatches().stream().anyMatch((dispatch) -> dispatch.route().id().equals(route) && dispatch.isIdle());
	}

	private void hang() {
		publish("hanging", "now");
	}

	private void release() {
		this.released = true;
		work();
	}

	private static MqttRouteDefinitionBuilder route(String id) {
		return MqttRouteDefinition.builder(id).topic(id);
	}

	private MqttRouteDefinitionBuilder hanging() {
		return hanging("hanging");
	}

	private MqttRouteDefinitionBuilder hanging(String id) {
		return MqttRouteDefinition.builder(id)
			.topic("hanging")
			.handler((delivery) -> block(() -> this.released, Duration.ofDays(1)));
	}

	private MqttRouteDefinitionBuilder failingOnce() {
		return route("a").handler((delivery) -> {
			this.handled.add("a:" + new String(delivery.payload(), UTF_8));
			if (this.handled.size() == 1) {
				throw new IllegalStateException("The first call fails");
			}
		});
	}

	private MqttRouteDefinitionBuilder awaiting() {
		return route("a").awaitCompletion(true).asyncHandler((delivery, acknowledgment) -> {
			this.handled.add("a:" + new String(delivery.payload(), UTF_8));
			return newFuture();
		});
	}

	private CompletableFuture<Void> newFuture() {
		this.futures.add(new CompletableFuture<>());
		return this.futures.get(this.futures.size() - 1);
	}

	private MqttRouteDefinitionBuilder batches(Function<List<Object>, CompletionStage<?>> result) {
		return route("batch").batchSize(3).batchTimeout(Duration.ofSeconds(10)).asyncHandler(new BatchRouteHandler() {

			@Override
			public Object read(MqttDelivery delivery) {
				if (delivery.payload().length == 0) {
					throw new MqttConversionException("It is empty", null);
				}
				return new String(delivery.payload(), UTF_8);
			}

			@Override
			public CompletionStage<?> handle(List<Object> texts) {
				LimitedLanesTests.this.handled.add(texts.toString());
				return result.apply(texts);
			}

		});
	}

}
