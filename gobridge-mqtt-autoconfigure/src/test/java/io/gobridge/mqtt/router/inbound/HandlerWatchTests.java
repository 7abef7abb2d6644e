package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What is seen of the routes from outside.
 */
class HandlerWatchTests extends RouterFixture {

	private static final Duration STUCK_AFTER = Duration.ofMinutes(1);

	HandlerWatchTests() {
		this.stuckAfter = STUCK_AFTER;
		this.router = router(AckOrder.RECEIVED, 8);
	}

	@Test
	void saysWhatEachRouteHasToDo() {
		route(manual("slow", "a/#"));
		route(automatic("fast", "a/1"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		assertThat(this.router.watch().activities()).hasEntrySatisfying("slow",
				(activity) -> assertThat(activity.queued()).isEqualTo(1));
		assertThat(this.router.watch().oldest()).isNotNull()
			.satisfies((oldest) -> assertThat(oldest.routes()).containsExactlyInAnyOrder("slow", "fast"));
		runLanes();
		assertThat(this.router.watch().activities()).hasEntrySatisfying("slow", (activity) -> {
			assertThat(activity.queued()).isZero();
			assertThat(activity.oldest()).isNotNull();
		}).containsEntry("fast", RouteActivity.IDLE);
		assertThat(this.router.waitsFor()).isEqualTo("the message on 'a/1' in the routes [slow]");
		this.acknowledgments.get(0).acknowledge();
		assertThat(this.router.watch().activities()).containsEntry("slow", RouteActivity.IDLE);
		assertThat(this.router.watch().oldest()).isNull();
	}

	@Test
	void aHandlerIsStuckAfterAWhileAndUntilItSettles() {
		route(manual("slow", "a/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		this.loop.advance(STUCK_AFTER);
		runLanes();
		this.loop.advance(STUCK_AFTER.minusSeconds(1));
		assertThat(troubles()).as("it has waited, but its handler has just begun").isEmpty();
		this.loop.advance(STUCK_AFTER.dividedBy(2));
		assertThat(healthProblems()).singleElement()
			.satisfies((trouble) -> assertThat(trouble.text()).contains("'slow'", "'a/1'", "60 s",
					"gobridge.mqtt.sessions.test.route.stuck-after", "runbooks.md#stuck-handler"));
		assertThat(this.router.needsAttention()).as("the session does what it should").isFalse();
		assertThat(this.router.watch().stack(problem(ProblemKind.STUCK_HANDLER))).as("the handler has returned")
			.isEmpty();
		this.acknowledgments.get(0).acknowledge();
		this.loop.advance(STUCK_AFTER.dividedBy(4));
		assertThat(troubles()).isEmpty();
	}

	@Test
	void aStuckHandlerShowsWhereItIsWithoutAnInbox() {
		Semaphore end = new Semaphore(0);
		this.executor = new ApplicationThreads().lanes("test");
		route(MqttRouteDefinition.builder("slow").topic("a").handler((delivery) -> end.acquire()).build());
		open(1, false).accept(delivered("a", "x", 1), 1, NONE);
		await().until(end::hasQueuedThreads);
		this.loop.advance(STUCK_AFTER.multipliedBy(2));
		Problem problem = problem(ProblemKind.STUCK_HANDLER);
		assertThat(this.router.watch().stack(problem))
			.anyMatch((frame) -> frame.startsWith("java.util.concurrent.Semaphore.acquire("))
			.anyMatch((frame) -> frame.contains("(HandlerWatchTests.java:"));
		end.release();
		await().until(this.router::areHandlersIdle);
		assertThat(this.router.watch().stack(problem)).isEmpty();
	}

	@Test
	void aFullWindowIsATroubleOnlyWhereNothingIsAcknowledged() {
		route(MqttRouteDefinition.builder("held").topic("a").ackMode(AckMode.MANUAL).handler((delivery, settle) -> {
		}).build());
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 1; i <= 8; i++) {
			epoch.accept(new Timed("a", this.clock.now()), i, NONE);
			this.loop.advance(Duration.ofSeconds(1));
		}
		assertThat(troubles()).as("the newest has just come").isEmpty();
		this.clock.setWrong(Duration.ofHours(-1));
		this.loop.advance(STUCK_AFTER.plus(STUCK_AFTER.dividedBy(4)));
		assertThat(troubles()).containsExactly(Degradation.Reason.WINDOW_FULL);
		runLanes();
		retire(epoch);
		this.loop.advance(STUCK_AFTER.dividedBy(4));
		assertThat(troubles()).isEmpty();
	}

	@ParameterizedTest
	@EnumSource(names = { "LEASE_LAPSED", "INBOX_FULL", "OUTAGE", "DEAD_LETTERS" })
	void aFullWindowIsNoProblemOfItsOwnWhileItsCauseIsReported(ProblemKind cause) {
		fillWindow();
		this.degradations.begin(cause, "", "it is down", "");
		this.loop.advance(STUCK_AFTER.multipliedBy(2));
		assertThat(troubles()).isEmpty();
		this.degradations.end(cause, "");
		this.loop.advance(STUCK_AFTER.dividedBy(2));
		assertThat(troubles()).as("it gets time to empty").isEmpty();
		this.loop.advance(STUCK_AFTER);
		assertThat(troubles()).containsExactly(Degradation.Reason.WINDOW_FULL);
	}

	@Test
	void aStuckHandlerThatFillsTheWindowIsOneProblem() {
		fillWindow();
		runLanes();
		this.loop.advance(STUCK_AFTER.multipliedBy(2));
		assertThat(troubles()).containsExactly(Degradation.Reason.STUCK_HANDLER);
	}

	private void fillWindow() {
		route(manual("slow", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 1; i <= 8; i++) {
			epoch.accept(delivered("a", "x", 1), i, NONE);
		}
	}

	@Test
	void whatIsLeftToTheBrokerMustNotWaitForever() {
		route(failing("failing", "a", OnFailure.REDELIVER, new IllegalStateException("wanted by the test")));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "x", 1), 1, NONE);
		runLanes();
		this.loop.advance(STUCK_AFTER.plusSeconds(29));
		assertThat(troubles()).isEmpty();
		this.loop.advance(STUCK_AFTER.dividedBy(2));
		assertThat(troubles()).containsExactly(Degradation.Reason.RECOVERY_PENDING);
		retire(epoch);
		this.loop.advance(STUCK_AFTER.dividedBy(4));
		assertThat(troubles()).isEmpty();
	}

	private List<Degradation.Reason> troubles() {
		return healthProblems().stream().map(Degradation::reason).toList();
	}

	private record Timed(String topic, Instant receivedAt) implements FirstDelivery {

		@Override
		public byte[] payload() {
			return new byte[0];
		}

	}

}
