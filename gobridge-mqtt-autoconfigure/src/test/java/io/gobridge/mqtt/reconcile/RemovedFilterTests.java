package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

import io.gobridge.mqtt.ledger.FilterOrigin;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.plan.DemandOrigin;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.Reconciler.Outcome;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.reconcile.ReconcileFixture.GRACE;
import static io.gobridge.mqtt.reconcile.ReconcileFixture.plan;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * When a filter that nobody wants any more is removed, what becomes of its messages
 * meanwhile, and what a failing ledger does to it.
 */
class RemovedFilterTests {

	private static final int[] NONE = {};

	private ScriptedLedger ledger = new ScriptedLedger();

	private ReconcileFixture fixture = new ReconcileFixture(this.ledger, UnknownHistory.FAIL);

	private void use(ScriptedLedger ledger) {
		this.ledger = ledger;
		this.fixture = new ReconcileFixture(ledger, UnknownHistory.FAIL);
	}

	private void start(boolean sessionPresent, String... filters) {
		start(sessionPresent, plan(filters));
	}

	private void start(boolean sessionPresent, SubscriptionPlan plan) {
		RecordedHistory history = Objects.requireNonNull(this.fixture.history);
		history.load();
		this.fixture.loop.runReady();
		this.fixture.epoch = this.fixture.connection.epoch(1, sessionPresent);
		assertThat(history.objection(this.fixture.epoch.connAck())).isNull();
		this.fixture.start(plan);
	}

	private void pass(Duration duration) {
		this.fixture.loop.advance(duration);
		this.fixture.answerAll();
	}

	private void remove(String... left) {
		this.fixture.change(plan(left));
		this.fixture.answerAll();
	}

	private static SubscriptionPlan registered(String filter) {
		return SubscriptionPlan.of(List.of(new Demand("late", TopicFilter.of(filter), 1, false, false,
				RetainHandling.DEFAULT, DemandOrigin.REGISTERED)));
	}

	@Test
	void whileItIsForgottenAndAfterwardsItCoversNothing() {
		start(false, "a", "b");
		this.fixture.answerAll();
		remove("a");
		this.ledger.held = true;
		pass(GRACE);
		assertThat(this.ledger.calls).last().isEqualTo("forget [b]");
		assertThat(this.fixture.coverage().covers("b")).as("the ledger still has it").isFalse();
		assertThat(this.fixture.coverage().isRemoved("b")).isTrue();
		this.ledger.letGo();
		this.fixture.loop.runReady();
		assertThat(this.fixture.coverage().covers("b")).isFalse();
		assertThat(this.fixture.coverage().isRemoved("b")).isFalse();
	}

	@Test
	void aWindowThatEndsWhileTheSessionStopsProvesNothing() {
		start(false, "a", "b");
		this.fixture.answerAll();
		remove("a");
		this.fixture.displaced.taken = false;
		pass(GRACE.multipliedBy(3));
		assertThat(this.ledger.filters()).containsExactly("a", "b");
	}

	@Test
	void whatIsDrainedWhenTheSessionStopsIsNotUnsubscribed() {
		use(ScriptedLedger.of("old/#"));
		start(true, "a");
		this.fixture.answerAll();
		this.fixture.takeSent();
		this.fixture.displaced.taken = false;
		pass(GRACE.multipliedBy(3));
		assertThat(this.fixture.takeSent()).isEmpty();
		assertThat(this.ledger.filters()).contains("old/#");
	}

	@Test
	void aForgettingThatFailsIsTriedAgainAndNothingElseFollowsFromIt() {
		start(false, "a", "b");
		this.fixture.answerAll();
		remove("a");
		this.ledger.away = true;
		pass(GRACE);
		this.fixture.takeSent();
		pass(Duration.ofSeconds(30));
		assertThat(this.fixture.takeSent()).as("it is ours, and removed").isEmpty();
		assertThat(this.fixture.reconnects).isZero();
		assertThat(this.fixture.coverage().covers("b")).isFalse();
		assertThat(this.fixture.reconcile()).isCompletedWithValue(Outcome.CONVERGED);
		assertThat(this.fixture.removing()).isEmpty();
		RecordedHistory history = Objects.requireNonNull(this.fixture.history);
		assertThat(history.failureCount()).as("tried again and again").isBetween(3L, 10L);
		this.ledger.away = false;
		pass(Duration.ofSeconds(5));
		assertThat(this.ledger.filters()).containsExactly("a");
		long failures = history.failureCount();
		pass(Duration.ofMinutes(1));
		assertThat(history.failureCount()).isEqualTo(failures);
	}

	@Test
	void aRefusedFilterThatIsGivenUpIsForgottenWithoutAPacket() {
		start(false, "a", "b");
		this.fixture.answer(1);
		this.fixture.answer(0x87);
		this.fixture.takeSent();
		remove("a");
		pass(GRACE.multipliedBy(3));
		assertThat(this.fixture.takeSent()).isEmpty();
		assertThat(this.fixture.reconnects).isZero();
		assertThat(this.ledger.filters()).containsExactly("a");
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
	}

