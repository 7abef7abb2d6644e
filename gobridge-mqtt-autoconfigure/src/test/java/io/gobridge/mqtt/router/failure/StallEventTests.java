package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how long good messages wait, and how many are given up, when bad messages look
 * like an outage or handler calls fail slowly. No exception here is a known outage, so
 * the route can only infer one from how many devices fail.
 */
@Tag("slow")
class StallEventTests extends IsolatingRouterFixture {

	private static final int DEVICES = 50;

	private static final Duration INTERVAL = Duration.ofMinutes(5);

	private static final Duration TIMEOUT = Duration.ofSeconds(5);

	private final Map<Reading, Instant> sentAt = new HashMap<>();

	/** How long each reading waited for the call that stored it. */
	private final Map<Reading, Duration> waits = new HashMap<>();

	/**
	 * The test's traffic: given the number of a 100 ms step, sends the readings that
	 * arrive in it.
	 */
	private IntConsumer traffic = (step) -> {
	};

	private int step;

	private int lastStep;

	private Instant firstDegraded;

	@ParameterizedTest
	@CsvSource({ "PLAIN,2", "BATCH,2", "MANUAL,2", "FUTURE,2", "PLAIN,8" })
	void everyDeviceSendsBadReadingsAfterAPowerCut(Style style, int bad) {
		deploy(readings(style));
		Predicate<Reading> isBad = (reading) -> reading.number() < bad;
		failOn(isBad);
		everyDeviceEachTenSeconds(DEVICES);
		run(INTERVAL.plusSeconds(20));
		assertOnlyGivenUp(isBad);
		assertThat(isDegraded()).isFalse();
	}

	@Test
	void aBadSummaryEachMinuteStallsTheRouteOnce() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.number() % 2 == 1;
		failOn(isBad);
		this.traffic = (step) -> IntStream.range(0, (step % 300 == 0) ? DEVICES : 0).forEach(this::arrive);
		run(INTERVAL.plusSeconds(50));
		this.waits.clear();
		this.firstDegraded = null;
		run(Duration.ofMinutes(70));
		assertOnlyGivenUp(isBad);
		assertThat(this.firstDegraded).isNull();
		assertThat(longestWait()).isLessThan(Duration.ofSeconds(1));
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,50,40", "BATCH,50,40", "MANUAL,50,40", "FUTURE,50,40", "PLAIN,100,100" })
	void badFirmwareWasRolledBack(Style style, int devices, int bad) {
		deploy(readings(style));
		Predicate<Reading> isBad = (reading) -> reading.device() < bad && reading.number() < 60;
		failOn(isBad);
		everyDeviceEachTenSeconds(devices);
		run(Duration.ofMinutes(11));
		assertThat(isDegraded()).isTrue();
		assertThat(failures().giveUp(failures().inferredOutage().cause())).isTrue();
		pass(Duration.ofSeconds(5));
		assertOnlyGivenUp(isBad);
		assertThat(isDegraded()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "75,100,0", "1200,100,32", "1200,1200,32" })
	void aBugFailsEveryMessage(int seconds, int stepsApart, int mostGivenUp) {
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		this.traffic = (step) -> IntStream.range(0, (step % stepsApart == 0) ? DEVICES : 0).forEach(this::arrive);
		run(Duration.ofSeconds(seconds));
		assertThat(isDegraded()).isTrue();
		recover();
		assertThat(this.letters.size()).isLessThanOrEqualTo(mostGivenUp);
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,0", "PLAIN,2", "PLAIN,15", "BATCH,2" })
	void aLuckySuccessDuringATestDoesNotEmptyTheBacklog(Style style, int heartbeats) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() < heartbeats
				|| (this.letters.size() == 3 && this.waits.isEmpty() && this.waits.put(reading, Duration.ZERO) == null))
						? null : own();
		everyDeviceEachTenSeconds(DEVICES);
		run(Duration.ofMinutes(20));
		assertThat(this.waits).as("lucky calls").hasSize(1);
		assertThat(isDegraded()).isTrue();
		recover();
		assertThat(this.letters.size()).isLessThanOrEqualTo(9 * (DEVICES - heartbeats) + 32);
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void fiveNeighborsOnOneTopicAreBad(Style style) {
		this.topics = (device) -> "meters/all";
		deploy(readings(style));
		Predicate<Reading> isBad = (reading) -> reading.device() >= 20 && reading.device() < 25;
		failOn(isBad);
		this.traffic = (step) -> arrive(step % DEVICES);
		run(Duration.ofSeconds(90));
		pass(Duration.ofSeconds(5));
		assertOnlyGivenUp(isBad);
		assertThat(longestWait()).isLessThanOrEqualTo(Duration.ofSeconds(5));
	}

