package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.application.failures.FleetEvents.Event;
import io.gobridge.mqtt.application.failures.MeterFleet.Call;
import io.gobridge.mqtt.application.failures.MeterFleet.Kind;
import io.gobridge.mqtt.application.failures.MeterFleet.Reading;
import io.gobridge.mqtt.application.failures.MeterFleet.Setup;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Scenarios in which a route might stall, or give up good messages, with both presets,
 * Mosquitto and PostgreSQL. They take real time, so they run in parallel. Delays are only
 * logged, since the machine may be busy. With {@code -Dfleet.full=true} the scenarios
 * have their full size, and take half an hour.
 * <p>
 * When most meters fail, a route assumes an outage and waits. From time to time it runs
 * an <em>outage test</em>: it gives up a few messages of one meter, to see whether the
 * next message succeeds.
 */
@Tag("slow")
@EnabledIfMosquitto
@EnabledIfPostgreSql
class StallEventsOnMosquittoTests {

	private static final boolean FULL = Boolean.getBoolean("fleet.full");

	/**
	 * The time between two outage tests, in scenarios that need several. These would take
	 * too long with the default of five minutes.
	 */
	private static final Duration INTERVAL = Duration.ofSeconds(size(30, 300));

	/** How many messages one outage test may turn into dead letters. */
	private static final int TEST_COST = 8;

	private static final int ATTEMPTS = 4;

	private static final Duration TIMEOUT = Duration.ofSeconds(5);

	private static final int TIMEOUTS_IN_A_MINUTE = 12;

	@AutoClose
	private FleetEvents events;

	@BeforeEach
	void startBroker(@TempDir Path stores) {
		this.events = new FleetEvents(stores, Duration.ofMinutes(size(10, 45)));
	}

	/**
	 * Starts each scenario in its own application. The longest come first, and run while
	 * the other applications start.
	 */
	@TestFactory
	List<DynamicTest> events() throws MqttException {
		// The short run has fewer meters, so that each still sends more messages than an
		// outage test gives up.
		start("a bug for four intervals", withInterval(size(10, 50)), this::longBug);
		start("a lucky success in an outage", withInterval(size(10, 50)), this::luckySuccess);
		start("calls for 10 of 100 meters time out", Setup.of(100), this::someCallsTimeOut);
		start("bad summaries", withInterval(size(20, 50)), this::badSummaries);
		start("a bug for 75 s", Setup.of(50), this::shortBug);
		start("two bad readings after a power cut", withInterval(50), this::powerCut);
		start("HTTP 503 for a manual handler", Setup.of(50).withRoute(UplinkRoute.class), this::unavailableUplink);
		start("one topic, outage", Setup.of(50),
				(fleet) -> FailureEventsOnMosquittoTests.outageOnOneTopic(fleet, Kind.GOOD));
		start("one topic, five bad neighbors", Setup.of(50), this::badNeighbors);
		start("every call times out", Setup.of(100), this::everyCallTimesOut);
		start("bad firmware on 80 %", Setup.of(50, "management.endpoints.web.exposure.include=health,mqtt"),
				this::badFirmware);
		start("a backlog fills an executor", Setup.of(200).withRoute(ExecutorRoute.class), this::fullExecutor);
		start("one fast meter of three is bad", Setup.of(3), this::fastBadMeter);
		return this.events.tests();
	}

	private void powerCut(MeterFleet fleet) throws MqttException {
		fleet.kinds = (meter) -> Kind.IMPLAUSIBLE;
		fleet.publish(2 * fleet.meters(), Duration.ZERO);
		fleet.kinds = (meter) -> Kind.GOOD;
		publish(fleet, 5, INTERVAL.multipliedBy(size(2, 6)));
		assertStalledOnce(fleet);
	}

	private void badSummaries(MeterFleet fleet) throws MqttException {
		int readings = size(2, 5) * fleet.meters();
		for (int summary = 0; summary < size(15, 25); summary++) {
			fleet.kinds = (meter) -> Kind.IMPLAUSIBLE;
			fleet.publish(fleet.meters(), Duration.ZERO);
			fleet.kinds = (meter) -> Kind.GOOD;
			fleet.publish(readings, INTERVAL.dividedBy(5L * readings));
		}
		assertStalledOnce(fleet);
	}