	@Test
	void theLedgerKeepsWhereAFilterCameFrom() {
		start(false, registered("late/#"));
		this.fixture.answerAll();
		assertThat(this.ledger.origin("late/#")).isEqualTo(FilterOrigin.REGISTERED);
		this.fixture.change(plan("late/#"));
		assertThat(this.ledger.origin("late/#")).isEqualTo(FilterOrigin.DECLARED);
	}

	@Test
	void whatWasRegisteredIsKeptUntilTheApplicationIsReadyAndAWindowHasPassed() {
		keptUntilReady(FilterOrigin.REGISTERED);
	}

	@Test
	void whatNobodyKnowsTheOriginOfIsKeptAsLong() {
		keptUntilReady(null);
	}

	private void keptUntilReady(@Nullable FilterOrigin origin) {
		use(ScriptedLedger.of(origin, "late/#"));
		start(true, "a");
		this.fixture.answerAll();
		pass(GRACE.multipliedBy(3));
		assertThat(this.fixture.connection.sent).hasSize(1);
		assertThat(this.fixture.coverage().covers("late/1")).isTrue();
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
		assertThat(this.fixture.reconciler.snapshot().state()).isEqualTo(ReconcileState.REMOVING);
		assertThat(this.fixture.reconciler.snapshot().removing().get(0).keptUntil()).isNull();
		this.fixture.reconciler.applicationReady();
		this.fixture.loop.runReady();
		assertThat(this.fixture.reconciler.snapshot().removing().get(0).keptUntil())
			.isEqualTo(this.fixture.clock.now().plus(GRACE));
		pass(GRACE.minusMillis(1));
		assertThat(this.fixture.coverage().covers("late/1")).isTrue();
		pass(Duration.ofMillis(1));
		assertThat(this.fixture.coverage().displacedBy("late/1", NONE)).isEqualTo("late/#");
		pass(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.connection.sent).last().isEqualTo("UNSUBSCRIBE late/#");
	}

	@Test
	void aNewConnectionGivesAWindowOfItsOwn() {
		use(ScriptedLedger.of(FilterOrigin.REGISTERED, "late/#"));
		start(true);
		this.fixture.reconciler.applicationReady();
		pass(GRACE.minusSeconds(1));
		this.fixture.reconnect(true);
		pass(GRACE.minusMillis(1));
		assertThat(this.fixture.connection.sent).isEmpty();
		pass(ManagedFilter.LOOK_AGAIN.plusMillis(1));
		assertThat(this.fixture.connection.sent).containsExactly("UNSUBSCRIBE late/#");
	}

	@Test
	void aRouteThatIsRegisteredLateFindsItsFilterUntouched() {
		use(ScriptedLedger.of(FilterOrigin.REGISTERED, "late/#"));
		start(true, "a");
		this.fixture.reconciler.applicationReady();
		this.fixture.answerAll();
		pass(Duration.ofSeconds(5));
		this.fixture.change(SubscriptionPlan.of(List
			.of(new Demand("a", TopicFilter.of("a"), 1, false, false, RetainHandling.DEFAULT), new Demand("late",
					TopicFilter.of("late/#"), 1, false, false, RetainHandling.DEFAULT, DemandOrigin.REGISTERED))));
		this.fixture.answerAll();
		pass(GRACE.multipliedBy(3));
		assertThat(this.fixture.takeSent()).noneMatch((sent) -> sent.startsWith("UNSUBSCRIBE"));
		assertThat(this.ledger.filters()).containsExactly("a", "late/#");
	}

	@Test
	void aPlainFilterIsDrainedUntilNothingComesAndOnlyThenUnsubscribed() {
		use(ScriptedLedger.of("old/#"));
		start(true, "a");
		assertThat(this.fixture.coverage().displacedBy("old/1", NONE)).as("at once").isEqualTo("old/#");
		this.fixture.answerAll();
		this.fixture.takeSent();
		for (int i = 1; i <= 5; i++) {
			this.fixture.displaced.settled = i;
			pass(ManagedFilter.LOOK_AGAIN);
			assertThat(this.fixture.takeSent()).isEmpty();
		}
		this.fixture.displaced.topics.add("old/1");
		pass(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.takeSent()).as("in hand").isEmpty();
		this.fixture.displaced.topics.clear();
		pass(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.takeSent()).containsExactly("UNSUBSCRIBE old/#");
		assertThat(this.fixture.coverage().displacedBy("old/1", NONE)).isEqualTo("old/#");
	}

	@Test
	void aFilterThatNeverIsQuietIsUnsubscribedAfterAWindow() {
		use(ScriptedLedger.of("old/#"));
		start(true);
		for (int i = 1; i < GRACE.toSeconds(); i++) {
			this.fixture.displaced.settled = i;
			pass(ManagedFilter.LOOK_AGAIN);
		}
		assertThat(this.fixture.connection.sent).isEmpty();
		this.fixture.displaced.settled = 1000;
		pass(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.connection.sent).containsExactly("UNSUBSCRIBE old/#");
	}

