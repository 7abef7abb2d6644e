package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.chaos.replicated.History.CaughtUp;
import io.gobridge.mqtt.chaos.replicated.History.Delivery;
import io.gobridge.mqtt.chaos.replicated.History.Failover;
import io.gobridge.mqtt.chaos.replicated.History.LeaseChange;
import io.gobridge.mqtt.chaos.replicated.History.LeaseState;
import io.gobridge.mqtt.chaos.replicated.History.Publish;
import io.gobridge.mqtt.chaos.replicated.History.Replay;
import io.gobridge.mqtt.chaos.replicated.History.Replica;
import io.gobridge.mqtt.chaos.replicated.History.Report;
import io.gobridge.mqtt.chaos.replicated.History.Request;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.History.Span;
import io.gobridge.mqtt.runtime.Loss;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the {@link Checker} by introducing faults into a correct history, in which a
 * leader has handled 300 messages, one every 100 ms, beside a standby.
 */
class CheckerTests {

	private static final int BAD = 211;

	private static final Setup SETUP = new Setup("postgresql", 1, 2, 1, "single", true, 1, true, true, 20);

	/** The number of the replay, which is the time of its start. */
	private static final long REPLAY = 25_050;

	private static final CaughtUp CAUGHT_UP = new CaughtUp(40_000, 50_000);

	private static final List<Publish> LATE_PUBLISHES = List.of(new Publish(false, 51_000, Publish.SUCCEEDED),
			new Publish(true, 51_000, Publish.SUCCEEDED));

	private final Map<Integer, Delivery> deliveries = new HashMap<>();

	private final List<Row> rows = new ArrayList<>();

	private final Map<String, Integer> deadLetters = new HashMap<>(Map.of("letter", BAD));

	private final List<String> received = new ArrayList<>();

	private final Set<String> published = new HashSet<>();

	private final List<Report> losses = new ArrayList<>();

	private final List<String> warnings = new ArrayList<>();

	private final List<Span> standbyHindered = new ArrayList<>();

	private final List<Long> guestStarts = new ArrayList<>();

	private final List<Failover> failovers = new ArrayList<>();

	private final List<LeaseChange> leases = new ArrayList<>();

	private final List<Request> requests = new ArrayList<>();

	private final List<Replay> replays = new ArrayList<>();

	private final List<Repair> repairs = new ArrayList<>();

	private final List<Erasure> erasures = new ArrayList<>();

	private final List<String> unhealthy = new ArrayList<>();

	private final List<String> deadPublishes = new ArrayList<>();

	private final List<Publish> standbyPublishes = new ArrayList<>(LATE_PUBLISHES);

	@BeforeEach
	void handleAll() {
		for (int number = 1; number <= 300; number++) {
			this.deliveries.put(number, new Delivery(number, number, number * 100L, number * 100L));
			if (number != BAD) {
				this.rows.add(new Row(number, "out/" + Setup.device(number), "t" + number, "leader", number * 100L,
						SETUP.session(number), number * 100L, 0));
				this.received.add("t" + number);
			}
		}
		lease(0, 1, 0, "leader");
	}

	private void lease(long at, long number, int renewals, String holder) {
		leases(number, renewals, holder)
			.forEach((session, state) -> this.leases.add(new LeaseChange(at, session, state)));
	}

	private static Map<String, LeaseState> leases(long number, int renewals, String holder) {
		LeaseState state = new LeaseState(number, renewals, holder);
		return Map.of("default", state, Guest.NAME, state);
	}

	private Verdict check() {
		Span life = new Span(0, Long.MAX_VALUE);
		return Checker.check(new History(SETUP, this.deliveries.keySet(), this.deliveries, this.rows, this.deadLetters,
				this.received,
				List.of(new Replica("leader", "leader", life, List.of(), this.guestStarts, this.published, 0, List.of(),
						this.warnings, LATE_PUBLISHES),
						new Replica("standby", "standby", life, this.standbyHindered, this.guestStarts, Set.of(), 0,
								this.losses, List.of(), this.standbyPublishes)),
				this.failovers, this.leases, this.requests, this.replays, this.repairs, this.erasures, this.unhealthy,
				this.deadPublishes, CAUGHT_UP));
	}

