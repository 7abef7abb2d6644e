package io.gobridge.mqtt.router.inbound;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Qos2Exchanges;
import io.gobridge.mqtt.session.AnnouncedLimits;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AnnouncedWindowTests extends RouterFixture {

	@Test
	void checksOfTheWindowFollowTheReceiveMaximumThatACustomizerAnnounces() {
		this.connection.limits = new AnnouncedLimits(2, null);
		AcknowledgmentTracker tracker = new AcknowledgmentTracker(context(AckOrder.RECEIVED, 60_000),
				this.connection.epoch(1, true), new Qos2Exchanges(), () -> false);
		tracker.addQos1(delivered("a", "one", 1), 1);
		tracker.addQos1(delivered("a", "two", 1), 2);
		assertThat(tracker.isFull()).isTrue();
		assertThat(tracker.windowUse()).isEqualTo("100 % used (2 of 2)");
		assertThat(tracker.activity().receiveMaximum()).isEqualTo(2);
	}

}
