package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** With isolated failures, a device whose messages fail costs the others nothing. */
class BrokenKeyTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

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

	@Test
	void aBrokenKeyGetsOneAttemptEachUntilOneSucceeds() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0 && reading.number() != 3) ? foreignKey() : null;
		send(0, 1, 0, 0, 0, 0);
		pass(RETRIES.multipliedBy(2));
		assertThat(attemptsOfLetters()).containsExactly(4, 1, 1, 4);
		assertThat(this.stored.get(0)).containsExactly(3);
	}

	@Test
	void aKeyKeepsItsRetriesWhileNoOtherSucceeds() {
		deploy(readings(Style.PLAIN));
		send(1);
		this.fault = (reading) -> own();
		send(0, 0);
		pass(RETRIES.multipliedBy(2));
		assertThat(attemptsOfLetters()).containsExactly(4, 4);
	}

	@ParameterizedTest
	@EnumSource
	void aBrokenKeyWhoseDependencyMayBeDownLosesTwoMessagesASecond(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(0);
		send(1);
		pass(RETRIES);
		send(IntStream.generate(() -> 0).limit(100));
		pass(Duration.ofSeconds(10));
		assertThat(this.letters).hasSizeBetween(15, 22);
		assertThat(heldKeys()).extracting(HeldKey::key).containsExactly("meters/0");
		int lost = this.letters.size();
		this.fault = (reading) -> null;
		pass(Duration.ofSeconds(10));
		assertThat(this.stored.get(0)).isEqualTo(this.sent.get(0).subList(lost, 101));
	}

	@Test
	void aRecognizedOutageOfABrokenKeyWaits() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? foreignKey() : null;
		send(0, 1);
		pass(RETRIES);
		this.fault = (reading) -> databaseDown();
		send(0);
		awaitProbe();
		assertThat(this.letters).hasSize(1);
		assertThat(heldKeys()).extracting(HeldKey::cause).containsExactly(Cause.OUTAGE);
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,true,20", "PLAIN,false,20", "PLAIN,false,1", "BATCH,true,20", "BATCH,false,1",
			"FUTURE,false,1" })
	void fiftyOfAThousandDevicesFail(Style style, boolean constraint, int distance) {
		deploy(readings(style));
		List<Integer> bad = IntStream.range(0, 50).mapToObj((i) -> 10 + i * distance).toList();
		this.fault = (reading) -> !bad.contains(reading.device()) ? null
				: (constraint ? foreignKey() : new NullPointerException());
		int seconds = 6;
		for (int from = 0; from < seconds * 1000; from += 100) {
			send(IntStream.range(from, from + 100).map((i) -> i % 1000));
			pass(STEP);
			assertThat(this.sent.keySet().stream().filter((device) -> !isServed(device))).isSubsetOf(bad);
		}
		pass(RETRIES);
		assertThat(this.letters.stream().map((letter) -> Reading.of(letter.delivery()))).hasSize(50 * seconds)
			.doesNotHaveDuplicates()
			.allMatch((reading) -> bad.contains(reading.device()));
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void retriesThatFallDueTogetherAreNoOutage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 50) ? new NullPointerException() : null;
		send(IntStream.range(0, 100));
		pass(RETRIES);
		assertThat(this.letters).hasSize(50);
	}

	@Test
	void keysBehindVeryManyBrokenNeighborsAreFoundByAProbe() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 100) ? new NullPointerException() : null;
		send(IntStream.range(0, 150));
		passUntil(() -> IntStream.range(100, 150).allMatch(this::isServed));
		passUntil(() -> this.letters.size() == 100);
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void aFailureHandlerOverridesTheSingleAttemptAndTheLimit() {
		deploy(readings(Style.PLAIN).failureHandler((failure) -> switch (Reading.of(failure.delivery()).number()) {
			case 0 -> MqttFailureDecision.DEFAULT;
			case 1 -> MqttFailureDecision.RETRY;
			default -> MqttFailureDecision.DEAD_LETTER;
		}));
		this.fault = (reading) -> (reading.device() == 0) ? own() : null;
		send(0, 1, 0, 0, 0, 0, 0);
		pass(RETRIES.multipliedBy(2));
		assertThat(attemptsOfLetters()).containsExactly(4, 4, 1, 1, 1, 1);
	}

	@Test
	void failuresThatAreNotRetryableAreNeitherLimitedNorAnOutage() {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withNotRetryable(List.of(IllegalStateException.class))));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 100).map((i) -> i % 10));
		assertThat(this.letters).hasSize(100);
	}

	@Test
	void aBrokenKeyDropsItsMessagesIfTheRouteSaysSo() {
		deploy(readings(Style.PLAIN).onFailure(OnFailure.DROP));
		this.fault = (reading) -> (reading.device() == 0) ? foreignKey() : null;
		send(0, 1, 0, 0);
		pass(RETRIES);
		assertThat(this.router.statistics().failureCount("readings", FailureOutcome.DROPPED)).isEqualTo(3);
		assertThat(this.failedCalls).isEqualTo(6);
		assertThat(this.letters).isEmpty();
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

}
