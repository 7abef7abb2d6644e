package io.gobridge.mqtt.router.inbound;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a gap in the incoming packet identifiers is counted as messages that the
 * broker has dropped.
 */
class BrokerDropCheckTests extends RouterFixture {

	private final Losses losses = Losses.unobserved();

	private InboundFlow.OfEpoch flow;

	@BeforeEach
	void connect() {
		this.connection.limits = new AnnouncedLimits(8, null);
		this.router = builder().losses(this.losses).countsBrokerDrops(true).build();
		route(automatic("done", "done"));
		route(manual("held", "held"));
		route(failing("left", "left", OnFailure.REDELIVER, new IllegalStateException()));
		this.flow = open(1, true);
		arrive("done", 1);
	}

	@Test
	void neitherQos0NorAPoisonMessageLeavesAGapToCheck() {
		this.flow.accept(delivered("done", "text", 0), 0, NONE);
		this.flow.poison(poison(Poison.PAYLOAD, 1, 2));
		arrive("done", 3);
		assertThat(this.connection.pings).isEmpty();
	}

	@Test
	void aGapCountsAfterTheAcknowledgementsAndTwoRoundTrips() {
		arrive("held", 5);
		assertThat(this.connection.pings).isEmpty();
		this.acknowledgments.forEach(Acknowledgment::acknowledge);
		this.loop.advance(BrokerDropCheck.PERIOD);
		answerPing();
		assertThat(this.losses.all()).isEmpty();
		answerPing();
		assertThat(this.losses.count(Loss.BROKER_DROPPED)).isEqualTo(3);
	}

	@Test
	void anOvertakenMessageRepeatsTheCheck() {
		arrive("done", 5);
		answerPing();
		arrive("done", 2);
		answerPing();
		assertThat(this.losses.all()).isEmpty();
		answerPing();
		answerPing();
		assertThat(this.losses.count(Loss.BROKER_DROPPED)).isEqualTo(2);
	}

	@Test
	void theEndOfTheConnectionIsNoAnswer() {
		arrive("done", 5);
		answerPing();
		this.connection.over = true;
		answerPing();
		assertThat(this.losses.all()).isEmpty();
	}

	@Test
	void aPingThatWasNotSentIsNoAnswer() {
		arrive("done", 5);
		this.connection.up = false;
		answerPing();
		assertThat(this.losses.all()).isEmpty();
	}

	@Test
	void aMessageThatIsLeftToTheBrokerEndsTheChecks() {
		arrive("left", 2);
		arrive("done", 5);
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 5");
		assertThat(this.connection.pings).isEmpty();
	}

	@Test
	void aMessageThatIsTurnedAwayEndsTheChecks() {
		((InboundPacketHandler) this.flow).refuse(1);
		arrive("done", 3);
		assertThat(this.connection.pings).isEmpty();
	}

	private void arrive(String topic, int packetId) {
		this.flow.accept(delivered(topic, "text", 1), packetId, NONE);
		runLanes();
		this.loop.advance(BrokerDropCheck.PERIOD);
	}

	private void answerPing() {
		this.connection.pings.remove().complete(null);
		this.loop.runReady();
		this.loop.advance(BrokerDropCheck.PERIOD);
	}

}