	@ParameterizedTest
	@EnumSource
	void oneOfThreeFastDevicesIsBadForAWhile(Style style) {
		deploy(readings(style));
		Predicate<Reading> isBad = (reading) -> reading.device() == 0 && reading.number() < 400;
		failOn(isBad);
		this.traffic = (step) -> IntStream.range(0, 3).forEach(this::arrive);
		run(Duration.ofSeconds(50));
		pass(STEP);
		assertOnlyGivenUp(isBad);
		assertThat(longestWait()).isLessThanOrEqualTo(Duration.ofSeconds(5));
	}

	@Test
	void anOutageOnOneTopicCostsAtMostEightMoreThanOneForEachBackOff() {
		this.topics = (device) -> "meters/all";
		deploy(readings(Style.PLAIN));
		failOn((reading) -> true);
		this.traffic = (step) -> arrive(step % DEVICES);
		run(Duration.ofSeconds(350));
		assertThat(this.letters.size()).isBetween(90, 100 + 8);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 3, 10 })
	void callsForTenOfAHundredDevicesTimeOut(int distance) {
		deploy(readings(Style.PLAIN));
		IntPredicate isSlow = (device) -> device % distance == 0 && device / distance < 10;
		Map<Integer, Instant> failed = new HashMap<>();
		this.fault = (reading) -> {
			if (!isSlow.test(reading.device())) {
				return succeed(reading);
			}
			Exception timeout = timeOut();
			failed.putIfAbsent(reading.device(), this.clock.now());
			return timeout;
		};
		everyDeviceEachTenSeconds(100);
		run(Duration.ofSeconds(430));
		assertThat(IntStream.range(0, 100).filter(isSlow.negate())).allMatch(this::isServed);
		assertThat(longestWait()).isLessThanOrEqualTo(Duration.ofMinutes(1));
		assertThat(failed).hasSize(10);
		Instant allFailed = failed.values().stream().max(Instant::compareTo).orElseThrow();
		this.waits.keySet().removeIf((reading) -> this.sentAt.get(reading).isBefore(allFailed));
		assertThat(longestWait()).isLessThanOrEqualTo(Duration.ofSeconds(15));
	}

	@Test
	void theSlowDevicesOfATenantAreNotEachTriedAheadOfTheOthers() {
		this.topics = (device) -> "meters/" + ((device % 2 == 0) ? "down/" : "up/") + device;
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() % 2 == 0) ? timeOut() : succeed(reading);
		everyDeviceEachTenSeconds(100);
		run(Duration.ofSeconds(430));
		assertThat(this.waits).hasSize(43 * 50);
		assertThat(longestWait()).isLessThanOrEqualTo(Duration.ofSeconds(15));
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,meters/%d", "PLAIN,meters/%d/power", "BATCH,meters/%d" })
	void everyCallTimesOut(Style style, String topic) {
		this.topics = topic::formatted;
		deploy(readings(style));
		this.fault = (reading) -> timeOut();
		everyDeviceEachTenSeconds(100);
		Instant start = this.clock.now();
		run(Duration.ofSeconds(280));
		assertThat(this.firstDegraded).isNotNull().isBefore(start.plusSeconds(60));
		assertThat(this.letters).isEmpty();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	private void everyDeviceEachTenSeconds(int devices) {
		this.traffic = (step) -> IntStream.range(0, (step % 100 < devices) ? 1 : 0)
			.forEach((one) -> arrive(step % 100));
	}

	private void failOn(Predicate<Reading> isBad) {
		this.fault = (reading) -> isBad.test(reading) ? own() : succeed(reading);
	}

	private Exception succeed(Reading reading) {
		this.waits.put(reading, Duration.between(this.sentAt.get(reading), this.clock.now()));
		return null;
	}

	/**
	 * Imitates a handler call that fails after {@code TIMEOUT}, while further messages
	 * arrive.
	 */
	private Exception timeOut() {
		for (long left = TIMEOUT.dividedBy(STEP); left > 0 && this.step < this.lastStep; left--) {
			nextStep();
		}
		return own();
	}

	private void arrive(int device) {
		this.sentAt.put(new Reading(device, numbers(this.sent, device).size()), this.clock.now());
		receive(device);
	}

	private void run(Duration time) {
		this.lastStep = this.step + (int) time.dividedBy(STEP);
		while (this.step < this.lastStep) {
			nextStep();
			work();
		}
	}

	private void nextStep() {
		this.loop.advance(STEP);
		this.traffic.accept(this.step++);
		this.loop.runReady();
		if (this.firstDegraded == null && isDegraded()) {
			this.firstDegraded = this.clock.now();
		}
	}

	private void recover() {
		this.fault = (reading) -> null;
		passUntil(() -> heldKeys().isEmpty());
		assertThat(this.stored.values().stream().mapToInt((numbers) -> numbers.size()).sum() + this.letters.size())
			.isEqualTo(this.sentAt.size());
	}

	private Duration longestWait() {
		return this.waits.values().stream().max(Duration::compareTo).orElseThrow();
	}

}
