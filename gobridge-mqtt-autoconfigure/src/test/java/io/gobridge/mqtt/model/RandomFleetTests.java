package io.gobridge.mqtt.model;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;

import io.gobridge.mqtt.harness.SilentLog;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Tests with random devices that a route tells bad messages from outages. The handler
 * throws the same exception for both, so the route has only the pattern of failures to go
 * by. {@code -Dmodel.runs} and {@code -Dmodel.seed} choose the runs.
 */
@Tag("slow")
@ExtendWith(SilentLog.class)
class RandomFleetTests {

	private static final int RUNS = 20;

	private static final int OUTAGE_RUNS = 10;

	private static final int KEYS_OF_AN_OUTAGE = 5;

	@Test
	void noGoodMessageWaitsLongerThanTheInterval() {
		search(Scenario::withRuns, RUNS, EnumSet.of(FleetEvent.WAITED_FOR_TEST));
	}

	@Test
	void anOutageCostsEightDeadLettersForEachInterval() {
		search(Scenario::withOutage, OUTAGE_RUNS,
				EnumSet.range(FleetEvent.OUTAGE_OF_UNBLAMED_CAUSE, FleetEvent.LUCKY_CALL));
	}

	@ParameterizedTest(name = "{1}")
	@CsvSource(textBlock = """
			1110, futures that passed their bad messages do not make a run look long
			6402, dead letters that are being written are no messages behind a tested one
			9019, a message that passes the tested one does not end the test
			9331, a message that passes the tested one does not count as the tested one
			""")
	void faultThatWasFoundStaysFixed(long seed, String rule) {
		assertThat(Scenario.withRuns(seed).firstViolation()).as(rule).isNull();
	}

	@Test
	void anOutageTestMaySpendItsRemainingDeadLettersOnAQueueThatHasGrown() {
		assertThat(Scenario.withOutage(8680).firstViolation()).isNull();
	}

	@Test
	void aSeedAlwaysProducesAnIdenticalTrace() {
		for (long seed = 1; seed <= 3; seed++) {
			Scenario scenario = Scenario.withRuns(seed);
			assertThat(scenario.trace(scenario.script)).isEqualTo(scenario.trace(scenario.script));
		}
	}

	private static void search(LongFunction<Scenario> scenarios, int defaultRuns, Set<FleetEvent> expected) {
		int runs = Integer.getInteger("model.runs", defaultRuns);
		long first = Long.getLong("model.seed", 1);
		Map<FleetEvent, Long> counters = new EnumMap<>(FleetEvent.class);
		Map<Long, String> failures = new TreeMap<>();
		for (long seed = first; seed < first + runs; seed++) {
			Scenario scenario = scenarios.apply(seed);
			Violations violations = scenario.play(scenario.script, counters, false);
			if (!violations.isEmpty()) {
				failures.put(seed, violations.first() + ", in " + scenario.setup);
			}
		}
		System.out.println("Random fleet: " + runs + " runs from seed " + first + ": " + counters);
		failures.forEach((seed, violation) -> System.out.println("Run " + seed + ": " + violation));
		failures.forEach((seed, violation) -> report(scenarios.apply(seed), violation));
		if (runs >= defaultRuns) {
			assertThat(expected)
				.allSatisfy((event) -> assertThat(counters.getOrDefault(event, 0L)).as("%s", event).isGreaterThan(1));
		}
	}

	private static void report(Scenario scenario, String violation) {
		List<FleetStep> shrunk = Shrinking.shrink(scenario.script,
				(shorter) -> !scenario.play(shorter, new EnumMap<>(FleetEvent.class), false).isEmpty());
		scenario.trace(shrunk).forEach(System.out::println);
		fail("Run %d (-Dmodel.seed=%d -Dmodel.runs=1): %s", scenario.seed, scenario.seed, violation);
	}

	private record Scenario(long seed, FleetSetup setup, List<FleetStep> script) {

		static Scenario withRuns(long seed) {
			Random random = new Random(seed * 0x9E3779B97F4A7C15L);
			return new Scenario(seed, FleetSetup.of(random, 1), FleetStep.withRuns(random));
		}

		static Scenario withOutage(long seed) {
			Random random = new Random(~seed * 0x9E3779B97F4A7C15L);
			return new Scenario(seed, FleetSetup.of(random, KEYS_OF_AN_OUTAGE), FleetStep.withOutage(random));
		}

		Violations play(List<FleetStep> steps, Map<FleetEvent, Long> counters, boolean tracing) {
			return FleetRun.play(this.seed, this.setup, steps, counters, tracing);
		}

		@Nullable String firstViolation() {
			Violations violations = play(this.script, new EnumMap<>(FleetEvent.class), false);
			return violations.isEmpty() ? null : violations.first();
		}

		List<String> trace(List<FleetStep> steps) {
			return play(steps, new EnumMap<>(FleetEvent.class), true).trace;
		}

	}

}