	/**
	 * Asserts that the route has assumed an outage only once. Only a meter's first
	 * message may have had extra attempts, with which the route checks whether an outage
	 * is over.
	 */
	private static void assertStalledOnce(MeterFleet fleet) {
		fleet.note("DEGRADED %d times", fleet.degradations());
		fleet.awaitOnlyBadGivenUp();
		assertThat(fleet.degradations()).as("times DEGRADED").isEqualTo(1);
		assertThat(callsOfEach(fleet, (reading) -> reading.id() >= fleet.meters())).as("calls of a later message")
			.allMatch((calls) -> calls <= ATTEMPTS);
	}

	private void badFirmware(MeterFleet fleet) throws MqttException {
		Predicate<Reading> spared = (reading) -> reading.meter() % 5 == 4;
		// In both the short and the full run, each bad meter sends more bad readings than
		// an outage test gives up.
		int perSecond = size(20, 5);
		fleet.kinds = (meter) -> (meter % 5 == 4) ? Kind.GOOD : Kind.IMPLAUSIBLE;
		publish(fleet, perSecond, Duration.ofSeconds(size(30, 600)));
		fleet.kinds = (meter) -> Kind.GOOD;
		publish(fleet, perSecond, Duration.ofSeconds(size(5, 60)));
		// A spared meter has sent the last reading, so all readings have arrived once
		// these rows are stored.
		List<Integer> served = fleet.sent(spared);
		MeterFleet.patiently("the spared meters").until(() -> fleet.rows().containsAll(served));
		fleet.awaitStatus("DEGRADED");
		assertThat(fleet.rows()).containsExactlyInAnyOrderElementsOf(served);
		Set<Reading> tried = fleet.calls().stream().map(Call::reading).collect(Collectors.toSet());
		Instant request = Instant.now();
		assertThat(fleet.bean(MqttEndpoint.class).actOnRoute("default", "routes", "readings", "give-up").getStatus())
			.as("status of the request")
			.isEqualTo(202);
		fleet.awaitOnlyBadGivenUp();
		fleet.note("settled %d ms after the request", Duration.between(request, Instant.now()).toMillis());
		assertThat(callsOfEach(fleet, (reading) -> !tried.contains(reading))).as("calls of a message that had waited")
			.containsOnly(1L);
	}

	private void shortBug(MeterFleet fleet) throws MqttException {
		bug(fleet, Duration.ofSeconds(75));
		assertThat(fleet.givenUp()).isEmpty();
	}

	private void longBug(MeterFleet fleet) throws MqttException {
		long tests = bug(fleet, INTERVAL.multipliedBy(4)).dividedBy(INTERVAL);
		assertThat(fleet.givenUp()).hasSizeBetween(1, (int) tests * TEST_COST);
	}

	/**
	 * Makes every insert fail for at least the given time, and returns how long the
	 * failure really lasted.
	 */
	private static Duration bug(MeterFleet fleet, Duration length) throws MqttException {
		Instant start = beginOutage(fleet, fleet::removeColumn);
		publish(fleet, 5, length);
		fleet.awaitStatus("DEGRADED");
		fleet.restoreColumn();
		Duration lasted = Duration.between(start, Instant.now());
		fleet.awaitSettled();
		return lasted;
	}

	private void luckySuccess(MeterFleet fleet) throws MqttException {
		Map<Integer, Reading> firstFailed = new ConcurrentHashMap<>();
		AtomicBoolean luck = new AtomicBoolean(true);
		Instant start = beginOutage(fleet, () -> fleet.beforeInsert((reading) -> {
			// Only an outage test lets a meter's second message reach the handler.
			boolean behindTest = firstFailed.computeIfAbsent(reading.meter(), (meter) -> reading).id() != reading.id();
			if (!behindTest || !luck.getAndSet(false)) {
				throw new IllegalStateException("The tariff service does not answer");
			}
		}));
		publish(fleet, 5, INTERVAL.multipliedBy(4));
		MeterFleet.patiently("the lucky success").untilFalse(luck);
		fleet.awaitStatus("DEGRADED");
		endFaults(fleet);
		long tests = Duration.between(start, Instant.now()).dividedBy(INTERVAL);
		fleet.awaitSettled();
		Collection<Long> letters = fleet.givenUp()
			.stream()
			.collect(Collectors.groupingBy((id) -> id % fleet.meters(), Collectors.counting()))
			.values();
		fleet.note("dead letters of each meter %s", letters);
		assertThat(letters.stream().mapToLong((count) -> Math.max(0, count - 9)).sum())
			.as("dead letters beyond nine for each meter")
			.isLessThanOrEqualTo(tests * TEST_COST);
	}

