package io.gobridge.mqtt.router.settlement;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.ConnectionEpoch;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReceiptTests extends RouterFixture {

	private final ConnectionEpoch epoch = this.connection.epoch(1, false);

	private final AcknowledgmentTracker tracker = new AcknowledgmentTracker(context(AckOrder.SETTLED, 8), this.epoch,
			new Qos2Exchanges(), () -> false);

	/** A lane may have looked whether the packet is stale a moment before. */
	@Test
	void noHandlerBeginsWithWhatTheBrokerDeliversAgain() {
		Receipt waiting = this.tracker.addQos1(delivered("a", "waiting", 1), 1);
		Receipt begun = this.tracker.addQos1(delivered("a", "begun", 1), 2);
		assertThat(begun.claim()).isTrue();
		this.epoch.retire();
		assertThat(waiting.claim()).isFalse();
		assertThat(begun.claim()).as("another route of the same packet").isTrue();
		assertThat(begun.purge()).isFalse();
		assertThat(waiting.purge()).isTrue();
	}

	/** An old receipt would otherwise make each young collection copy all later ones. */
	@Test
	void anAcknowledgedReceiptKeepsNoLaterOneAlive() {
		AcknowledgmentTracker ordered = new AcknowledgmentTracker(context(AckOrder.RECEIVED, 8), this.epoch,
				new Qos2Exchanges(), () -> false);
		Receipt first = ordered.addQos1(delivered("a", "first", 1), 1);
		Receipt second = ordered.addQos1(delivered("a", "second", 1), 2);
		first.settle();
		second.settle();
		assertThat(first.next).isNotSameAs(second);
	}

}
