package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** With isolated failures, the other keys decide what an outage is, and who waits. */
class IsolatedOutageTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@ParameterizedTest
	@CsvSource({ "PLAIN,3,5", "PLAIN,1,50", "BATCH,3,5", "BATCH,1,50", "MANUAL,3,10", "FUTURE,3,5" })
	@Tag("slow")
	void aDependencyFailsForThreeMinutesWithItsOwnException(Style style, int seconds, int messages) {
		deploy(readings(style));
		this.fault = (reading) -> own();
		for (int round = 0; round < 180 / seconds; round++) {
			send(IntStream.range(round * messages, (round + 1) * messages).map((i) -> i % 50));
			pass(Duration.ofSeconds(seconds));
		}
		awaitProbe();
		assertThat(isDegraded()).isTrue();
		assertThat(heldKeys()).hasSize(50).allMatch((key) -> key.cause() == Cause.INFERRED_OUTAGE);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH", "MANUAL" })
	void oneTenantsDatabaseIsDownForThreeMinutes(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() < 25) ? databaseDown() : null;
		for (int round = 0; round < 36; round++) {
			send(IntStream.range(0, 50));
			pass(STEP);
			assertThat(IntStream.range(25, 50)).allMatch(this::isServed);
			pass(Duration.ofMillis(4900));
		}
		awaitProbe();
		assertThat(isDegraded()).isTrue();
		assertThat(heldKeys()).hasSize(25).allMatch((key) -> key.cause() == Cause.OUTAGE && key.messages() == 36);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,true", "PLAIN,false", "BATCH,true" })
	void freshKeysDoNotEachCallADependencyThatIsDown(Style style, boolean recognized) {
		deploy(readings(style));
		this.fault = (reading) -> recognized ? databaseDown() : own();
		send(IntStream.range(0, 2000));
		pass(STEP);
		assertThat(this.failedCalls).isLessThan(140);
		assertThat(heldKeys()).hasSize(2000).anyMatch((key) -> key.cause() == Cause.UNTRIED);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void aTenantThatWasServedDoesNotWaitBehindTheKeysOfAnother() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() > 0) ? databaseDown() : null;
		send(1, 0);
		send(IntStream.concat(IntStream.range(2, 150), IntStream.of(0)));
		assertThat(isServed(0)).isTrue();
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void theDevicesOfATenantDoNotEachWaitForItsPool(Style style) {
		deploy(readings(style));
		this.topics = (device) -> "meters/" + ((device < 40) ? "down/" : "up/") + device + "/power";
		this.fault = (reading) -> {
			if (reading.device() >= 40) {
				return null;
			}
			this.clock.advance(Duration.ofSeconds(30));
			return databaseDown();
		};
		send(IntStream.range(0, 160).map((i) -> i % 80));
		pass(STEP);
		assertThat(IntStream.range(40, 80)).allMatch(this::isServed);
		// Two keys, their batches, and a probe or two if the machine is slow.
		assertThat(this.failedCalls).isLessThan(10);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Test
	void oneLuckySuccessCostsNoMessage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 10) ? own() : null;
		send(IntStream.range(0, 10));
		pass(RETRIES);
		send(10);
		assertThat(isServed(10)).isTrue();
		pass(Duration.ofMinutes(1));
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void everyDeviceSendsTheSameBadMessage(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.number() == 0) ? new NullPointerException() : null;
		send(IntStream.range(0, 20).map((i) -> i % 10));
		pass(Duration.ofSeconds(299));
		assertThat(this.letters).isEmpty();
		passUntil(() -> !this.letters.isEmpty());
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(10);
		assertThat(IntStream.range(0, 10)).allMatch((device) -> this.stored.get(device).contains(1));
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void aLongOutageCostsOneMessageEveryFiveMinutes() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 30).map((i) -> i % 10));
		for (int letters = 1; letters <= 2; letters++) {
			int expected = letters;
			pass(Duration.ofSeconds(290));
			assertThat(this.letters).hasSize(letters - 1);
			passUntil(() -> this.letters.size() >= expected);
			pass(RETRIES);
			assertThat(this.letters).hasSize(letters);
			assertThat(isDegraded()).isTrue();
		}
	}

	@Test
	void aRecognizedOutageWaitsForItsTimeoutFromEachMessagesFirstAttempt() {
		this.outageTimeout = Duration.ofMinutes(20);
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> databaseDown();
		send(IntStream.range(0, 10).map((i) -> i % 5));
		pass(Duration.ofMinutes(6));
		awaitProbe();
		pass(RETRIES);
		assertThat(this.letters).isEmpty();
		pass(Duration.ofMinutes(14));
		passUntil(() -> this.letters.size() >= 5);
		pass(RETRIES);
		assertThat(this.letters).hasSize(5).allMatch((letter) -> Reading.of(letter.delivery()).number() == 0);
	}

	@Test
	void aBadMessageOfAHealthyTenantIsGivenUpBesideAnotherTenantsOutage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 25) ? databaseDown()
				: (reading.equals(new Reading(25, 0)) ? own() : null);
		send(IntStream.range(0, 100).map((i) -> i % 50));
		pass(RETRIES);
		assertThat(this.letters).hasSize(1);
		assertThat(this.stored.get(25)).containsExactly(1);
	}

	@Test
	void fourKeysAreNoOutage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(0, 1, 2, 3);
		pass(RETRIES);
		assertThat(attemptsOfLetters()).containsExactly(4, 4, 4, 4);
	}

	@Test
	void constraintsAreNoOutage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> foreignKey();
		assertNoOutage();
	}

	@Test
	void decisionsOfAFailureHandlerAreNoOutage() {
		deploy(readings(Style.PLAIN).failureHandler((failure) -> MqttFailureDecision.RETRY));
		this.fault = (reading) -> own();
		assertNoOutage();
	}

	@Test
	void aRouteThatDoesNotWaitHasNoOutage() {
		deploy(readings(Style.PLAIN).onOutage(OnOutage.FAIL));
		this.fault = (reading) -> (reading.device() % 2 == 0) ? own() : databaseDown();
		assertNoOutage();
	}

	private void assertNoOutage() {
		send(IntStream.range(0, 100));
		assertThat(isDegraded()).isFalse();
		pass(RETRIES);
		assertThat(attemptsOfLetters()).hasSize(100).containsOnly(4);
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

}
