package io.gobridge.mqtt.model;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.harness.SilentLog;
import io.gobridge.mqtt.store.DatabaseKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

/**
 * Random faults and deployments under a router with an inbox: kills, full and failing
 * disks, failing handlers and dead-letter stores, and routes that are renamed, split,
 * merged, changed and removed. The runs with the {@code resilient} preset add QoS 0,
 * batches, retries, and failures of single topics and of all topics. {@code -Dmodel.runs}
 * and {@code -Dmodel.seed} choose the runs.
 * <p>
 * With the preset, healthy keys must be served while others fail. Further runs use
 * databases whose statements fail or take effect late. Where the database loses commits,
 * work may be repeated but not lost.
 */
@Tag("slow")
@ExtendWith(SilentLog.class)
class RandomInboxTests {

	private static final int RUNS = 300;

	private static final int PRESET_RUNS = 150;

	private static final int SKIP_RUNS = 20;

	private static final int REPLAY_RUNS = 150;

	private static final int REPAIR_RUNS = 100;

	private static final int STEPS = 50;

	@Test
	void noMessageIsLostMisroutedOrRepeated() {
		search(false, identity(), RUNS,
				EnumSet.range(InboxEvent.KILL_BETWEEN_STEPS, InboxEvent.LOST_WITH_DAMAGE_REPORT));
	}

	@Test
	void withThePresetAFailureHoldsBackOnlyItsKey() {
		search(true, identity(), PRESET_RUNS,
				EnumSet.range(InboxEvent.QOS_0_STORED, InboxEvent.RECEIVED_WHILE_STOPPING));
	}

	@Test
	void aSkippedMessageIsADeadLetterAndNoOtherIsLost() {
		search(false, InboxStep::withSkips, SKIP_RUNS, EnumSet.of(InboxEvent.SKIPPED));
		search(true, InboxStep::withSkips, SKIP_RUNS, EnumSet.of(InboxEvent.SKIPPED, InboxEvent.SKIPPED_IN_CALL));
	}

	@Test
	void aDiscardOrMoveLosesAndRepeatsNoOtherMessage() {
		search(false, InboxStep::withOrders, SKIP_RUNS, EnumSet.of(InboxEvent.DISCARD_STORED));
	}

