package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests held keys: order keys (here, devices) whose messages wait behind a failing
 * message. Those messages stay in the inbox, in order, and must not delay other keys.
 */
class HeldKeyTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	/**
	 * More messages than the route's window, plus those of held keys that it reads back
	 * from the inbox at a time.
	 */
	private static final int BACKLOG = 400;

	@ParameterizedTest
	@EnumSource
	void theOtherMeterDoesNotWaitForRetries(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() == 0) ? foreignKey() : null;
		send(IntStream.range(0, 80).map((i) -> i % 2));
		pass(STEP);
		assertThat(this.stored.get(1)).isEqualTo(this.sent.get(1));
		assertThat(heldKeys()).extracting(HeldKey::key, HeldKey::cause, HeldKey::exception)
			.containsExactly(tuple("meters/0", Cause.RETRY, "java.sql.SQLException (SQL state 23503)"));
		send(1);
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(40);
		assertThat(heldKeys()).isEmpty();
		assertThat(isDegraded()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,REDELIVER,3", "PLAIN,REDELIVER,0", "BATCH,REDELIVER,0", "MANUAL,REDELIVER,0",
			"PLAIN,DEAD_LETTER,0", "PLAIN,RETRY_LATER,0", "PLAIN,DROP,0" })
	void anotherDeviceIsServedAtOnce(Style style, OnFailure onFailure, int retries) {
		deploy(readings(style).onFailure(onFailure).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(0, 1);
		for (int round = 0; round < 2; round++) {
			pass(Duration.ofSeconds(4));
			send(IntStream.generate(() -> 0).limit(BACKLOG));
			send(1);
			pass(STEP);
			assertThat(isServed(1)).isTrue();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void theBacklogFollowsARedeliveredMessageInOrder(Style style) {
		leaveBacklog(style);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void aCrashKeepsTheOrder() throws IOException {
		leaveBacklog(Style.PLAIN);
		settle();
		crash();
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	@Test
	void redeliveriesKeepTheirBackOffAndTheirLimit() {
		deploy(readings(Style.PLAIN).failureHandler((failure) -> MqttFailureDecision.REDELIVER));
		this.fault = (reading) -> (reading.number() == 0) ? own() : null;
		send(0, 0);
		pass(Duration.ofMillis(6900));
		assertThat(this.failedCalls).isEqualTo(3);
		assertThat(this.stored).isEmpty();
		pass(STEP);
		assertThat(this.letters).hasSize(1);
		assertThat(this.stored.get(0)).containsExactly(1);
	}

	@Test
	void aMessageThatIsRedeliveredKeepsItsPlace() {
		deploy(readings(Style.PLAIN).onFailure(OnFailure.REDELIVER));
		this.fault = (reading) -> (reading.equals(new Reading(0, 0)) && this.failedCalls < 5) ? own() : null;
		send(0, 1, 0, 1);
		assertThat(isServed(1)).isTrue();
		awaitAllInOrder();
	}

	@Test
	void aRestartKeepsTheMessagesThatWaitForARetry() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(0, 1, 0, 1);
		stop();
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	@Test
	void aPausedRouteContinuesWhenItIsResumed() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 20).map((i) -> i % 10));
		pauseRoute(this.routes.get(0));
		int calls = this.failedCalls;
		pass(Duration.ofMinutes(6));
		assertThat(this.failedCalls).isEqualTo(calls);
		this.fault = (reading) -> null;
		resumeRoute(this.routes.get(0));
		awaitAllInOrder();
	}

	@Test
	void aRemovedRouteLeavesItsHeldKeysInTheInbox() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 20).map((i) -> i % 10));
		var removed = this.routes.remove(0);
		useRoutes(this.routes, plan());
		passUntil(() -> isDrained(removed) && !isDegraded());
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	@Test
	@Tag("slow")
	void aStopInterruptsAProbeAndKeepsItsMessage() {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(0)));
		this.fault = (reading) -> databaseDown();
		send(0);
		this.fault = (reading) -> {
			this.router.quiesce();
			return catchThrowableOfType(InterruptedException.class,
					() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES));
		};
		awaitProbe();
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	@Test
	void aStopDoesNotWaitForHeldKeys() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> databaseDown();
		send(IntStream.range(0, 20).map((i) -> i % 10));
		this.router.quiesce();
		passUntil(() -> this.router.isIdle() && !isDegraded());
		this.fault = (reading) -> null;
		deploy(readings(Style.PLAIN));
		awaitAllInOrder();
	}

	private void leaveBacklog(Style style) {
		deploy(readings(style).failureHandler((failure) -> MqttFailureDecision.REDELIVER));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(IntStream.generate(() -> 0).limit(BACKLOG));
		send(1);
		pass(STEP);
		assertThat(isServed(1)).isTrue();
	}

}
