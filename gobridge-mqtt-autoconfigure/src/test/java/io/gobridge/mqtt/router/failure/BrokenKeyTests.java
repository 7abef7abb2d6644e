package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests broken keys. An order key (here, a device) is broken if one of its messages is
 * given up while other keys succeed. Its next messages then get no retries, until one
 * succeeds.
 */
class BrokenKeyTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	@Test
	void brokenKeysAreNoLongerDelayedOnceTheyFailQuicklyAgain() {
		deploy(readings(Style.PLAIN));
		AtomicInteger slowCalls = new AtomicInteger();
		this.fault = (reading) -> {
			if (slowCalls.getAndDecrement() > 0) {
				this.clock.advance(Duration.ofMillis(1200));
			}
			return (reading.device() < 3) ? own() : null;
		};
		send(IntStream.range(0, 10));
		passUntil(() -> this.letters.size() == 3);
		slowCalls.set(2);
		send(IntStream.range(0, 150).map((i) -> i % 3));
		assertThat(heldKeys()).anyMatch((key) -> key.cause() == HeldKey.Cause.UNTRIED);
		pass(Duration.ofSeconds(5));
		assertThat(heldKeys()).isEmpty();
		assertOnlyGivenUp((reading) -> reading.device() < 3);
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
	void aBrokenKeyBuildsNoBacklog(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() == 0 && reading.number() <= 100) ? own() : null;
		send(0);
		send(1);
		pass(RETRIES);
		send(IntStream.generate(() -> 0).limit(100));
		pass(Duration.ofSeconds(6));
		send(0);
		pass(STEP);
		assertOnlyGivenUp((reading) -> reading.device() == 0 && reading.number() <= 100);
		assertThat(heldKeys()).isEmpty();
	}

	@Test
	void aKeyThatBreaksAsAnOutageBeginsKeepsItsBacklog() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> reading.equals(new Reading(1, 0)) ? null : own();
		send(IntStream.range(0, 300).map((i) -> i % 3));
		pass(RETRIES.multipliedBy(3));
		assertThat(this.letters).hasSizeBetween(3, 3 * (8 + 3));
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,true,20", "PLAIN,false,20", "PLAIN,false,1", "BATCH,true,20", "BATCH,false,1",
			"FUTURE,false,1" })
	void fiftyFailingDevicesOfAThousandDelayNoOther(Style style, boolean constraint, int distance) {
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
	void aFailureHandlerOverridesTheSingleAttempt() {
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
	void aBrokenKeyDropsItsMessagesIfTheRouteSaysSo() {
		deploy(readings(Style.PLAIN).onFailure(OnFailure.DROP));
		this.fault = (reading) -> (reading.device() == 0) ? foreignKey() : null;
		send(0, 1, 0, 0);
		pass(RETRIES);
		assertThat(this.router.statistics().failureCount("readings", FailureOutcome.DROPPED)).isEqualTo(3);
		assertThat(this.failedCalls).isEqualTo(6);
		assertThat(this.letters).isEmpty();
	}

}
