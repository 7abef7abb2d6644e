package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Qos2Exchanges;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.session.AnnouncedLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests gaps in Mosquitto's packet identifiers: when the session reconnects to fetch the
 * skipped messages, and when it counts them as dropped.
 */
class SkippedMessagesTests extends RouterFixture {

	private static final int WIDE = 60_000;

	private final RouterContext context = context(AckOrder.RECEIVED, WIDE);

	private final MqttDelivery fresh = delivered("a", "text", 1);

	private final MqttDelivery repeat = new Delivered("a", "text", 1, true);

	private final List<Integer> drops = new ArrayList<>();

	private boolean repeatsRetained;

	private final SkippedMessages skipped = new SkippedMessages(this.context, () -> this.repeatsRetained,
			new LogLimit(this.clock, this.loop::schedule));

	private AcknowledgmentTracker tracker;

	private SkippedMessages.OfEpoch watch;

	@BeforeEach
	void connect() {
		connect(WIDE, true);
	}

	@Test
	void aGapBehindAFullQueueIsADropAndCostsNoReconnect() {
		skip(1000, 2000);
		assertThat(this.drops).containsExactly(2000);
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void reconnectsUntilAllHaveComeWithoutNeedingAFurtherMessage() {
		skip(1500, 2000);
		assertThat(this.recoveries).hasSize(1);
		connect();
		arrive(this.repeat, 1501, 3000);
		calm();
		assertThat(this.recoveries).hasSize(2);
		connect();
		arrive(this.repeat, 3001, 3500);
		arrive(this.fresh, 3502, 6000);
		calm();
		assertThat(this.recoveries).hasSize(2);
		assertThat(this.drops).isEmpty();
	}

	@Test
	void onlyMessagesThatTheReconnectDoesNotBringAreDropped() {
		skip(1500, 2000);
		assertThat(this.drops).isEmpty();
		connect();
		arrive(this.repeat, 1501, 1800);
		arrive(this.fresh, 3502, 3502);
		calm();
		assertThat(this.drops).containsExactly(1700);
	}

	@Test
	void aReconnectThatFetchesNothingIsTheLastEvenIfItCausesAGap() {
		skip(1500, 2000);
		connect();
		arrive(this.repeat, 3502, 6000);
		arrive(this.fresh, 6100, 9000);
		calm();
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void messagesThatAnotherProcessMayHaveReceivedAreNotDropped() {
		skip(1500, 2000);
		connect(WIDE, false);
		arrive(this.fresh, 3502, 3502);
		calm();
		assertThat(this.drops).isEmpty();
	}

	@Test
	void repeatsThatEndEarlyAreFetchedAlsoAcrossTheWrap() {
		arrive(this.repeat, 63_000, 65_000);
		arrive(this.fresh, 10, 10);
		calm();
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void neitherTheWrapNorOvertakenMessagesCostAReconnect() {
		arrive(this.fresh, 63_000, 65_535);
		arrive(this.fresh, 1, 10);
		arrive(this.fresh, 20, 20);
		arrive(this.fresh, 11, 19);
		arrive(this.fresh, 21, 21);
		calm();
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void theReconnectWaitsForTheEndOfTheBurst() {
		arrive(this.fresh, 1, 1500);
		arrive(this.fresh, 2000, 2000);
		arrive(this.fresh, 3000, 3000);
		this.loop.advance(SkippedMessages.CALM);
		assertThat(this.recoveries).isEmpty();
		calm();
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void aConnectionWithManyUnacknowledgedMessagesIsKept() {
		for (int id = 1; id <= 1500; id++) {
			this.tracker.addQos1(this.fresh, id);
		}
		skip(1500, 2000);
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void aNarrowWindowNeverReconnectsAndDoubtsOnlyGapsBehindQos0Messages() {
		connect(192, true);
		skip(1500, 2000);
		assertThat(this.drops).containsExactly(2000);
		connect(192, true);
		for (int i = 0; i < 1000; i++) {
			this.watch.arrived(delivered("a", "text", 0), 0);
		}
		skip(10, 50);
		assertThat(this.drops).containsExactly(2000);
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void noReconnectIsMadeThatWouldRepeatAllRetainedMessages() {
		this.repeatsRetained = true;
		skip(1500, 2000);
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void liveMessagesThatReuseSkippedIdentifiersDoNotPutOffTheReconnect() {
		arrive(this.fresh, 1, 1500);
		arrive(this.fresh, 1000, 1000);
		for (int id = 2000; id < 2003; id++) {
			arrive(this.fresh, id, id);
			this.loop.advance(SkippedMessages.CALM);
		}
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void aBurstOfOvertakenMessagesPutsOffTheReconnect() {
		arrive(this.fresh, 1, 1500);
		arrive(this.fresh, 9000, 9000);
		for (int id = 1501; id < 5000; id += 1000) {
			arrive(this.fresh, id, id + 999);
			this.loop.advance(SkippedMessages.CALM);
		}
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void whatExceedsTheWindowIsDroppedWithoutAReconnect() {
		arrive(this.fresh, 1, 1500);
		arrive(this.fresh, 3000, 3000);
		this.watch.gapFound(WIDE + 7);
		this.loop.runReady();
		assertThat(this.drops).containsExactly(7);
	}

	@Test
	void theReconnectWaitsForTheCountButNotForever() {
		this.watch.awaitCount(() -> true);
		skip(1500, 2000);
		assertThat(this.recoveries).isEmpty();

		for (int i = 0; i < SkippedMessages.COUNT_PATIENCE; i++) {
			this.loop.advance(SkippedMessages.CALM);
		}
		assertThat(this.recoveries).hasSize(1);
	}

	private void connect(int window, boolean resumed) {
		this.connection.limits = new AnnouncedLimits(window, null);
		this.tracker = new AcknowledgmentTracker(this.context, this.connection.epoch(1, resumed), new Qos2Exchanges(),
				() -> false);
		this.watch = this.skipped.of(this.tracker, this.drops::add);
	}

	/**
	 * Delivers {@code before} messages, skips {@code gap} packet identifiers, delivers
	 * one more message, and lets the traffic pause.
	 */
	private void skip(int before, int gap) {
		arrive(this.fresh, 1, before);
		this.watch.arrived(this.fresh, before + gap + 1);
		this.watch.gapFound(gap);
		calm();
	}

	private void arrive(MqttDelivery delivery, int firstId, int lastId) {
		for (int id = firstId; id <= lastId; id++) {
			this.watch.arrived(delivery, id);
		}
	}

	private void calm() {
		this.loop.advance(SkippedMessages.CALM);
		this.loop.advance(SkippedMessages.CALM);
	}

}
