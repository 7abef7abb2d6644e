package io.gobridge.mqtt.router.failure;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.session.Degradation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how an inferred outage ends if the messages themselves are at fault. A route
 * infers an outage when most of its keys (here, devices) fail with an exception that is
 * not a known outage.
 * <p>
 * At intervals, the route runs a "test": it gives up a few messages of one key. If the
 * next message succeeds, the route "blames" that cause on the messages, which become dead
 * letters. An operator can also "request" that the failing messages be given up.
 */
@Tag("slow")
class BlameTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	/**
	 * Enough time for the route's next probe of the outage, and the retries that follow.
	 */
	private static final Duration MARGIN = Duration.ofSeconds(15);

	private static final Duration INTERVAL = Duration.ofMinutes(5);

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void aBadMessageFromEveryDeviceIsGivenUpAfterTheTestInterval(Style style) {
		deploy(readings(style));
		failOn((reading) -> reading.number() == 0);
		sendRounds(10, 2);
		pass(INTERVAL.minusSeconds(1));
		assertThat(this.letters).isEmpty();
		pass(MARGIN);
		assertOnlyGivenUp((reading) -> reading.number() == 0);
		assertThat(isDegraded()).isFalse();
		assertThat(failures().inferredOutage()).isNull();
		assertThat(failures().blamedCauses()).singleElement()
			.satisfies((blamed) -> assertThat(blamed.cause().exceptionClass()).endsWith("NullPointerException"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void aBlamedCauseIsLoggedOnceWithoutItsText(CapturedOutput output) {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> reading.number() < 3);
		sendRounds(10, 4);
		pass(INTERVAL.minusSeconds(1));
		assertThat(output).doesNotContain("has blamed");
		pass(INTERVAL);
		assertThat(output.getAll().lines()).filteredOn((line) -> line.contains("has blamed"))
			.singleElement()
			.asString()
			.contains("WARN", failures().blamedCauses().get(0).cause().toString(), "route.outage-exceptions")
			.doesNotContain("secret");
	}

	@Test
	void theProblemNamesTheLineAndNoDependency() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		sendRounds(10, 1);
		pass(RETRIES);
		String line = failures().inferredOutage().cause().line();
		assertThat(line).contains("BlameTests.lambda$failOn");
		assertThat(failures().inferredOutage().causes().get(0).frames()).contains(line);
		assertThat(problem().text()).contains(line, "NullPointerException", "give these messages up")
			.doesNotContain("dependency", "secret");
	}

	@Test
	void theProblemNamesTheCauseOfMostKeys() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() % 9 == 0) ? new NullPointerException() : own();
		sendRounds(10, 1);
		pass(RETRIES);
		for (int probe = 0; probe < 20; probe++) {
			assertThat(problem().problem()).contains("IllegalStateException");
			awaitProbe();
		}
	}

	@Test
	void aLongOutageCostsEightMessagesOfOneKeyInEachInterval() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		sendRounds(10, 30);
		pass(Duration.ofMinutes(1));
		for (int tests = 1; tests <= 3; tests++) {
			pass(INTERVAL);
			assertThat(this.letters).hasSize(8 * tests);
			assertThat(this.letters.stream().skip(8L * tests - 8).map((letter) -> letter.delivery().topic()).distinct())
				.hasSize(1);
			assertThat(isDegraded()).isTrue();
		}
	}

	@Test
	void noMessageIsGivenUpUntilAnotherWaitsBehindIt() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> reading.number() == 0);
		sendRounds(10, 1);
		pass(INTERVAL.multipliedBy(3));
		assertThat(this.letters).isEmpty();
		send(7);
		pass(MARGIN);
		assertOnlyGivenUp((reading) -> reading.number() == 0);
	}

	@Test
	void aTestContinuesWithAnotherKeyIfTheFirstHasNoGoodMessage() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() == 0 || reading.number() == 0;
		failOn(isBad);
		sendRounds(10, 2);
		send(0, 0, 0);
		pass(INTERVAL.plus(MARGIN));
		assertOnlyGivenUp(isBad);
	}

	@ParameterizedTest
	@ValueSource(ints = { 4, 5 })
	void aTestContinuesWithAnotherKeyIfTheFirstAlsoViolatesConstraints(int more) {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() == 0 || reading.number() == 0;
		this.fault = (reading) -> !isBad.test(reading) ? null : (reading.number() % 2 == 0) ? own() : foreignKey();
		sendRounds(10, 2);
		send(IntStream.generate(() -> 0).limit(more));
		pass(INTERVAL.plus(MARGIN));
		assertOnlyGivenUp(isBad);
	}

	@Test
	void aTestOnABrokenKeyCanBlameTheMessages() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() != 10 && reading.number() < 2;
		failOn(isBad);
		send(0, 10);
		pass(RETRIES);
		send(IntStream.range(1, 10));
		send(0, 0);
		pass(INTERVAL.minus(MARGIN));
		assertThat(this.letters).hasSize(1);
		pass(MARGIN.multipliedBy(2));
		assertOnlyGivenUp(isBad);
	}

	@Test
	void moreThanEightBadMessagesInARowAreGivenUpEventually() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> reading.number() < 12);
		sendRounds(50, 13);
		pass(INTERVAL.plus(MARGIN).plus(MARGIN).plus(MARGIN).multipliedBy(4));
		assertOnlyGivenUp((reading) -> reading.number() < 12);
	}

	@Test
	void aDeviceWhoseMessagesAreAllBadDoesNotGetEveryTest() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() == 0 || reading.number() == 0;
		failOn(isBad);
		sendRounds(10, 2);
		send(IntStream.generate(() -> 0).limit(100));
		pass(INTERVAL.plus(MARGIN).plus(MARGIN).multipliedBy(3));
		assertThat(IntStream.range(1, 10)).allMatch((device) -> this.stored.get(device).contains(1));
	}

	@Test
	void whereMessagesAreDroppedATestCostsOne() {
		deploy(readings(Style.PLAIN).onFailure(OnFailure.DROP).onOutage(OnOutage.WAIT));
		failOn((reading) -> true);
		sendRounds(10, 20);
		pass(INTERVAL.plus(MARGIN));
		this.fault = (reading) -> null;
		pass(MARGIN);
		assertThat(this.stored.values().stream().mapToInt((numbers) -> numbers.size()).sum()).isEqualTo(199);
	}

	@Test
	void blameCoversNoOtherCause() {
		blame();
		this.fault = (reading) -> new NullPointerException();
		assertOutageCostsNothing();
	}

	@Test
	void anOutageWithABlamedCauseDoesNotEmptyTheBacklogOfTheOnlyBusyKey() {
		blame();
		failOn((reading) -> true);
		sendRounds(10, 1);
		send(IntStream.generate(() -> 0).limit(50));
		pass(Duration.ofMinutes(4));
		assertThat(this.letters).hasSize(9 + 8);
		assertThat(isDegraded()).isTrue();
	}

	@Test
	void blameEndsAfterAnHourWithoutItsCause() {
		blame();
		pass(Duration.ofMinutes(61));
		assertThat(failures().blamedCauses()).isEmpty();
		failOn((reading) -> true);
		assertOutageCostsNothing();
	}

	@Test
	void aBadMessageNowAndThenDoesNotRenewBlame() {
		blame();
		failOn((reading) -> reading.device() == 3 && reading.number() % 2 == 0);
		for (int round = 0; round < 8; round++) {
			sendRounds(10, 1);
			pass(Duration.ofMinutes(10));
		}
		assertThat(this.letters).hasSize(4);
		assertThat(failures().blamedCauses()).isEmpty();
		this.letters.clear();
		failOn((reading) -> true);
		assertOutageCostsNothing();
	}

	@Test
	void anOutageWithABlamedCauseDoesNotRenewBlame() {
		blame();
		pass(Duration.ofMinutes(50));
		failOn((reading) -> true);
		sendRounds(10, 20);
		pass(Duration.ofMinutes(1));
		assertThat(failures().blamedCauses()).singleElement()
			.satisfies((blamed) -> assertThat(blamed.lastSeen()).isAfter(this.clock.now().minusSeconds(10)));
		failOn((reading) -> false);
		pass(Duration.ofMinutes(10));
		assertThat(failures().blamedCauses()).isEmpty();
	}

	@Test
	void blameEndsAtARestart() {
		blame();
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		assertOutageCostsNothing();
	}

	@Test
	void badMessagesNowAndThenBlameNothing() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> reading.number() == 2 * reading.device());
		for (int second = 0; second < 30; second++) {
			sendRounds(10, 1);
			pass(Duration.ofSeconds(1));
		}
		assertThat(this.letters).hasSize(10);
		this.letters.clear();
		failOn((reading) -> true);
		assertOutageCostsNothing();
	}

	@Test
	void aRequestCoversOnlyEarlierMessages() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		sendRounds(10, 30);
		pass(RETRIES);
		assertThat(giveUp()).isTrue();
		pass(STEP);
		assertThat(this.letters).hasSize(300);
		assertThat(isDegraded()).isFalse();
		this.letters.clear();
		assertOutageCostsNothing();
	}

	@Test
	void aRequestCoversOnlyItsCause() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < 12) ? new NullPointerException() : own();
		sendRounds(20, 3);
		pass(RETRIES);
		assertThat(failures().giveUp(FailureCause.of(own()))).isFalse();
		assertThat(giveUp()).isTrue();
		pass(MARGIN);
		assertThat(this.letters).hasSize(36);
		assertThat(problem().problem()).contains("IllegalStateException");
	}

	@Test
	void aRequestCoversTheSameExceptionWithoutAStack() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> {
			Exception failure = new NullPointerException();
			if (reading.number() > 5) {
				failure.setStackTrace(new StackTraceElement[0]);
			}
			return failure;
		};
		sendRounds(10, 30);
		pass(RETRIES);
		assertThat(giveUp()).isTrue();
		pass(STEP);
		assertThat(this.letters).hasSize(300);
	}

	@Test
	void aRequestCoversMessagesFromBeforeTheClockWasSetBack() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		sendRounds(10, 3);
		pass(RETRIES);
		this.clock.setWrong(Duration.ofHours(-1));
		assertThat(giveUp()).isTrue();
		pass(STEP);
		assertThat(this.letters).hasSize(30);
	}

	@Test
	void aRequestEndsTheProblemOfASlowCause() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> {
			this.clock.advance(Duration.ofSeconds(2));
			return own();
		};
		sendRounds(10, 5);
		passUntil(this::isDegraded);
		assertThat(giveUp()).isTrue();
		passUntil(() -> this.letters.size() >= 10);
		assertThat(isDegraded()).isFalse();
		passUntil(() -> this.letters.size() == 50);
	}

	@Test
	void aRequestEndsTheRetriesOfLockConflictsToo() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> new SQLException("Lock not available", "55P03");
		sendRounds(10, 2);
		pass(RETRIES);
		assertThat(giveUp()).isTrue();
		pass(STEP);
		assertThat(this.letters).hasSize(20);
	}

	@Test
	void aRecognizedOutageCannotBeGivenUp() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> databaseDown();
		sendRounds(10, 20);
		pass(INTERVAL.plus(MARGIN));
		assertThat(failures().inferredOutage()).isNull();
		assertThat(failures().giveUp(FailureCause.of(databaseDown()))).isFalse();
		// The time of the recognized outage must not count towards the interval after
		// which an inferred outage gives up messages.
		failOn((reading) -> true);
		pass(INTERVAL.minus(MARGIN).minus(MARGIN).minus(MARGIN).minus(MARGIN));
		assertThat(this.letters).isEmpty();
	}

	private void blame() {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> reading.number() == 0);
		sendRounds(10, 2);
		pass(INTERVAL.plus(MARGIN));
		assertThat(failures().blamedCauses()).hasSize(1);
		this.letters.clear();
	}

	private void assertOutageCostsNothing() {
		sendRounds(10, 20);
		pass(Duration.ofMinutes(1));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
	}

	private boolean giveUp() {
		return failures().giveUp(failures().inferredOutage().cause());
	}

	private Degradation problem() {
		return this.degradations.current().get(0);
	}

	private void failOn(Predicate<Reading> isBad) {
		this.fault = (reading) -> isBad.test(reading) ? new NullPointerException("secret") : null;
	}

	private void sendRounds(int devices, int rounds) {
		send(IntStream.range(0, devices * rounds).map((i) -> i % devices));
	}

}