	private void badNeighbors(MeterFleet fleet) throws MqttException {
		fleet.topics = (meter) -> "all";
		fleet.kinds = (meter) -> (meter / 5 == 2) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		publish(fleet, 10, Duration.ofSeconds(size(45, 90)));
		fleet.note("%d good readings waited at the end", fleet.sent(Reading::isGood).size() - fleet.rows().size());
		fleet.awaitOnlyBadGivenUp();
		assertThat(callsOfEach(fleet, Reading::isBad)).as("calls of a bad message").containsOnly((long) ATTEMPTS);
		// The five bad meters' retry delays must overlap. If they added up, the dead
		// letters of every round would span four times RETRIES. A busy machine may delay
		// some rounds, so one short round suffices.
		List<Instant> times = fleet.letters().stream().map((letter) -> letter.metadata().failedAt()).sorted().toList();
		assertThat(IntStream.range(0, times.size() / 5)
			.mapToObj((round) -> Duration.between(times.get(5 * round), times.get(5 * round + 4))))
			.as("from the first to the last dead letter of a round")
			.anyMatch((time) -> time.compareTo(MeterFleet.RETRIES) < 0);
	}

	private void fastBadMeter(MeterFleet fleet) throws MqttException {
		fleet.kinds = (meter) -> (meter == 0) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		publish(fleet, 30, Duration.ofSeconds(size(20, 40)));
		fleet.kinds = (meter) -> Kind.GOOD;
		publish(fleet, 30, Duration.ofSeconds(5));
		List<Integer> recovered = fleet.sent((reading) -> reading.meter() == 0 && reading.isGood());
		int firstLater = fleet.sent((reading) -> true).size();
		publish(fleet, 30, Duration.ofSeconds(10));
		List<Integer> later = fleet.sent((reading) -> reading.id() >= firstLater && reading.meter() != 0);
		fleet.awaitOnlyBadGivenUp();
		// If the recovered meter's readings had waited behind a backlog of its bad
		// readings, they would be stored after all readings of the other meters.
		List<Integer> rows = fleet.rows();
		assertThat(rows.subList(0, rows.indexOf(later.get(later.size() - 1)))).containsAll(recovered);
	}

	/**
	 * Checks that meters whose calls time out delay healthy meters only briefly. The
	 * delay is measured as the number of timeouts that a message has waited for.
	 */
	private void someCallsTimeOut(MeterFleet fleet) throws MqttException {
		Predicate<Reading> slow = (reading) -> reading.meter() % 10 == 0;
		Map<Integer, Long> firstTimeouts = new ConcurrentHashMap<>();
		Queue<Long> timeouts = new ConcurrentLinkedQueue<>();
		beginOutage(fleet, () -> fleet.beforeInsert((reading) -> {
			if (slow.test(reading)) {
				try {
					fleet.timeOut(TIMEOUT);
				}
				finally {
					timeouts.add(System.currentTimeMillis());
					firstTimeouts.putIfAbsent(reading.meter(), System.currentTimeMillis());
				}
			}
		}));
		publish(fleet, 10, Duration.ofSeconds(size(60, 370)));
		publishUntil(fleet, () -> firstTimeouts.size() == 10);
		long allFailed = Collections.max(firstTimeouts.values());
		publish(fleet, 10, Duration.ofMinutes(1));
		endFaults(fleet);
		fleet.awaitSettled();
		assertThat(fleet.givenUp()).isSubsetOf(fleet.sent(slow));
		List<Call> healthy = fleet.calls().stream().filter((call) -> !slow.test(call.reading())).toList();
		List<Call> later = healthy.stream().filter((call) -> call.reading().sentMillis() > allFailed).toList();
		fleet.note("healthy meters waited up to %d ms, and %d ms once all ten had failed", longestDelay(healthy),
				longestDelay(later));
		assertThat(mostTimeoutsAhead(healthy, timeouts)).as("timeouts ahead of a healthy message")
			.isLessThanOrEqualTo(TIMEOUTS_IN_A_MINUTE);
		assertThat(mostTimeoutsAhead(later, timeouts)).as("the same once all ten have failed").isLessThanOrEqualTo(3);
	}

