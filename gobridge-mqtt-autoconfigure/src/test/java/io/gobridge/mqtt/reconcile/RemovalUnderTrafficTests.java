package io.gobridge.mqtt.reconcile;

import io.gobridge.mqtt.router.settlement.InboundActivity.Load;
import io.gobridge.mqtt.session.Reconciler.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class RemovalUnderTrafficTests {

	private final ScriptedLedger ledger = ScriptedLedger.of("old/#");

	private ReconcileFixture fixture = new ReconcileFixture(this.ledger, UnknownHistory.FAIL);

	private boolean arriving;

	@ParameterizedTest
	@CsvSource({ "FLOWING,false,2", "FLOWING,true,2", "BUSY,false,11", "BUSY,true,2", "BLOCKED,true,11" })
	void endlessTrafficDelaysTheUnsubscribeByABoundedTime(Load load, boolean arriving, int window) {
		this.arriving = arriving;
		start(load);
		run(window - 2);
		assertThat(this.fixture.takeSent()).isEmpty();
		run(2);
		assertThat(this.fixture.takeSent()).contains("UNSUBSCRIBE old/#");
	}

	@Test
	void aStalledDeadLetterStoreKeepsTheSubscription() {
		this.fixture.displaced.topics.add("old/1");
		start(Load.BUSY);
		run(20);
		assertThat(this.fixture.takeSent()).isEmpty();
		this.fixture.displaced.topics.clear();
		run(1);
		assertThat(this.fixture.takeSent()).contains("UNSUBSCRIBE old/#");
	}

	@Test
	void aBlockedSessionKeepsTheSubscription() {
		start(Load.BLOCKED);
		run(20);
		assertThat(this.fixture.takeSent()).isEmpty();
		this.fixture.displaced.load = Load.IDLE;
		run(2);
		assertThat(this.ledger.filters()).isEmpty();
	}

	@Test
	void theSessionConvergesButTheLedgerKeepsTheFilterUntilTrafficPauses() {
		this.fixture.displaced.burst = true;
		start(Load.FLOWING);
		run(20);
		assertThat(this.fixture.reconnects).isEqualTo(4);
		assertThat(this.fixture.takeSent()).hasSize(2);
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
		assertThat(this.fixture.reconciler.snapshot().problems()).isEmpty();
		assertThat(this.ledger.filters()).containsExactly("old/#");
		this.fixture.displaced.load = Load.IDLE;
		this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		this.fixture.displaced.packets++;
		this.fixture.answer(0x11);
		assertThat(this.ledger.filters()).as("a message overtook the answer").containsExactly("old/#");
		run(1);
		assertThat(this.ledger.filters()).isEmpty();
	}

	@Test
	void withoutADeadLetterStoreAMessageBehindTheBacklogRequiresAMigration() {
		this.fixture.displaced.kept = false;
		start(Load.BUSY);
		run(5);
		this.fixture.displaced.topics.add("old/1");
		run(1);
		assertThat(this.fixture.migrations).hasSize(1);
	}

	/**
	 * Covers two signs that Artemis may still have queued messages: enough packets
	 * between two probes to fill the Receive Maximum, or a packet during every probe.
	 */
	@ParameterizedTest
	@CsvSource({ "20,0", "0,1" })
	void artemisKeepsTheSubscriptionUntilItHasCaughtUp(int between, int during, CapturedOutput output) {
		this.fixture.connection.ofArtemis();
		start(Load.FLOWING);
		runRoundTrips(40, between, during);
		assertThat(this.fixture.takeSent()).containsOnly("UNSUBSCRIBE " + Packet.UNUSED_FILTER);
		assertThat(this.fixture.reconnects).as("after 1, 1, 1, 1, 2, 4, 8 and 16 windows").isEqualTo(8);
		assertThat(this.fixture.removing()).containsExactly("old/#");
		assertThat(output).contains("'old/#' stays subscribed", "session.receive-maximum",
				"sessions.test.session.broker-type=other");
		runRoundTrips(32, 2, 0);
		assertThat(this.fixture.takeSent()).contains("UNSUBSCRIBE old/#");
		assertThat(this.fixture.removing()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "AUTO,true,true", "AUTO,false,false", "ARTEMIS,false,true", "OTHER,true,false" })
	void theBrokerTypeOverridesTheConnAck(BrokerType type, boolean connAckOfArtemis, boolean staysSubscribed) {
		ReconcileSettings usual = ReconcileFixture.SETTINGS;
		this.fixture = new ReconcileFixture(new ReconcileSettings(usual.keys(), true, usual.timeout(),
				usual.maxFiltersPerPacket(), usual.unmatchedGrace(), usual.orphanUnsubscribeTimeout(),
				usual.qosRecheckInterval(), false, type), this.ledger, UnknownHistory.FAIL);
		if (connAckOfArtemis) {
			this.fixture.connection.ofArtemis();
		}
		start(Load.FLOWING);
		runRoundTrips(4, 20, 0);
		assertThat(this.fixture.takeSent().contains("UNSUBSCRIBE old/#")).isEqualTo(!staysSubscribed);
	}

	@Test
	void artemisKeepsTheSubscriptionUntilTheBacklogIsAcknowledged() {
		this.fixture.connection.ofArtemis();
		this.fixture.displaced.inFlight = 5;
		start(Load.BUSY);
		runRoundTrips(25, 0, 0);
		assertThat(this.fixture.takeSent()).containsOnly("UNSUBSCRIBE " + Packet.UNUSED_FILTER);
		this.fixture.displaced.inFlight = 0;
		runRoundTrips(1, 0, 0);
		assertThat(this.fixture.takeSent()).contains("UNSUBSCRIBE old/#");
	}

	@Test
	void aLiveFilterProvesItsOwnQueueEmptyWhenEveryConnectionBeginsFull() {
		this.fixture = new ReconcileFixture(ScriptedLedger.of("mute/#", "old/#"), UnknownHistory.FAIL);
		this.fixture.connection.ofArtemis();
		this.arriving = true;
		start(Load.FLOWING);
		runRoundTrips(10, 2, 0);
		assertThat(this.fixture.takeSent()).containsOnly("UNSUBSCRIBE " + Packet.UNUSED_FILTER, "UNSUBSCRIBE old/#");
	}

	@Test
	void aPauseEndsTheBackOffOnArtemis() {
		this.fixture.connection.ofArtemis();
		start(Load.FLOWING);
		runRoundTrips(20, 20, 0);
		this.fixture.displaced.load = Load.IDLE;
		runRoundTrips(2, 0, 0);
		assertThat(this.ledger.filters()).isEmpty();
	}

	@Test
	void aFilterThatOutlivesItsRemovalIsSubscribedAndUnsubscribedOnce() {
		this.fixture.connection.ofMqtt311();
		start(Load.IDLE);
		this.fixture.reconciler.deadLettered("old/#");
		run(2);
		assertThat(this.fixture.takeSent()).containsOnly("UNSUBSCRIBE old/#");
		this.fixture.reconciler.deadLettered("old/#");
		this.fixture.reconciler.deadLettered("old/#");
		run(1);
		assertThat(this.fixture.takeSent()).containsExactly("SUBSCRIBE old/#:1:0", "UNSUBSCRIBE old/#");
	}

	@ParameterizedTest
	@CsvSource({ "v1/0/#", "v1.0/#" })
	void aLateDeadLetterNeverUnsubscribesWhatIsWanted(String wanted) {
		this.fixture = new ReconcileFixture(ScriptedLedger.of("v1/0/#"), UnknownHistory.FAIL);
		this.fixture.connection.ofMqtt311();
		start(Load.IDLE);
		run(2);
		this.fixture.change(ReconcileFixture.plan(wanted));
		this.fixture.takeSent();
		this.fixture.reconciler.deadLettered("v1/0/#");
		run(1);
		assertThat(this.fixture.takeSent()).isEmpty();
	}

	private void runRoundTrips(int windows, int packetsBetween, int packetsDuring) {
		for (int i = 0; i < windows * ReconcileFixture.GRACE.dividedBy(BacklogProbe.INTERVAL); i++) {
			int reconnects = this.fixture.reconnects;
			this.fixture.displaced.packets += packetsBetween;
			if (this.arriving) {
				this.fixture.displaced.settled++;
				this.fixture.reconciler.deadLettered("old/#");
			}
			this.fixture.loop.advance(BacklogProbe.INTERVAL);
			this.fixture.displaced.packets += packetsDuring;
			this.fixture.answerAll();
			if (this.fixture.reconnects > reconnects) {
				this.fixture.displaced.packets = this.arriving ? 20 : 0;
				this.fixture.reconnect(true);
			}
		}
	}

	private void start(Load load) {
		this.fixture.displaced.load = load;
		this.fixture.history.load();
		this.fixture.loop.runReady();
		this.fixture.epoch = this.fixture.connection.epoch(1, true);
		assertThat(this.fixture.history.objection(this.fixture.epoch.connAck())).isNull();
		this.fixture.start(ReconcileFixture.plan());
	}

	private void run(int windows) {
		for (int second = 0; second < windows * ReconcileFixture.GRACE.toSeconds(); second++) {
			int reconnects = this.fixture.reconnects;
			this.fixture.displaced.settled += this.arriving ? 1 : 0;
			this.fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
			this.fixture.answerAll();
			if (this.fixture.reconnects > reconnects) {
				this.fixture.reconnect(true);
			}
		}
	}

}