	@Test
	void aDiscardOrMoveWithThePresetLosesAndRepeatsNoOtherMessage() {
		search(true, InboxStep::withOrders, SKIP_RUNS, EnumSet.of(InboxEvent.DISCARD_STORED));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void replaysDeliverWhatIsKeptAndDisturbNoOtherMessage(boolean preset) {
		search(preset, InboxStep::withReplays, REPLAY_RUNS,
				EnumSet.range(InboxEvent.REPLAYED, InboxEvent.KEPT_CHECKED));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void replaysLeaveOutWhatOperatorsHaveRemoved(boolean preset) {
		search(preset, (script) -> InboxStep.withReplays(InboxStep.withOrders(script)), SKIP_RUNS,
				Set.of(InboxEvent.REPLAYED));
	}

	@Test
	void replaysOutlastTakeoversAndFailovers() {
		search(DatabaseKind.H2, true, (script) -> InboxStep.withReplays(InboxStep.withFailovers(script)), SKIP_RUNS,
				Set.of(InboxEvent.REPLAYED));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void repairsLeaveOneRowOrADeadLetterForEachMessage(boolean preset) {
		search(preset, InboxStep::withRepairs, REPAIR_RUNS, EnumSet.range(InboxEvent.REPAIRED, InboxEvent.EVICTED));
	}

	@Test
	void repairsOutlastTakeoversAndFailovers() {
		search(DatabaseKind.H2, true, (script) -> InboxStep.withRepairs(InboxStep.withFailovers(script)), SKIP_RUNS,
				Set.of(InboxEvent.ROWS_DELETED, InboxEvent.REDRIVEN, InboxEvent.FAILOVER));
	}

	@ParameterizedTest
	@CsvSource({ "H2, 15", "POSTGRESQL, 15", "MARIADB, 15" })
	void failingCommitsAndStaleLeadersLoseNoMessage(DatabaseKind kind, int runs) {
		Set<InboxEvent> faults = EnumSet.range(InboxEvent.FAILED_COMMIT, InboxEvent.LATE_COMMIT);
		search(kind, true, InboxStep::onDatabase, runs, faults);
		search(kind, false, (script) -> InboxStep.onDatabase(InboxStep.withOrders(script)), runs, Set.of());
	}

	@Test
	void lostCommitsOfH2LoseNoMessage() {
		search(DatabaseKind.H2, true, InboxStep::withFailovers, 40,
				EnumSet.range(InboxEvent.FAILOVER, InboxEvent.HANDLER_COMMIT_LOST));
	}

	@ParameterizedTest(name = "{1}")
	@CsvSource(textBlock = """
			498, a route that is removed during a recovery gets the messages that came before
			5876, the backlog of a removed route goes to no route that ran beside it
			6729, the backlog of a removed route goes to no peer after a second failover
			""")
	void faultThatWasFoundInARecoveryStaysFixed(long seed, String rule) {
		Violations violations = InboxRun.play(DatabaseKind.H2, seed, true, script(seed, true, InboxStep::withFailovers),
				new EnumMap<>(InboxEvent.class), false);
		if (!violations.isEmpty()) {
			report(DatabaseKind.H2, seed, true, InboxStep::withFailovers, rule + ": " + violations.first());
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void lostCommitsOfADatabaseServerLoseNoMessage(DatabaseKind kind) {
		search(kind, true, InboxStep::withFailovers, 4, Set.of(InboxEvent.FAILOVER));
	}

	private static void search(boolean preset, UnaryOperator<List<InboxStep>> operator, int defaultRuns,
			Set<InboxEvent> expected) {
		search(null, preset, operator, defaultRuns, expected);
	}

	private static void search(@Nullable DatabaseKind kind, boolean preset, UnaryOperator<List<InboxStep>> operator,
			int defaultRuns, Set<InboxEvent> expected) {
		int runs = Integer.getInteger("model.runs", defaultRuns);
		long first = Long.getLong("model.seed", 1);
		Map<InboxEvent, Long> counters = new EnumMap<>(InboxEvent.class);
		Map<Long, String> failures = new TreeMap<>();
		for (long seed = first; seed < first + runs; seed++) {
			Violations violations = InboxRun.play(kind, seed, preset, script(seed, preset, operator), counters, false);
			if (!violations.isEmpty()) {
				failures.put(seed, violations.first());
			}
		}
		System.out.println("Random inbox" + ((kind != null) ? " on " + kind : "") + ": " + runs + " runs from seed "
				+ first + ": " + counters);
		failures.forEach((seed, violation) -> System.out.println("Run " + seed + ": " + violation));
		failures.forEach((seed, violation) -> report(kind, seed, preset, operator, violation));
		if (runs >= defaultRuns) {
			assertThat(expected).filteredOn((event) -> event != InboxEvent.VOLUME_ENLARGED)
				.allSatisfy((event) -> assertThat(counters.getOrDefault(event, 0L)).as("%s", event)
					.isGreaterThanOrEqualTo(5));
		}
	}

	@ParameterizedTest(name = "{1}")
	@CsvSource(textBlock = """
			124, a checkpoint after a failure of the volume needs no room
			204, damage that a start finds is reported although a kill prevents its repair
			665, a frame whose sync has failed is not found after a stop
			1553, a frame whose sync has failed is not found after a kill
			1233, a first start on a full volume reports no damage after a kill
			1441, a stop flushes the journal
			8336, records that become readable before a repair share no number with newer ones
			8545, records that become readable before a repair share no number with newer ones
			1556, a pause flushes the journal
			""")
	void faultThatWasFoundStaysFixed(long seed, String rule) {
		Violations violations = InboxRun.play(seed, false, script(seed, false, identity()),
				new EnumMap<>(InboxEvent.class), false);
		if (!violations.isEmpty()) {
			report(null, seed, false, identity(), rule + ": " + violations.first());
		}
	}

	@ParameterizedTest(name = "{1}")
	@CsvSource(textBlock = """
			81, a route that is split off and then merged gets a message once for both handlers
			6210, a route that is removed during a takeover does not pass the older records
			9523, a route that is removed during a takeover does not pass the older records
			7230, a route that is registered again does not get a message whose dead letter waits
			8226, a route that is registered again does not get a message whose dead letter waits
			""")
	void faultThatWasFoundWithThePresetStaysFixed(long seed, String rule) {
		Violations violations = InboxRun.play(seed, true, script(seed, true, identity()),
				new EnumMap<>(InboxEvent.class), false);
		if (!violations.isEmpty()) {
			report(null, seed, true, identity(), rule + ": " + violations.first());
		}
	}

	/**
	 * With this seed, the disk is too full for the stop's checkpoint of handled messages,
	 * and the journal that also records them is unreadable. So messages are repeated.
	 */
	@Test
	void aStopWithoutRoomForItsCheckpointDependsOnTheJournal() {
		long seed = 5471;
		Map<InboxEvent, Long> counters = new EnumMap<>(InboxEvent.class);
		Violations violations = InboxRun.play(seed, false, script(seed, false, InboxStep::withOrders), counters, false);
		if (!violations.isEmpty()) {
			report(null, seed, false, InboxStep::withOrders, violations.first());
		}
		assertThat(counters).containsKey(InboxEvent.REPEATED_AFTER_CRASH);
	}

	private static List<InboxStep> script(long seed, boolean preset, UnaryOperator<List<InboxStep>> operator) {
		List<InboxStep> script = InboxStep.script(new Random(~seed * 0x9E3779B97F4A7C15L), STEPS, preset);
		return operator.apply(script);
	}

	private static void report(@Nullable DatabaseKind kind, long seed, boolean preset,
			UnaryOperator<List<InboxStep>> operator, String violation) {
		Map<InboxEvent, Long> ignored = new EnumMap<>(InboxEvent.class);
		List<InboxStep> shrunk = Shrinking.shrink(script(seed, preset, operator),
				(shorter) -> !InboxRun.play(kind, seed, preset, shorter, ignored, false).isEmpty());
		InboxRun.play(kind, seed, preset, shrunk, ignored, true).trace.forEach(System.out::println);
		fail("Run %d (-Dmodel.seed=%d -Dmodel.runs=1): %s", seed, seed, violation);
	}

}