	private void assertRejected(String violation) {
		assertThat(check().violations()).singleElement().asString().startsWith(violation);
	}

	private void loseRow(int number) {
		this.rows.removeIf((row) -> row.number() == number);
	}

	/**
	 * Adds a database failover that loses the commits from second 10 to 13, including the
	 * row of message 108.
	 */
	private void failOver() {
		lease(11_000, 1, 44, "leader");
		this.failovers.add(new Failover(true, true, 10_000, 13_000, 14_000, Set.of(), leases(1, 52, "leader"),
				leases(1, 40, "leader")));
		lease(14_000, 1, 40, "leader");
		loseRow(108);
	}

	/** Adds a correct replay of the default route, from second 15 on. */
	private void replay() {
		this.replays.add(new Replay("default", 15_000, Long.MAX_VALUE, null, new Span(25_010, 25_090), true));
		for (int number = 150; number <= 250; number++) {
			if (number != BAD && SETUP.session(number).equals("default")) {
				addReplayed(number, "default");
			}
		}
	}

	/** Counts the ordinary rows that the replay selects as deleted. */
	private void repair() {
		replay();
		Replay replay = this.replays.getFirst();
		this.repairs.add(new Repair(replay, new Span(25_005, 25_095),
				this.rows.stream()
					.filter((row) -> replay.selects(row, SETUP) && row.isOrdinary() && row.calledAt() < REPLAY)
					.map(Row::token)
					.collect(Collectors.toCollection(HashSet::new))));
	}

	/** Adds a row that has come from the backlog or a redrive. */
	private void addOrdinary(int number, long calledAt) {
		int position = (int) this.rows.stream().filter((other) -> other.calledAt() <= calledAt).count();
		this.rows.add(position, new Row(number, "out/" + number, "o" + number + "-" + calledAt, "leader", calledAt,
				SETUP.session(number), Math.abs(number) * 100L, 0));
		publishInOrder();
	}

	/** Adds a row of the replay, before the rows that follow the replay. */
	private Row addReplayed(int number, String route) {
		Row row = new Row(number, "out/" + Setup.device(number), "r" + this.rows.size(), "leader", REPLAY + 1, route,
				number * 100L, REPLAY);
		int position = (int) this.rows.stream().filter((other) -> other.calledAt() <= row.calledAt()).count();
		this.rows.add(position, row);
		publishInOrder();
		return row;
	}

	private void publishInOrder() {
		this.received.clear();
		this.rows.forEach((row) -> this.received.add(row.token()));
	}

	private Row replayed(int number) {
		return this.rows.stream().filter((row) -> row.number() == number && !row.isOrdinary()).findAny().orElseThrow();
	}

	@Test
	void aCorrectHistoryPasses() {
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEmpty();
	}

	@Test
	void aMissingMessageIsRejected() {
		loseRow(7);
		assertRejected("Rule 1, missing messages");
	}

	@Test
	void aDoubledRowIsRejected() {
		this.rows.add(new Row(300, "out/0", "again", "leader", 31_000, "default", 30_000, 0));
		this.received.add("again");
		assertRejected("Rule 1, doubled rows");
	}

	@Test
	void rowsOutOfOrderAreRejected() {
		Collections.swap(this.rows, 0, Setup.DEVICES);
		Collections.swap(this.received, 0, Setup.DEVICES);
		assertRejected("Rule 1, rows out of order");
	}

	@Test
	void aPublishThatDidNotArriveIsRejected() {
		this.received.remove("t7");
		assertRejected("Rule 2, committed publishes");
	}

	@Test
	void publishesOutOfOrderAreRejected() {
		Collections.swap(this.received, 0, Setup.DEVICES);
		assertRejected("Rule 2, publishes out of order");
	}

	@Test
	void aFutureThatSucceededForAnUnsentPublishIsRejected() {
		this.published.add("unsent");
		assertRejected("Rule 2, publishes that did not arrive although");
	}

	@Test
	void aGoodMessageAsADeadLetterIsRejected() {
		loseRow(7);
		this.deadLetters.put("good", 7);
		assertRejected("Rule 3");
	}

