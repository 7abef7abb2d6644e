package io.gobridge.mqtt.router.settlement;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a connection does not count as idle while an acknowledgement is about to be
 * written. A stop disconnects as soon as the connection is idle, and would lose that
 * acknowledgement.
 */
class LastAcknowledgmentTests extends RouterFixture {

	private final List<Boolean> idleBeforeWrite = new ArrayList<>();

	private AcknowledgmentTracker tracker;

	@ParameterizedTest
	@CsvSource({ "RECEIVED,1", "RECEIVED,2", "SETTLED,1", "SETTLED,2" })
	void theConnectionIsBusyUntilTheAcknowledgementIsWritten(AckOrder order, int qos) {
		track(order);
		claimed(1, qos).settledByRoute();
		assertThat(this.idleBeforeWrite).containsExactly(false);
		assertThat(this.tracker.isIdle()).isTrue();
	}

	@Test
	void theConnectionIsBusyWhileALeftMessageReleasesLaterAcknowledgements() {
		track(AckOrder.RECEIVED);
		Receipt first = claimed(1, 1);
		claimed(2, 1).settledByRoute();
		claimed(3, 1).settledByRoute();
		first.leave();
		assertThat(this.idleBeforeWrite).containsExactly(false, false);
		assertThat(this.tracker.isIdle()).isTrue();
	}

	@Test
	void anAcknowledgementBehindAMessageWithoutAHandlerDoesNotDelayTheStop() {
		track(AckOrder.RECEIVED);
		this.tracker.addQos1(delivered("later", "waits", 1), 1);
		claimed(2, 1).settledByRoute();
		assertThat(this.tracker.isIdle()).isTrue();
		this.tracker.giveBack();
		assertThat(this.connection.written).containsExactly("PUBACK 2");
	}

	private void track(AckOrder order) {
		this.tracker = new AcknowledgmentTracker(context(order, 8), this.connection.epoch(1, false),
				new Qos2Exchanges(), () -> false);
		this.connection.beforeWrite = () -> this.idleBeforeWrite.add(this.tracker.isIdle());
	}

	private Receipt claimed(int packetId, int qos) {
		List<Receipt> added = new ArrayList<>();
		if (qos == 1) {
			added.add(this.tracker.addQos1(delivered("a", "1", qos), packetId));
		}
		else {
			this.tracker.addQos2(delivered("a", "1", qos), packetId, (delivery, receipt) -> added.add(receipt));
		}
		assertThat(added.get(0).claim()).isTrue();
		return added.get(0);
	}

}
