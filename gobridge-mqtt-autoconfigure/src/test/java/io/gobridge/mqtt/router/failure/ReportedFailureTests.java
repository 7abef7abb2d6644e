package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.method.EarlyAcknowledgment;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests failures that a handler reports with {@link Acknowledgment#fail}, on a route with
 * an inbox and {@code route.isolate-failures}.
 */
@Tag("slow")
class ReportedFailureTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(5);

	private static final Duration FIRST_RETRY = Duration.ofMillis(500);

	private final Exception failure = own();

	private final List<Acknowledgment> attempts = new ArrayList<>();

	private final List<Throwable> observed = new ArrayList<>();

	private final List<Throwable> asked = new ArrayList<>();

	@Override
	public TestRouter builder(int receiveMaximum) {
		ObservationRegistry registry = ObservationRegistry.create();
		registry.observationConfig().observationHandler(new Errors());
		return super.builder(receiveMaximum).observations(ReceiveObservations.observing(registry, null));
	}

	@ParameterizedTest
	@CsvSource({ "MANUAL,false", "MANUAL,true", "AUTO,false" })
	void aReportedFailureIsRetriedAndBecomesTheCauseOfTheDeadLetter(AckMode mode, boolean late) {
		Consumer<Acknowledgment> report = (attempt) -> attempt.fail(new CompletionException(this.failure));
		sendTo(route(late ? later(report) : report).ackMode(mode));
		pass(RETRIES);

		assertThat(attemptsOfLetters()).containsExactly(4);
		assertThat(this.letters.get(0).metadata().exceptionClass()).isEqualTo(IllegalStateException.class.getName());
		assertThat(this.asked).hasSize(4).containsOnly(this.failure);
		assertThat(this.observed).isEqualTo(this.asked);
		assertThat(heldKeys()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theFirstCallCounts(boolean late) {
		List<SettlementResult> results = new ArrayList<>();
		Consumer<Acknowledgment> calls = (attempt) -> List
			.of(attempt.fail(this.failure), attempt.fail(own()), attempt.acknowledge(), attempt.reject("no"),
					attempt.redeliver())
			.forEach((result) -> results.add(result.getNow(null)));
		sendTo(route(late ? later(calls) : calls));

		assertThat(results.remove(0)).isEqualTo(SettlementResult.STALE);
		assertThat(results).containsOnly(SettlementResult.ALREADY_SETTLED);
		assertThat(this.asked).containsExactly(this.failure);
		assertThat(this.letters).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aSettledMessageStaysSettled(boolean rejects) {
		sendTo(route((attempt) -> {
			(rejects ? attempt.reject("no") : attempt.acknowledge()).isDone();
			attempt.fail(this.failure);
		}));

		assertThat(this.attempts.get(0).fail(this.failure)).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		pass(RETRIES);
		assertThat(this.attempts).hasSize(1);
		assertThat(this.asked).isEmpty();
	}

	@Test
	void anExceptionThatIsAlsoThrownCountsOnce() {
		RuntimeException thrown = new IllegalArgumentException();
		sendTo(route((attempt) -> {
			attempt.fail(this.failure);
			throw thrown;
		}));
		pass(RETRIES);

		assertThat(this.asked).hasSize(4).containsOnly(thrown);
		assertThat(attemptsOfLetters()).containsExactly(4);
	}

	@Test
	void anEarlierAttemptCannotFailTheNext() {
		sendTo(route((attempt) -> {
			if (this.attempts.size() == 1) {
				throw new IllegalStateException();
			}
		}));
		pass(FIRST_RETRY);

		assertThat(this.attempts.get(0).fail(this.failure)).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		pass(RETRIES);
		assertThat(this.attempts).hasSize(2);
		assertThat(this.attempts.get(1).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
	}

	@Test
	void aReportedFailureOutweighsTheSuccessOfAFuture() {
		CompletableFuture<Void> work = new CompletableFuture<>();
		sendTo(MqttRouteDefinition.builder("readings").topic("meters/#").asyncHandler((delivery, acknowledgment) -> {
			this.attempts.add(new EarlyAcknowledgment(acknowledgment, "readings", mock()));
			return work;
		}));

		assertThat(this.attempts.get(0).fail(this.failure)).isCompletedWithValue(SettlementResult.STALE);
		work.complete(null);
		pass(RETRIES);
		assertThat(this.attempts).hasSize(2);
		assertThat(this.observed).containsExactly(this.failure);
		assertThat(this.routes.get(0).snapshot().handled()).isOne();
	}

	@Test
	void afterAStopTheMessageComesAgain() {
		MqttRouteDefinitionBuilder route = route((attempt) -> {
		});
		sendTo(route);
		stop();

		this.attempts.get(0).fail(this.failure);
		work();
		deploy(route);
		assertThat(this.attempts).hasSize(2);
		assertThat(this.asked).isEmpty();
		assertThat(this.letters).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRedriveFailsWithTheReportedFailure(boolean late) {
		Consumer<Acknowledgment> report = (attempt) -> attempt.fail(this.failure);
		sendTo(route(late ? later(report) : report));
		pass(RETRIES);

		CompletableFuture<Void> redrive = redriveOnRoutes("1", this.letters.get(0).delivery(), null);
		work();
		assertThat(redrive).failsWithin(Duration.ZERO).withThrowableThat().havingRootCause().isSameAs(this.failure);
		assertThat(this.attempts).hasSize(5);
	}

	@ParameterizedTest
	@CsvSource({ "true,1", "true,20", "false,20" })
	void aMinuteOfOutageMakesNoDeadLetter(boolean recognized, int devices) {
		deploy(answeringLater());
		this.fault = (reading) -> recognized ? databaseDown() : own();
		for (int second = 0; second < 60; second++) {
			send(IntStream.range(0, devices));
			pass(Duration.ofSeconds(1));
		}
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
		assertThat(this.failedCalls).as("calls, most messages having had none").isLessThan(20 * devices);

		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void aHandlerThatCollectsMessagesStillGetsThoseBehindARetry() {
		sendTo(route((attempt) -> {
		}));
		send(0);
		List.copyOf(this.attempts).forEach((attempt) -> attempt.fail(this.failure));
		pass(RETRIES);

		assertThat(this.attempts).hasSize(4);
	}

	@Test
	void anImplementationOfAnApplicationKeepsTheMessage() {
		Acknowledgment own = mock(Acknowledgment.class, CALLS_REAL_METHODS);
		own.fail(this.failure);

		verify(own).redeliver();
	}

	private void sendTo(MqttRouteDefinitionBuilder route) {
		deploy(route);
		send(0);
	}

	private Consumer<Acknowledgment> later(Consumer<Acknowledgment> answer) {
		return (attempt) -> this.loop.schedule(() -> answer.accept(attempt), Duration.ZERO);
	}

	private MqttRouteDefinitionBuilder route(Consumer<Acknowledgment> handler) {
		return manual().failureHandler((failed) -> {
			this.asked.add(failed.exception());
			return MqttFailureDecision.DEFAULT;
		}).handler((delivery, acknowledgment) -> {
			this.attempts.add(acknowledgment);
			handler.accept(acknowledgment);
		});
	}

	private MqttRouteDefinitionBuilder answeringLater() {
		return manual().handler((delivery, acknowledgment) -> this.loop.schedule(() -> {
			Reading reading = Reading.of(delivery);
			Exception answer = this.fault.apply(reading);
			if (answer != null) {
				this.failedCalls++;
				acknowledgment.fail(answer);
			}
			else {
				numbers(this.stored, reading.device()).add(reading.number());
				acknowledgment.acknowledge();
			}
		}, STEP));
	}

	private static MqttRouteDefinitionBuilder manual() {
		return MqttRouteDefinition.builder("readings").topic("meters/#").ackMode(AckMode.MANUAL);
	}

	private final class Errors implements CatchAllObservationHandler {

		@Override
		public void onError(Observation.Context context) {
			ReportedFailureTests.this.observed.add(context.getError());
		}

	}

}
