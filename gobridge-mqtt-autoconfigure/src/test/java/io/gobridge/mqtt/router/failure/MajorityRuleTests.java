package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the rule for a message that has used up its retries. If most order keys (here,
 * devices) fail too, the route infers an outage and the message waits. Otherwise it
 * becomes a dead letter. {@code -Dfleet.seed} chooses the bad messages of a burst.
 */
class MajorityRuleTests extends IsolatingRouterFixture {

	private static final int DEVICES = 50;

	private static final int BURST = 2000;

	private static final Duration RETRIES = Duration.ofSeconds(4);

	/**
	 * Time for two series of retries, because a message that has waited out an outage
	 * gets all its retries again.
	 */
	private static final Duration RETRIES_TWICE = Duration.ofSeconds(8);

	private final Map<Reading, Supplier<Exception>> bad = new HashMap<>();

	private final List<Reading> good = new ArrayList<>();

	@Test
	void fourKeysAreNoOutage() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> own();
		send(0, 1, 2, 3);
		pass(RETRIES);
		assertThat(attemptsOfLetters()).containsExactly(4, 4, 4, 4);
	}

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

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "0,4", "1,0", "2,0" })
	void aLuckySuccessCostsNoMoreThanTheBeginningOfAnOutage(int retries, int lost) {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() < 50) ? own() : null;
		send(IntStream.range(0, 50));
		pass(RETRIES);
		send(50);
		pass(RETRIES);
		assertThat(this.letters).hasSize(lost);
		assertThat(isDegraded()).isTrue();
	}

	/**
	 * Without retries, four messages become dead letters before the fifth failing key
	 * makes the route infer an outage.
	 */
	@ParameterizedTest
	@CsvSource({ "0,1,4", "0,7,4", "1,1,0", "1,9,0", "3,9,0", "3,10,20" })
	void luckySuccessesEndAnOutageOnlyIfTheyAreAThirdOfTheKeys(int retries, int lucky, int lost) {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		this.fault = (reading) -> (reading.device() < 20) ? own() : null;
		send(IntStream.range(0, 20));
		pass(RETRIES);
		assertThat(isDegraded()).isTrue();
		send(IntStream.range(20, 20 + lucky));
		pass(RETRIES);
		assertThat(IntStream.range(20, 20 + lucky)).allMatch(this::isServed);
		assertThat(this.letters).hasSize(lost);
		assertThat(isDegraded()).isEqualTo(lost < 20);
	}

	@Tag("slow")
	@ParameterizedTest
	@ValueSource(ints = { 1, 3 })
	void aFewLuckyProbesCostNoMessage(int retries) {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(retries)));
		sendInOutage();
		AtomicInteger calls = new AtomicInteger();
		this.fault = (reading) -> (calls.incrementAndGet() > 3) ? own() : null;
		passUntil(() -> calls.get() > 3);
		failAll();
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,46", "PLAIN,49", "BATCH,46", "MANUAL,49", "FUTURE,49" })
	void aLuckySuccessDoesNotBreakTheKeysThatFailedBeforeTheOutage(Style style, int bad) {
		deploy(readings(style));
		failBesideSuccesses(bad);
		sendInOutage();
		this.fault = (reading) -> (reading.device() < DEVICES) ? own() : null;
		send(DEVICES);
		passUntil(() -> isServed(DEVICES));
		failAll();
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,false", "BATCH,false", "MANUAL,false", "FUTURE,false", "PLAIN,true" })
	void aDependencyThatReturnsBrieflyCostsNoMessage(Style style, boolean recognizedAtFirst) {
		deploy(readings(style));
		this.fault = (reading) -> recognizedAtFirst ? databaseDown() : own();
		send(IntStream.range(0, 50));
		pass(RETRIES);
		AtomicInteger calls = new AtomicInteger();
		this.fault = (reading) -> (calls.incrementAndGet() > 10) ? own() : null;
		passUntil(() -> calls.get() > 50);
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@Tag("slow")
	@Test
	void luckyKeysThatFailAgainDoNotAddUp() {
		deploy(readings(Style.PLAIN));
		sendInOutage();
		Set<Integer> lucky = new HashSet<>();
		while (lucky.size() < 2 * DEVICES / 3) {
			int limit = lucky.size() + 3;
			this.fault = (reading) -> (lucky.size() < limit && lucky.add(reading.device())) ? null : own();
			passUntil(() -> lucky.size() == limit);
			pass(RETRIES.multipliedBy(2));
			assertThat(this.letters.size()).as("dead letters after %d lucky keys", limit).isZero();
		}
		failAll();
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
	void failuresThatAreNotRetryableAreNeitherLimitedNorAnOutage() {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withNotRetryable(List.of(IllegalStateException.class))));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 100).map((i) -> i % 10));
		assertThat(this.letters).hasSize(100);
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

	@Tag("slow")
	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void badMessagesOfAnOutageAreGivenUpAfterIt(Style style) {
		deploy(readings(style).concurrency(4));
		this.fault = (reading) -> own();
		send(IntStream.range(0, 150).map((i) -> i % 50));
		pass(RETRIES);
		this.fault = (reading) -> (reading.device() % 5 == 0) ? new NullPointerException() : null;
		passUntil(() -> !this.stored.isEmpty());
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(30);
		assertThat(isDegraded()).isFalse();
	}

	@Tag("slow")
	@ParameterizedTest
	@EnumSource
	void knownBadDevicesAreNoOutageButWaitForOne(Style style) {
		deploy(readings(style).concurrency(4));
		this.fault = (reading) -> (reading.device() < 10) ? new NullPointerException() : null;
		send(IntStream.range(0, 10));
		pass(STEP);
		send(IntStream.range(10, 20));
		pass(RETRIES.multipliedBy(2));
		send(IntStream.range(0, 30).map((i) -> i % 10));
		pass(RETRIES.multipliedBy(2));
		assertThat(this.letters).hasSize(40);
		assertThat(isDegraded()).isFalse();
		this.letters.clear();
		IntStream.range(0, 10).forEach(this.sent::remove);
		this.fault = (reading) -> own();
		send(IntStream.range(10, 20));
		pass(STEP);
		send(IntStream.range(0, 30).map((i) -> i % 10));
		pass(Duration.ofMinutes(1));
		this.fault = (reading) -> null;
		passUntil(() -> this.sent.keySet().stream().allMatch(this::isServed));
		assertThat(this.letters).isEmpty();
		assertThat(heldKeys()).isEmpty();
	}

	@Tag("slow")
	@Test
	void keysOfARecognizedOutageCountWhenItsExceptionChanges() {
		deploy(readings(Style.PLAIN).retry(MqttRetry.DEFAULT.withMaxRetries(0)));
		this.fault = (reading) -> (reading.device() < 8) ? databaseDown() : null;
		// Device 8 succeeds. After that success, wrongly giving up a message would also
		// mark its key as broken.
		send(IntStream.range(0, 9));
		pass(STEP);
		this.fault = (reading) -> own();
		int before = this.failedCalls;
		passUntil(() -> this.failedCalls >= before + 8);
		pass(Duration.ofSeconds(1));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,45", "BATCH,45", "PLAIN,46", "PLAIN,49", "MANUAL,49", "FUTURE,49" })
	void messagesOfMostKeysThatAreStillRetriedWaitForTheOutage(Style style, int bad) {
		deploy(readings(style));
		failBesideSuccesses(bad);
		failAll();
	}

	@Tag("slow")
	@Test
	void callsThatBeganBeforeAnOutageAreNoEvidenceAgainstItsMessages() {
		CompletableFuture<Void> slow = new CompletableFuture<>();
		deploy(MqttRouteDefinition.builder("readings").topic("meters/#").asyncHandler((delivery, acknowledgment) -> {
			Reading reading = Reading.of(delivery);
			return (reading.device() == 0 && reading.number() < 5) ? slow : CompletableFuture.failedFuture(own());
		}));
		send(0, 0, 0, 0, 0);
		send(1, 2, 3, 4);
		slow.complete(null);
		work();
		send(0);
		pass(RETRIES.multipliedBy(3));
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isTrue();
	}

	@Tag("slow")
	@Test
	void brokenDevicesThatWereRepairedLoseNothing() {
		deploy(readings(Style.PLAIN));
		failBesideSuccesses(20);
		pass(RETRIES);
		assertThat(this.letters).hasSize(20);
		this.letters.clear();
		this.sent.clear();
		this.stored.clear();
		this.fault = (reading) -> null;
		send(IntStream.range(0, DEVICES));
		failAll();
	}

	@Tag("slow")
	@Test
	void keysThatWereGivenUpDoNotMakeTheNextBadMessageAnOutage() {
		deploy(readings(Style.PLAIN));
		failBesideSuccesses(20);
		pass(RETRIES);
		this.fault = (reading) -> own();
		send(DEVICES - 1);
		assertThat(isDegraded()).isFalse();
		pass(RETRIES);
		assertThat(this.letters).hasSize(21);
	}

	@Tag("slow")
	@ParameterizedTest
	@EnumSource
	void aBadDeviceAtTheEndOfABurstIsNoOutage(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() % 20 == 19) ? new NullPointerException() : null;
		send(IntStream.range(0, 200));
		pass(RETRIES.multipliedBy(2));
		assertThat(isDegraded()).isFalse();
		assertThat(this.letters).hasSize(10);
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,5", "PLAIN,20", "BATCH,20", "MANUAL,10" })
	void aBurstEndsAlthoughEveryKeyHitsABug(Style style, int devices) {
		shuffle(devices);
		spoil(100, NullPointerException::new);
		assertBurstEnds(style, devices);
	}

	@Tag("slow")
	@ParameterizedTest
	@CsvSource({ "PLAIN,5", "PLAIN,10", "PLAIN,20", "PLAIN,50" })
	void aBurstEndsAlthoughEveryKeyFailsForThreeCauses(Style style, int devices) {
		shuffle(devices);
		spoil(200, () -> new MqttConversionException("A decimal comma"));
		spoil(200, IsolatingRouterFixture::foreignKey);
		spoil(100, NullPointerException::new);
		assertBurstEnds(style, devices);
	}

	private void assertNoOutage() {
		send(IntStream.range(0, 100));
		assertThat(isDegraded()).isFalse();
		pass(RETRIES);
		assertThat(attemptsOfLetters()).hasSize(100).containsOnly(4);
	}

	private void failBesideSuccesses(int bad) {
		this.fault = (reading) -> (reading.device() < bad) ? new NullPointerException() : null;
		send(IntStream.range(0, DEVICES));
		for (int i = 0; i < 10; i++) {
			pass(STEP);
			send(IntStream.range(bad, DEVICES));
		}
		pass(STEP);
		assertThat(isDegraded()).isFalse();
	}

	private void sendInOutage() {
		this.fault = (reading) -> own();
		for (int second = 0; second < 20; second++) {
			send(IntStream.range(0, DEVICES));
			pass(Duration.ofSeconds(1));
		}
	}

	private void failAll() {
		sendInOutage();
		assertThat(this.letters.size()).as("dead letters").isZero();
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	private void shuffle(int devices) {
		IntStream.range(0, BURST).forEach((i) -> this.good.add(new Reading(i % devices, i / devices)));
		Collections.shuffle(this.good, new Random(Long.getLong("fleet.seed", 1)));
	}

	private void spoil(int count, Supplier<Exception> failure) {
		IntStream.range(0, count).forEach((i) -> this.bad.put(this.good.remove(this.good.size() - 1), failure));
	}

	private void assertBurstEnds(Style style, int devices) {
		deploy(readings(style));
		this.fault = (reading) -> this.bad.containsKey(reading) ? this.bad.get(reading).get() : null;
		send(IntStream.range(0, BURST).map((i) -> i % devices));
		long mostOfOneKey = IntStream.range(0, devices)
			.mapToLong((device) -> this.bad.keySet().stream().filter((reading) -> reading.device() == device).count())
			.max()
			.orElseThrow();
		long limit = RETRIES_TWICE.multipliedBy(mostOfOneKey).toSeconds();
		for (int second = 0; second < limit && this.letters.size() < this.bad.size(); second++) {
			pass(Duration.ofSeconds(1));
		}
		pass(Duration.ofSeconds(1));
		assertThat(this.letters.size()).as("dead letters").isEqualTo(this.bad.size());
		this.sent.forEach((device, numbers) -> assertThat(this.stored.get(device)).isEqualTo(
				numbers.stream().filter((number) -> !this.bad.containsKey(new Reading(device, number))).toList()));
		assertThat(isDegraded()).isFalse();
	}

}