	@Test
	void aSharedFilterIsUnsubscribedFirstAsItsMessagesAreOfTheGroup() {
		use(ScriptedLedger.of("$share/g/old/#"));
		start(true);
		assertThat(this.fixture.connection.sent).containsExactly("UNSUBSCRIBE $share/g/old/#");
		assertThat(this.fixture.coverage().covers("old/1")).as("not ours to take").isTrue();
		this.fixture.answer(0);
		assertThat(this.fixture.coverage().displacedBy("old/1", NONE)).as("what is in hand").isNotNull();
	}

	@Test
	void theNewConnectionWaitsForWhatIsInHand() {
		use(ScriptedLedger.of("old/#"));
		start(true);
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		this.fixture.displaced.topics.add("old/1");
		this.fixture.answer(0);
		this.fixture.loop.advance(Duration.ofSeconds(5));
		assertThat(this.fixture.reconnects).isZero();
		this.fixture.displaced.topics.clear();
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.reconnects).isOne();
	}

	@Test
	void theNewConnectionWaitsForWhatWasHeldForASharedFilter() {
		use(ScriptedLedger.of("$share/g/old/#"));
		start(true);
		this.fixture.displaced.topics.add("old/1");
		this.fixture.answer(0);
		assertThat(this.fixture.reconnects).isZero();
		this.fixture.displaced.topics.clear();
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.reconnects).isOne();
	}

	@Test
	void theNewConnectionDoesNotWaitForEver() {
		use(ScriptedLedger.of("old/#"));
		start(true);
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		this.fixture.displaced.topics.add("old/1");
		this.fixture.answer(0);
		this.fixture.loop.advance(GRACE);
		assertThat(this.fixture.reconnects).isOne();
	}

	@Test
	void packetsFitTheMaximumPacketSizeOfTheBroker() {
		this.fixture.connection.withoutIdentifiers().withMaximumPacketSize(256);
		String[] filters = IntStream.range(10, 90).mapToObj((i) -> "f".repeat(60) + i).toArray(String[]::new);
		start(false, filters);
		this.fixture.answerAll();
		assertThat(this.fixture.takeSent()).hasSize(27).allMatch((sent) -> sent.split(" ").length - 1 <= 3);
		remove();
		assertThat(this.fixture.takeSent()).hasSize(27).allMatch((sent) -> sent.startsWith("UNSUBSCRIBE"));
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
	}

	@Test
	void whatFitsNoPacketIsRefusedAndTheOthersWork() {
		this.fixture.connection.withMaximumPacketSize(256);
		String tooLong = "x".repeat(260);
		start(false, "a", tooLong);
		this.fixture.answerAll();
		assertThat(this.fixture.takeSent()).hasSize(1);
		assertThat(this.fixture.states()).containsExactly(SubscriptionState.ACTIVE, SubscriptionState.REFUSED);
		assertThat(this.fixture.refused).singleElement().satisfies((status) -> {
			assertThat(status.reasonCode()).isEqualTo(0x95);
			assertThat(status.reason()).contains("Maximum Packet Size of the broker is 256");
		});
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.DEGRADED);
		remove("a");
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
	}

	@Test
	void whatFitsNoUnsubscribeStaysAndIsTold() {
		String tooLong = "x".repeat(260);
		use(ScriptedLedger.of("old", tooLong));
		this.fixture.connection.withMaximumPacketSize(256);
		start(true);
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		assertThat(this.fixture.takeSent()).containsExactly("UNSUBSCRIBE old");
		this.fixture.answerAll();
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.DEGRADED);
		assertThat(this.fixture.reconciler.snapshot().problems()).anyMatch((problem) -> problem.contains("0x95"));
		assertThat(this.fixture.reconnects).as("the other one goes on").isOne();
		this.fixture.reconnect(true);
		pass(GRACE.multipliedBy(2));
		assertThat(this.ledger.filters()).containsExactly(tooLong);
	}

	@Test
	void whatHasToBeDecidedNamesTheKeysOfTheSession() {
		ReconcileSettings settings = new ReconcileSettings(KeyPrefix.ofConfigured("site"), true, Duration.ofSeconds(30),
				8, GRACE, Duration.ofSeconds(10), Duration.ofHours(1), false, BrokerType.AUTO);
		RecordedHistory history = new RecordedHistory(settings, new ScriptedLedger(), ReconcileFixture.IDENTITY, null,
				List.of(), UnknownHistory.FAIL, this.fixture.loop);
		history.load();
		this.fixture.loop.runReady();
		assertThat(
				Objects.requireNonNull(history.objection(this.fixture.connection.epoch(1, true).connAck())).waysOut())
			.allMatch((way) -> way.contains("gobridge.mqtt.sessions.site."));
	}

}