	@Test
	void aDurablePublishAsADeadLetterIsRejectedEvenIfItArrived() {
		this.deadPublishes.add("t7 PUBLISH_UNCERTAIN");
		assertRejected("Rule 8");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aPublishMayFailOnlyIfItBeganBeforeTheSessionHadCaughtUp(boolean durable) {
		long caughtUp = durable ? CAUGHT_UP.drainedAt() : CAUGHT_UP.healthyAt();
		this.standbyPublishes.add(new Publish(durable, caughtUp - 1, "timed out"));
		assertThat(check().violations()).isEmpty();
		this.standbyPublishes.add(new Publish(durable, caughtUp, "timed out"));
		assertRejected("Rule 9, publishes that failed after the faults: 1");
	}

	@Test
	void aPublishAfterTheFaultsThatNeverEndsIsRejected() {
		this.standbyPublishes.add(new Publish(false, 51_000, Publish.PENDING));
		assertRejected("Rule 9, publishes that failed");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aReplicaThatMadeOneKindOfPublishOnlyDuringTheFaultsIsRejected(boolean durable) {
		this.standbyPublishes.removeIf((publish) -> publish.durable() == durable);
		this.standbyPublishes.add(new Publish(durable, 20_000, Publish.SUCCEEDED));
		assertRejected("Rule 9, replicas without");
	}

	@Test
	void aFailedOrdinaryPublishExplainsOneReportedLossAndAStoredDurablePublishNone() {
		this.standbyPublishes.add(new Publish(false, 10_000, "timed out"));
		this.standbyPublishes.add(new Publish(true, 10_000, "timed out"));
		this.losses.add(new Report(20_000, "default", "PUBLISH_FAILED", 1));
		assertThat(check().violations()).isEmpty();
		this.losses.add(new Report(21_000, "default", "PUBLISH_FAILED", 1));
		assertRejected("Rule 5, untrue losses");
	}

	@Test
	void aLastingHealthProblemIsRejected() {
		this.unhealthy.add("standby is not healthy");
		assertRejected("Rule 4");
	}

	@ParameterizedTest
	@ValueSource(strings = { "PUBLISH_FAILED", "FAILOVER", "LEASE_WENT_BACK", "SESSION_LOST", "BROKER_DROPPED" })
	void aReportedLossThatDidNotHappenIsRejected(String kind) {
		this.losses.add(new Report(20_000, "default", kind, 1));
		assertRejected("Rule 5, untrue losses");
	}

	@Test
	void aFalseWarningOfABrokerDropIsRejected() {
		this.warnings.add(Loss.BROKER_DROPPED.remedy());
		assertRejected("Rule 5, untrue losses");
	}

	@Test
	void aFalseWarningOfAFullFailoverBufferIsRejected() {
		this.warnings.add("inbox.failover-buffer had no room for 3 acknowledged messages");
		assertRejected("Rule 5, untrue losses");
	}

	@Test
	void aLossThatTheSuccessorSawAndDidNotReportIsRejected() {
		failOver();
		lease(17_000, 2, 0, "standby");
		assertRejected("Rule 5, losses without a report");
		this.losses.add(new Report(17_000, "default", "LEASE_WENT_BACK", 1));
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEqualTo(Map.of(Excuse.LEADER_LOST_IN_FAILOVER, 1));
	}

	@Test
	void anUnreportedLossIsExcusedIfTheNewLeaderCouldNotDetectIt() {
		failOver();
		lease(17_000, 2, 0, "standby");
		this.standbyHindered.add(new Span(9_000, 14_000));
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).containsEntry(Excuse.NO_WITNESS, 1);
	}

	@Test
	void aFailoverExcusesNothingIfTheLeaderKeptItsLeaseUntilItHadRecovered() {
		failOver();
		lease(18_000, 2, 12, "leader");
		lease(25_000, 3, 0, "standby");
		assertRejected("Rule 1, missing messages");
	}

	@Test
	void aFailoverExcusesNoMessageOutsideTheLostSeconds() {
		failOver();
		lease(17_000, 2, 0, "standby");
		this.losses.add(new Report(17_000, "default", "LEASE_WENT_BACK", 1));
		loseRow(90);
		loseRow(140);
		assertRejected("Rule 1, missing messages: 2");
	}

	@Test
	void aRestartOfTheGuestBeforeItsRecoveryExcusesOnlyItsOwnMessages() {
		failOver();
		loseRow(110);
		lease(18_000, 2, 12, "leader");
		this.guestStarts.addAll(List.of(9_000L, 19_000L));
		assertRejected("Rule 1, missing messages: 2");
		this.guestStarts.add(12_000L);
		assertRejected("Rule 1, missing messages: 1, such as [108]");
	}

	@Test
	void aNewLeaderThatRestartedTheGuestSessionNeedNotReportItsLoss() {
		failOver();
		loseRow(110);
		lease(17_000, 2, 0, "standby");
		assertRejected("Rule 5, losses without a report: 2");
		this.guestStarts.add(15_000L);
		assertRejected("Rule 5, losses without a report: 1, such as [1 messages of default");
	}

	@Test
	void onlyTheGuestSessionMayMissMessagesBeforeADevicesFirstDelivery() {
		assertThat(Guest.sinceSubscription(SETUP, Set.of(1, 2, 3, 51, 52, 102), Set.of(51, 52)))
			.containsExactlyInAnyOrder(1, 3, 51, 52, 102);
	}

	@Test
	void aConfirmedRedriveWithoutARowIsRejected() {
		this.requests.add(new Request("redrive", "letter", BAD, new Span(25_000, 25_100), true));
		assertRejected("Rule 6, confirmed redrives");
	}

	@Test
	void aPauseThatTheRouteIgnoredIsRejected() {
		this.requests.add(new Request("pause", "default", 0, new Span(5_000, 5_100), true));
		this.requests.add(new Request("resume", "default", 0, new Span(9_000, 9_100), true));
		assertRejected("Rule 6, confirmed pauses or resumes");
	}

	@Test
	void aResumeWhoseCommitTheDatabaseLostIsExcused() {
		List<Row> all = List.copyOf(this.rows);
		failOver();
		lease(18_000, 2, 12, "leader");
		this.rows.clear();
		this.rows.addAll(all);
		this.requests.add(new Request("resume", "default", 0, new Span(12_000, 12_100), true));
		this.requests.add(new Request("paused", "default", 0, new Span(40_000, 40_000), true));
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEqualTo(Map.of(Excuse.REQUEST_COMMIT_LOST, 1));
	}

	@Test
	void aCorrectReplayPasses() {
		replay();
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEmpty();
	}

	@Test
	void aReplayedRowDoesNotReplaceTheOrdinaryOne() {
		replay();
		this.rows.removeIf((row) -> row.number() == 200 && row.isOrdinary());
		assertRejected("Rule 1, missing messages");
	}

	@Test
	void aConfirmedReplayWithoutRowsIsRejectedAndAnUnconfirmedOneIsNot() {
		Span time = new Span(25_010, 25_090);
		this.replays.add(new Replay("default", 15_000, Long.MAX_VALUE, null, time, false));
		assertThat(check().violations()).isEmpty();
		this.replays.add(new Replay("default", 15_000, 24_000, "in/default/0", time, true));
		assertRejected("Rule 10, messages missing from a replay: 2");
	}

	@Test
	void aReplayNeedNotReachBeyondTheRetention() {
		this.replays.add(new Replay("default", 0, 5_000, null, new Span(25_010, 25_090), true));
		assertThat(check().violations()).isEmpty();
	}

	@Test
	void aTakeoverDuringAReplayExcusesNothing() {
		replay();
		lease(28_000, 2, 0, "standby");
		this.rows.remove(replayed(250));
		assertRejected("Rule 10, messages missing from a replay: 1");
	}

	@Test
	void aMessageThatATakeoverHasPutBackNeedsANewRowFromTheBacklog() {
		repair();
		lease(19_000, 1, 76, "leader");
		lease(21_000, 2, 0, "standby");
		this.rows.remove(replayed(200));
		assertThat(check().violations()).hasSize(2)
			.anyMatch((violation) -> violation.startsWith("Rule 10, messages missing from a replay: 1"))
			.anyMatch((violation) -> violation.startsWith("Rule 11, messages without a row after a repair: 1"));
		addOrdinary(200, 25_099);
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEmpty();
	}

	@Test
	void aRedrivenMessageMustComeBackAfterARepair() {
		this.requests.add(new Request("redrive", "letter", BAD, new Span(23_000, 23_100), true));
		this.deadLetters.clear();
		addOrdinary(-BAD, 23_050);
		this.replays.add(new Replay("guest", 21_100, 21_101, null, new Span(25_010, 25_090), true));
		this.repairs.add(new Repair(this.replays.getFirst(), new Span(25_005, 25_095), Set.of("o-211-23050")));
		assertRejected("Rule 11, messages without a row after a repair: 1, such as [211]");
		this.rows.add(new Row(-BAD, "out/redrive", "again", "leader", REPLAY + 1, "guest", 21_100, REPLAY));
		publishInOrder();
		assertThat(check().violations()).isEmpty();
	}

	@Test
	void aRowThatARepairDoubledIsRejectedUnlessAnotherReplayFollowed() {
		repair();
		addOrdinary(200, 25_099);
		assertRejected("Rule 11, doubled rows after a repair: 1");
		this.replays.add(new Replay("default", 20_000, 20_001, null, new Span(25_096, 25_098), false));
		assertThat(check().violations()).isEmpty();
	}

	@Test
	void anErasedMessageNeedsNoRowAndMustNotComeBack() {
		replay();
		this.erasures.add(new Erasure(SETUP.topic(200), 20_001, new Span(24_000, 24_100), true));
		loseRow(100);
		assertRejected("Rule 12, erased messages that came back: 2");
		this.rows.removeAll(List.of(replayed(150), replayed(200)));
		assertThat(check().violations()).isEmpty();
	}

	@Test
	void aRepairMustNotDeleteTheRowOfAMessageThatWasErasedBefore() {
		repair();
		this.erasures.add(new Erasure(SETUP.topic(150), 15_001, new Span(24_000, 24_100), true));
		this.rows.remove(replayed(150));
		assertRejected("Rule 11, messages without a row after a repair: 1");
	}

	@Test
	void aReplayWhoseCommitTheDatabaseLostIsExcused() {
		Row kept = this.rows.get(107);
		failOver();
		this.rows.add(107, kept);
		this.replays.add(new Replay("default", 5_000, Long.MAX_VALUE, null, new Span(12_000, 12_100), true));
		assertThat(check().violations()).isEmpty();
		assertThat(check().excuses()).isEqualTo(Map.of(Excuse.REQUEST_COMMIT_LOST, 1));
	}

	@Test
	void aRowThatOneReplayDoubledIsRejected() {
		replay();
		addReplayed(250, "default");
		assertRejected("Rule 10, doubled rows");
	}

	@ParameterizedTest
	@CsvSource({ "100, default", "211, default", "202, default", "202, guest" })
	void aReplayedMessageThatNobodyAskedForIsRejected(int number, String route) {
		addReplayed(number, route);
		replay();
		assertRejected("Rule 10, replayed rows that no request selected: 1");
	}

	@Test
	void aReplayOutOfOrderIsRejected() {
		replay();
		Collections.swap(this.rows, this.rows.indexOf(replayed(150)), this.rows.indexOf(replayed(200)));
		publishInOrder();
		assertRejected("Rule 10, replayed rows out of order");
	}

	@Test
	void aNewerMessageThatOvertookAReplayIsRejected() {
		replay();
		Row last = replayed(250);
		this.rows.remove(last);
		this.rows.add(last);
		publishInOrder();
		assertRejected("Rule 10, newer rows before a replay's");
	}

	@Test
	void aResumeThatLeftTheRoutePausedIsRejected() {
		this.requests.add(new Request("resume", "default", 0, new Span(9_000, 9_100), true));
		this.requests.add(new Request("paused", "default", 0, new Span(40_000, 40_000), true));
		assertRejected("Rule 6, confirmed pauses or resumes");
	}

}
