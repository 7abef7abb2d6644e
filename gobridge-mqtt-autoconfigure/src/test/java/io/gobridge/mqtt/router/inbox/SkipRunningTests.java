package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests an operator's skip of a message whose handler is running. The message becomes a
 * dead letter, and the route continues.
 */
class SkipRunningTests extends SkipFixture {

	@Test
	void theInterruptEndsTheCallAndReachesNoOther() {
		List<Boolean> interrupted = new CopyOnWriteArrayList<>();
		deploy(route().handler((delivery) -> {
			interrupted.add(Thread.currentThread().isInterrupted());
			if (called(delivery).equals("bad")) {
				new CountDownLatch(1).await();
			}
		}));
		publish("a", "bad", "next");
		awaitCalls("bad");

		DeadLetter letter = skip(1);

		awaitCalls("bad", "next");
		awaitEndOfCall(letter);
		assertThat(interrupted).containsOnly(false);
		assertThat(letter.metadata().attempts()).isOne();
		assertThat(letter.metadata().route()).isEqualTo("r");
		assertThat(letter.metadata().exceptionClass()).isNull();
		assertThat(letter.causes()).as("from before the interrupt")
			.singleElement()
			.satisfies((cause) -> assertThat(cause.frames())
				.anyMatch((frame) -> frame.contains("(SkipRunningTests.java:")));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aCallThatIgnoresTheInterruptHoldsNothingUpAndItsResultIsIgnored(boolean fails) {
		deploy(route(() -> {
			hang();
			if (fails) {
				throw new SQLException("Connection refused", "08001");
			}
		}));
		publish("a", "bad", "next");
		awaitCalls("bad");

		DeadLetter letter = skip(1);

		awaitCalls("bad", "next");
		assertStillRuns(letter);
		endHangs();
		awaitEndOfCall(letter);
		publish("a", "last");
		awaitCalls("bad", "next", "last");
		awaitIdle();
		assertThat(counts().handled()).isEqualTo(2);
		assertThat(counts().deadLettered()).isOne();
		assertThat(this.letters).hasSize(1);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void theThreadThatTookOverCanBeRelievedToo() {
		deploy(batches(3, this::hangOnBad));
		receiveAll("bad", "bad", "c");
		awaitCalls("bad bad c");
		skip(1);
		awaitCalls("bad bad c", "bad c");

		skip(2);

		awaitCalls("bad bad c", "bad c", "c");
		awaitIdle();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aFutureThatNeverCompletesIsLeftBehind(boolean awaited) {
		CompletableFuture<Void> late = new CompletableFuture<>();
		deploy(route().awaitCompletion(awaited)
			.asyncHandler((delivery, acknowledgment) -> called(delivery).equals("bad") ? late : null));
		publish("a", "bad", "next");
		until(() -> !this.calls.isEmpty());

		DeadLetter letter = skip(1);

		awaitCalls("bad", "next");
		assertStillRuns(letter);
		late.completeExceptionally(new IllegalStateException("Too late"));
		awaitEndOfCall(letter);
		assertThat(this.calls).hasSize(2);
		assertThat(this.letters).hasSize(1);
	}

	@Test
	void aManualAcknowledgementThatComesAfterTheSkipIsIgnored() {
		List<Acknowledgment> open = new CopyOnWriteArrayList<>();
		deploy(route().ackMode(AckMode.MANUAL).handler((delivery, acknowledgment) -> open.add(acknowledgment)));
		publish("a", "bad");
		until(() -> open.size() == 1 && dispatches().get(0).isIdle());

		DeadLetter letter = skip(1);

		awaitEndOfCall(letter);
		assertThat(letter.causes()).as("no thread has it").isEmpty();
		assertThat(open.get(0).acknowledge()).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(open.get(0).reject("late")).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(counts().handled()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRetryOrProbeThatHangsGivesUpItsLane(boolean outage) {
		this.retryInterval = Duration.ofMillis(1);
		deploy(route(() -> {
			if (this.calls.size() == 1) {
				throw outage ? new SQLException("Connection refused", "08001") : new IllegalStateException("A bug");
			}
			hang();
		}));
		publish("a", "bad", "next");
		awaitCalls("bad", "bad");

		DeadLetter letter = skip(1);

		awaitCalls("bad", "bad", "next");
		assertStillRuns(letter);
		assertThat(reported(Reason.OUTAGE)).isEmpty();
		endHangs();
		awaitEndOfCall(letter);
		publish("a", "last");
		awaitCalls("bad", "bad", "next", "last");
	}

	@Test
	void theRestOfABatchIsHandledAgainInOrderEvenAtQos0() {
		deploy(batches(4, this::hangOnBad));
		epoch().accept(delivered("a", "unstored", 0), 0, NONE);
		receiveAll("a", "bad", "c");
		awaitCalls("unstored a bad c");

		DeadLetter letter = skip(2);

		awaitCalls("unstored a bad c", "unstored a c");
		assertStillRuns(letter);
		endHangs();
		awaitEndOfCall(letter);
		assertThat(counts().handled()).isEqualTo(3);
	}

	@Test
	void theRestOfABatchWhoseFutureNeverCompletesIsHandledAgain() {
		deploy(batches(3, (texts) -> texts.contains("bad") ? new CompletableFuture<>() : null));
		receiveAll("a", "bad", "c");
		awaitCalls("a bad c");

		assertStillRuns(skip(2));

		awaitCalls("a bad c", "a c");
	}

	@Test
	void aConverterThatHangsAheadOfABatchIsLeftBehind() {
		deploy(batches(3, (texts) -> null));
		receiveAll("a", "unreadable", "c");
		awaitCalls("reads");

		assertStillRuns(skip(2));

		awaitCalls("reads", "a c");
	}

	@Test
	void theReportOfAStuckHandlerNamesTheSkipAndEndsWithIt() {
		this.stuckAfter = Duration.ofSeconds(4);
		deploy(route(this::hang));
		publish("a", "bad");
		awaitCalls("bad");
		pass(Duration.ofSeconds(6));
		assertThat(healthProblems()).singleElement()
			.satisfies((stuck) -> assertThat(stuck.text()).contains("(id 1)", "{\"message\": \"1\"}", "console",
					" test/routes/r/skip of the mqtt endpoint"));
		Problem problem = problem(ProblemKind.STUCK_HANDLER);
		until(() -> this.router.watch().stack(problem).toString().contains("SkipFixture.hang("));

		assertThat(skip(1).causes().get(0).frames()).anyMatch((frame) -> frame.contains("SkipFixture.hang("));

		assertThat(healthProblems()).isEmpty();
		assertThat(this.router.watch().stack(problem)).isEmpty();
	}

	@Test
	void aCrashAfterTheSkipBringsNothingBack() throws IOException {
		deploy(route(this::hang));
		publish("a", "bad");
		awaitCalls("bad");
		skip(1);

		crash();
		deploy(route(this::hang));
		publish("a", "next");

		awaitCalls("bad", "next");
	}

	/**
	 * After a crash, the "suspects", the messages that were in handlers, run one at a
	 * time. A skip must work whether its suspect is running or still waiting for its
	 * turn.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aSuspectGivesUpItsTurnOrItsWaitForOne(boolean waiting) throws IOException {
		deploy(hanging("r", "a"), hanging("other", "b"));
		publish("a", "bad", "next");
		publish("b", "other");
		until(() -> this.calls.size() == 2);
		crash();
		this.calls.clear();
		deploy(hanging("r", "a").autoStartup(false), hanging("other", "b").autoStartup(false));
		resume(waiting ? "other" : "r");
		until(() -> this.calls.size() == 1);
		resume(waiting ? "r" : "other");

		DeadLetter letter = skip(1);

		until(() -> this.calls.containsAll(List.of("next", "other")));
		assertThat(text(letter.delivery())).isEqualTo("bad");
		endHangs();
		awaitEndOfCall(letter);
		assertThat(this.letters).hasSize(1);
		assertThat(this.calls).doesNotHaveDuplicates();
	}

	private MqttRouteDefinitionBuilder hanging(String id, String topic) {
		return running(id, topic).handler((delivery) -> {
			if (!called(delivery).equals("next")) {
				hang();
			}
		});
	}

	private void resume(String route) {
		resumeRoute(this.registry.find(route));
	}

	/**
	 * Asserts that the skipped message's call is reported as still running. Such a call
	 * does not delay a stop, but prevents a redrive of its dead letter.
	 */
	private void assertStillRuns(DeadLetter letter) {
		awaitIdle();
		assertThat(reported(Reason.ABANDONED_CALL)).containsExactly("r");
		assertThatExceptionOfType(RedriveException.class).isThrownBy(() -> AbandonedCalls.checkRedrive(letter.id()))
			.withMessageContaining("still running");
	}

	private void awaitEndOfCall(DeadLetter letter) {
		awaitIdle();
		until(() -> reported(Reason.ABANDONED_CALL).isEmpty());
		assertThatNoException().isThrownBy(() -> AbandonedCalls.checkRedrive(letter.id()));
	}

	private MqttRouteSnapshot counts() {
		return this.routes.get(0).snapshot();
	}

	private void receiveAll(String... texts) {
		for (String text : texts) {
			receive("a", text);
		}
	}

	private @Nullable CompletionStage<?> hangOnBad(List<Object> texts) {
		if (texts.contains("bad")) {
			hang();
		}
		return null;
	}

	private MqttRouteDefinitionBuilder batches(int size, Batches handler) {
		return route().batch(new MqttBatch(size, Duration.ofHours(1))).asyncHandler(new BatchRouteHandler() {
			@Override
			public Object read(MqttDelivery delivery) {
				if (text(delivery).equals("unreadable")) {
					SkipRunningTests.this.calls.add("reads");
					hang();
				}
				return text(delivery);
			}

			@Override
			public @Nullable CompletionStage<?> handle(List<Object> texts) {
				SkipRunningTests.this.calls.add(String.join(" ", texts.stream().map(String::valueOf).toList()));
				return handler.handle(texts);
			}
		});
	}

	private interface Batches {

		@Nullable CompletionStage<?> handle(List<Object> texts);

	}

}
