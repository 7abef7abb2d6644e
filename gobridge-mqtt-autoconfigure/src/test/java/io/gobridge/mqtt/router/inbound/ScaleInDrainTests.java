package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.inbox.InboxQos0Fixture;
import io.gobridge.mqtt.router.support.ReplyIntake;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a session that is being scaled in considers its queue at the broker to be
 * empty.
 */
class ScaleInDrainTests extends InboxQos0Fixture {

	private static final String REPLIES = "replies";

	@Override
	public TestRouter builder(int receiveMaximum) {
		return super.builder(receiveMaximum).replies(new Replies());
	}

	@BeforeEach
	void drain() {
		deploy(running("r", "a"));
		this.router.scaleIn().plannedBy(() -> CompletableFuture.completedFuture(null));
		this.router.scaleIn().begin();
	}

	@Test
	void queuedQos0MessagesDelayTheEndOfTheDrain() {
		everySecond(() -> receiveQos0("a", "1"));
		assertQuietOnlyAfterAPause();
	}

	@Test
	void queuedQos1MessagesDelayTheEndOfTheDrain() {
		everySecond(() -> receive("a", "1"));
		assertQuietOnlyAfterAPause();
	}

	@Test
	void repliesToOurRequestsDoNotDelayTheEndOfTheDrain() {
		everySecond(() -> receive(REPLIES, "1"));
		assertThat(this.router.scaleIn().isBrokerQuiet()).isTrue();
	}

	private void everySecond(Runnable arrival) {
		for (int i = 0; i < 10; i++) {
			arrival.run();
			pass(Duration.ofSeconds(1));
		}
	}

	private void assertQuietOnlyAfterAPause() {
		assertThat(this.router.scaleIn().isBrokerQuiet()).isFalse();
		pass(Duration.ofSeconds(3));
		assertThat(this.router.scaleIn().isBrokerQuiet()).isTrue();
	}

	private static final class Replies implements ReplyIntake {

		@Override
		public boolean take(MqttDelivery delivery) {
			return isReply(delivery);
		}

		@Override
		public boolean ignore(MqttDelivery delivery) {
			return isReply(delivery);
		}

		@Override
		public boolean isReply(MqttDelivery delivery) {
			return delivery.topic().equals(REPLIES);
		}

	}

}
