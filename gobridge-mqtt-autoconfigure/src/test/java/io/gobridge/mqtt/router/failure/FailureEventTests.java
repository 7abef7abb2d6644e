package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests what becomes of the messages in realistic incidents with
 * {@code route.isolate-failures}: outages, bad devices, and both together. No exception
 * here is a known outage, so the route must infer an outage from how many devices fail.
 */
@Tag("slow")
class FailureEventTests extends IsolatingRouterFixture {

	private static final int DEVICES = 50;

	private static final Duration RETRIES = Duration.ofMillis(3500);

	private int nextDevice;

	@ParameterizedTest
	@CsvSource({ "PLAIN,2", "PLAIN,15", "BATCH,2", "BATCH,15" })
	void aColumnIsMissingWhileSomeDevicesSendOnlyHeartbeats(Style style, int idle) {
		deploy(readings(style));
		sendTwentyASecond(5);
		IntPredicate sendsHeartbeats = (device) -> device % 3 == 0 && device / 3 < idle;
		this.fault = (reading) -> sendsHeartbeats.test(reading.device()) ? null : own();
		sendTwentyASecond(9);
		int healthySeconds = 0;
		for (int second = 9; second < 75; second++) {
			healthySeconds += isDegraded() ? 0 : 1;
			sendTwentyASecond(1);
		}
		assertThat(this.letters.size()).as("dead letters").isZero();
		assertThat(healthySeconds).as("seconds without DEGRADED").isZero();
		assertThat(IntStream.range(0, DEVICES).filter(sendsHeartbeats)).allMatch(this::isServed);
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 3, 10 })
	void anOutageOnAQuietRouteCostsAtMostFourMessages(int secondsApart) {
		deploy(readings(Style.PLAIN));
		send(IntStream.range(0, DEVICES));
		this.fault = (reading) -> own();
		for (int i = 0; i < 280 / secondsApart; i++) {
			send(i % DEVICES);
			pass(Duration.ofSeconds(secondsApart));
		}
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllSettled();
		assertThat(this.letters.size()).as("dead letters").isLessThanOrEqualTo(4);
	}

	@ParameterizedTest
	@CsvSource({ "2,4", "15,30" })
	void heartbeatsDoNotHideAnOutageOnAQuietRoute(int idle, int mostGivenUp) {
		deploy(readings(Style.PLAIN));
		send(IntStream.range(0, DEVICES));
		this.fault = (reading) -> (reading.device() < idle) ? null : own();
		for (int second = 0; second < 290; second++) {
			send(IntStream.range(0, idle));
			if (second % 5 == 0) {
				send(idle + second / 5 % (DEVICES - idle));
			}
			pass(Duration.ofSeconds(1));
		}
		assertThat(this.letters.size()).as("dead letters").isLessThanOrEqualTo(mostGivenUp);
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllSettled();
		assertThat(this.letters.size()).as("dead letters").isLessThanOrEqualTo(mostGivenUp);
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,true", "PLAIN,false", "BATCH,true", "BATCH,false" })
	void oneBadMeterOnASharedTopicDelaysNoReadingByMoreThanFiveSeconds(Style style, boolean constraint) {
		this.topics = (device) -> "meters/all";
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() != 7) ? null : (constraint ? foreignKey() : own());
		Map<Reading, Integer> unstored = new HashMap<>();
		int longestWait = 0;
		for (int step = 0; step < 650; step++) {
			for (int i = 0; i < 2 && step < 600; i++) {
				int device = (2 * step + i) % DEVICES;
				unstored.put(new Reading(device, numbers(this.sent, device).size()), step);
				send(device);
			}
			pass(STEP);
			unstored.keySet().removeIf((reading) -> reading.device() == 7 || isStored(reading));
			longestWait = Math.max(longestWait, step + 1 - unstored.values().stream().reduce(step, Math::min));
		}
		assertThat(STEP.multipliedBy(longestWait)).isLessThan(Duration.ofSeconds(5));
		assertOnlyGivenUp((reading) -> reading.device() == 7);
		assertThat(attemptsOfLetters()).allMatch((attempts) -> attempts >= 4);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anOutageOnASharedTopicCostsOneMessageForEachBackOff(boolean badMeter) {
		this.topics = (device) -> "meters/all";
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (badMeter && reading.device() == 7) ? own() : null;
		sendTwentyASecond(20);
		int before = this.letters.size();
		this.fault = (reading) -> own();
		sendTwentyASecond(70);
		assertThat(this.letters.size() - before).isBetween(1, (int) Duration.ofSeconds(70).dividedBy(RETRIES) + 8);
	}

	@ParameterizedTest
	@CsvSource({ "1000,50,20,100", "1000,50,1,100", "1000,50,20,1", "1000,50,1,1", "2,1,1,1" })
	void badDevicesLoseTheirMessagesAndDelayNoOther(int devices, int bad, int distance, int messagesPerStep) {
		deploy(readings(Style.PLAIN));
		IntPredicate isBad = (device) -> device % distance == 0 && device / distance < bad;
		this.fault = (reading) -> isBad.test(reading.device()) ? own() : null;
		for (int from = 0; from < Math.max(100, 2 * devices); from += messagesPerStep) {
			int[] senders = IntStream.range(from, from + messagesPerStep).map((i) -> i % devices).toArray();
			send(senders);
			assertThat(IntStream.of(senders).filter(isBad.negate())).allMatch(this::isServed);
			pass(STEP);
		}
		pass(Duration.ofSeconds(30));
		assertOnlyGivenUp((reading) -> isBad.test(reading.device()));
		assertThat(isDegraded()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "1,2", "10,2", "10,20" })
	void anOutageBesideBadDevicesCostsNoGoodMessage(int bad, int secondsBefore) {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() % 5 == 0 && reading.device() / 5 < bad;
		this.fault = (reading) -> isBad.test(reading) ? own() : null;
		sendTwentyASecond(secondsBefore);
		this.fault = (reading) -> own();
		sendTwentyASecond(30);
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> isBad.test(reading) ? own() : null;
		awaitAllSettled();
		assertOnlyGivenUp(isBad);
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,10,1", "PLAIN,10,10", "PLAIN,200,1", "PLAIN,200,10", "BATCH,10,10", "BATCH,200,10" })
	void aBacklogWithBadMessagesDrainsAndIsNoOutage(Style style, int devices, int percent) {
		int messages = 4000;
		Random random = new Random(Long.getLong("fleet.seed", 1));
		Set<Reading> bad = new HashSet<>();
		while (bad.size() < messages * percent / 100) {
			bad.add(new Reading(random.nextInt(devices), random.nextInt(messages / devices)));
		}
		deploy(readings(style));
		this.fault = (reading) -> bad.contains(reading) ? new NullPointerException() : null;
		pauseRoute(this.routes.get(0));
		send(IntStream.range(0, messages).map((i) -> i % devices));
		resumeRoute(this.routes.get(0));
		int degradedSteps = 0;
		int step = 0;
		for (; step < 2900 && !isAllSettled(); step++) {
			pass(STEP);
			degradedSteps += isDegraded() ? 1 : 0;
		}
		assertOnlyGivenUp(bad::contains);
		assertThat(degradedSteps).as("steps with DEGRADED").isZero();
	}

	/**
	 * On such a slow machine, the retries of the bad messages fall due together. All
	 * devices then fail without a success in between, which resembles an outage.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 32, 82 })
	void aBacklogWithBadMessagesDrainsOnAMachineThatRunsOnlyOnceASecond(int seed) {
		this.probes = false;
		Random random = new Random(seed);
		Set<Reading> bad = IntStream.range(0, 2000)
			.filter((i) -> random.nextInt(100) < 10)
			.mapToObj((i) -> new Reading(i % 10, i / 10))
			.collect(Collectors.toSet());
		this.fault = (reading) -> bad.contains(reading) ? own() : null;
		deploy(readings(Style.PLAIN));
		pauseRoute(this.routes.get(0));
		send(IntStream.range(0, 2000).map((i) -> i % 10));
		resumeRoute(this.routes.get(0));
		// Stay below five minutes, after which a wrongly inferred outage would give up
		// messages anyway.
		for (int second = 0; second < 290 && !isAllSettled(); second++) {
			this.loop.advance(Duration.ofSeconds(1));
			work();
		}
		assertOnlyGivenUp(bad::contains);
	}

	private void sendTwentyASecond(int seconds) {
		for (int step = 0; step < 10 * seconds; step++) {
			send(this.nextDevice++ % DEVICES, this.nextDevice++ % DEVICES);
			pass(STEP);
		}
	}

	private boolean isStored(Reading reading) {
		return numbers(this.stored, reading.device()).contains(reading.number());
	}

	private boolean isAllSettled() {
		return count(this.stored) + this.letters.size() >= count(this.sent);
	}

	private static int count(Map<Integer, List<Integer>> readings) {
		return readings.values().stream().mapToInt(List::size).sum();
	}

	private void awaitAllSettled() {
		passUntil(this::isAllSettled);
	}

}
