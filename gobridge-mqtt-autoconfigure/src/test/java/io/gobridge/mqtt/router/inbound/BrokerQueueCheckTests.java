package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.function.IntConsumer;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the warning that unacknowledged messages have queued for five seconds, so that
 * the broker's queue may be filling up.
 */
class BrokerQueueCheckTests extends RouterFixture {

	private static final int WINDOW = 8;

	private static final Duration STEP = Duration.ofMillis(50);

	private final InboundFlow.OfEpoch epoch;

	private int packetId;

	BrokerQueueCheckTests() {
		this.router = router(AckOrder.RECEIVED, WINDOW);
		this.router.watch().brokerQueue().enable();
		route(manual("slow", "a"));
		route(automatic("other", "b"));
		this.epoch = open(1, false);
	}

	@Test
	void warnsOfAQueueAfterFiveSecondsAndUntilItIsGone() {
		receive("b", 2);
		assertThat(warnsWithin(4)).isFalse();
		assertThat(warnsWithin(2)).isTrue();
		assertThat(problem(ProblemKind.BROKER_QUEUEING).show().text()).contains("queued for 5 s", "[other]");
		runLanes();
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(problem(ProblemKind.BROKER_QUEUEING)).isNull();
	}

	@Test
	void aHandlerMayTakeLongIfNothingQueues() {
		receive("a", WINDOW - 1);
		runLanes();
		assertThat(warnsWithin(20)).isFalse();
	}

	@Test
	void shortQueuesOfDifferentLanesDoNotAddUp() {
		assertThat(warnsWithin(20, (step) -> {
			if (step % 40 == 0) {
				runLanes();
				acknowledge(this.acknowledgments.size());
				receive((step % 80 == 0) ? "a" : "b", 2);
			}
		})).isFalse();
	}

	@Test
	void aQueueAtQos0IsNotTheBrokers() {
		this.epoch.accept(delivered("b", "x", 0), 0, NONE);
		assertThat(warnsWithin(20)).isFalse();
	}

	@Test
	void warnsOfAMessageWithoutARoute() {
		wanted("c");
		receive("c", 1);
		assertThat(warnsWithin(6)).isTrue();
	}

	@Test
	void warnsOfAWindowThatFillsUpAfterEachAcknowledgment() {
		fillWindow();
		assertThat(warnsWithin(5, (step) -> refill(1))).isTrue();
	}

	@Test
	void aWindowThatIsEmptiedEachTimeIsNoQueue() {
		fillWindow();
		assertThat(warnsWithin(20, (step) -> refill(WINDOW))).isFalse();
	}

	private void fillWindow() {
		receive("a", WINDOW);
		runLanes();
		assertThat(warnsWithin(1)).isFalse();
		acknowledge(1);
	}

	/**
	 * Fills the Receive Maximum, and at once acknowledges the given number of messages,
	 * so that the periodic check never finds the window full.
	 */
	private void refill(int acknowledged) {
		receive("a", WINDOW - this.acknowledgments.size());
		runLanes();
		acknowledge(acknowledged);
	}

	private void acknowledge(int count) {
		for (int i = 0; i < count; i++) {
			this.acknowledgments.remove(0).acknowledge();
		}
	}

	private void receive(String topic, int count) {
		for (int i = 0; i < count; i++) {
			this.epoch.accept(delivered(topic, "x", 1), ++this.packetId, NONE);
		}
	}

	private boolean warnsWithin(int seconds) {
		return warnsWithin(seconds, (step) -> {
		});
	}

	private boolean warnsWithin(int seconds, IntConsumer traffic) {
		for (int step = 0; step < Duration.ofSeconds(seconds).dividedBy(STEP); step++) {
			traffic.accept(step);
			this.loop.advance(STEP);
			if (problem(ProblemKind.BROKER_QUEUEING) != null) {
				return true;
			}
		}
		return false;
	}

}