	private static long longestDelay(List<Call> calls) {
		return calls.stream().mapToLong((call) -> call.beganMillis() - call.reading().sentMillis()).max().orElseThrow();
	}

	private static long mostTimeoutsAhead(List<Call> calls, Collection<Long> timeouts) {
		return calls.stream()
			.mapToLong((call) -> timeouts.stream()
				.filter((end) -> end > call.reading().sentMillis() && end <= call.beganMillis())
				.count())
			.max()
			.orElseThrow();
	}

	private void everyCallTimesOut(MeterFleet fleet) throws MqttException {
		AtomicInteger calls = new AtomicInteger();
		beginOutage(fleet, () -> fleet.beforeInsert((reading) -> {
			calls.incrementAndGet();
			fleet.timeOut(TIMEOUT);
		}));
		publishUntil(fleet, () -> calls.get() > TIMEOUTS_IN_A_MINUTE || fleet.status().equals("DEGRADED"));
		fleet.note("%d calls until then", calls.get());
		assertThat(calls).as("calls until DEGRADED").hasValueLessThanOrEqualTo(TIMEOUTS_IN_A_MINUTE);
		publish(fleet, 10, Duration.ofSeconds(size(10, 120)));
		assertThat(fleet.status()).isEqualTo("DEGRADED");
		endFaults(fleet);
		fleet.awaitOnlyBadGivenUp();
	}

	private void fullExecutor(MeterFleet fleet) throws MqttException {
		ExecutorRoute route = fleet.bean(ExecutorRoute.class);
		fleet.beforeInsert((reading) -> fleet.work(Duration.ofMillis(50)));
		fleet.publishBacklog(4);
		fleet.awaitSettledInAnyOrder();
		fleet.note("%d rejections", route.rejections());
		assertThat(route.rejections()).isPositive();
		assertThat(fleet.givenUp()).isEmpty();
	}

	private void unavailableUplink(MeterFleet fleet) throws MqttException {
		UplinkRoute uplink = fleet.bean(UplinkRoute.class);
		beginOutage(fleet, () -> uplink.available = false);
		publish(fleet, 5, Duration.ofMinutes(1));
		fleet.awaitStatus("DEGRADED");
		uplink.available = true;
		fleet.awaitSettledInAnyOrder();
		fleet.note("%d answers were 503", uplink.refusals());
		assertThat(fleet.givenUp()).isEmpty();
	}

	/**
	 * Lets each meter succeed once, and then injects the fault. Returns a time before the
	 * first failure.
	 */
	private static Instant beginOutage(MeterFleet fleet, Runnable fault) throws MqttException {
		fleet.publish(fleet.meters(), Duration.ZERO);
		fleet.awaitSettled();
		fault.run();
		return fleet.markStart();
	}

	private static void endFaults(MeterFleet fleet) {
		fleet.beforeInsert((reading) -> {
		});
	}

	private static void publish(MeterFleet fleet, int perSecond, Duration length) throws MqttException {
		fleet.publish(perSecond * (int) length.toSeconds(), Duration.ofSeconds(1).dividedBy(perSecond));
	}

	/** Publishes ten messages a second until the condition holds. */
	private static void publishUntil(MeterFleet fleet, BooleanSupplier condition) throws MqttException {
		for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
			assertThat(seconds).as("seconds of waiting").isLessThan(180);
			publish(fleet, 10, Duration.ofSeconds(1));
		}
	}

	private static Collection<Long> callsOfEach(MeterFleet fleet, Predicate<Reading> filter) {
		return fleet.calls()
			.stream()
			.map(Call::reading)
			.filter(filter)
			.collect(Collectors.groupingBy(Reading::id, Collectors.counting()))
			.values();
	}

	private static int size(int byDefault, int full) {
		return FULL ? full : byDefault;
	}

	private static Setup withInterval(int meters) {
		return FULL ? Setup.of(meters)
				: Setup.of(meters, "gobridge.mqtt.route.outage-test-interval=" + INTERVAL.toSeconds() + "s");
	}

	private void start(String name, Setup setup, Event event) throws MqttException {
		for (Preset preset : List.of(Preset.RESILIENT, Preset.REPLICATED)) {
			this.events.start(name + ", " + preset.name().toLowerCase(Locale.ROOT), setup.withPreset(preset), event);
		}
	}

}
