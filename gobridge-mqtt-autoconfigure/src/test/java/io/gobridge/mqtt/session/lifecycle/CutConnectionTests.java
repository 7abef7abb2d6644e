package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.function.IntConsumer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ReasonCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests the reconnect delays of a session whose connections each last 25 seconds. */
class CutConnectionTests {

	private final SessionFixture fixture = new SessionFixture().connected();

	@Test
	void acknowledgingNewMessagesKeepsTheDelayShort() {
		assertThat(delayAfterCuts((connection) -> acknowledge(1, false))).isEqualTo(5);
	}

	@Test
	void advancingThroughARedeliveredBacklogKeepsTheDelayShort() {
		assertThat(delayAfterCuts((connection) -> acknowledge(100 * connection, true))).isEqualTo(5);
	}

	@Test
	void acknowledgingTheSameRedeliveryOnEachConnectionLetsTheDelayGrow() {
		assertThat(delayAfterCuts((connection) -> acknowledge(1, true))).isEqualTo(120);
	}

	@ParameterizedTest
	@CsvSource({ "0x00, 5", "0x10, 5", "0x87, 120" })
	void aPublishKeepsTheDelayShortIfTheBrokerAcceptsIt(int reasonCode, long seconds) {
		assertThat(delayAfterCuts((connection) -> listener().answered(PublishAnswer.PUBACK, 1, reasonCode, null)))
			.isEqualTo(seconds);
	}

	@ParameterizedTest
	@CsvSource({ "0, false, 5", "0, true, 120", "1, false, 120" })
	void anUnacknowledgedMessageKeepsTheDelayShortOnlyIfItIsLiveAtQos0(int qos, boolean retained, long seconds) {
		MqttDelivery delivery = mock(MqttDelivery.class);
		given(delivery.qos()).willReturn(qos);
		given(delivery.retained()).willReturn(retained);
		assertThat(delayAfterCuts((connection) -> listener().publish(delivery, qos, new int[0]))).isEqualTo(seconds);
	}

	@Test
	void reportedTakeoversLetTheDelayGrowDespiteNewMessages() {
		assertThat(delayAfter(ScriptedConnector.takenOver(), (connection) -> acknowledge(1, false)))
			.isEqualTo(120 + 2 * 64);
	}

	@Test
	void violationsLetTheDelayGrowDespiteNewMessages() {
		assertThat(delayAfter(ScriptedConnector.violation(), (connection) -> acknowledge(1, false))).isEqualTo(5 + 120);
	}

	@Test
	void refusalsLetTheDelayGrowDespiteNewMessages() {
		Disconnection refusal = new Disconnection(Disconnection.Kind.SERVER_DISCONNECT, ReasonCodes.NOT_AUTHORIZED,
				"refused", null);
		assertThat(delayAfter(refusal, (connection) -> acknowledge(1, false))).isEqualTo(120);
	}

	@Test
	void onlyACutIsBlamedOnTheNetworkOrAnotherClient() {
		delayAfterCuts((connection) -> acknowledge(1, false));
		this.fixture.end(ScriptedConnector.lost());
		assertThat(this.fixture.lastError()).contains("The network may be cutting it", "another client");
		this.fixture.advance(this.fixture.delay());
		this.fixture.accept(true);
		this.fixture.end(ScriptedConnector.violation());
		assertThat(this.fixture.lastError()).isEqualTo(ScriptedConnector.violation().message());
	}

	private long delayAfterCuts(IntConsumer traffic) {
		return delayAfter(ScriptedConnector.lost(), traffic);
	}

	/**
	 * Returns the tenth delay in seconds, doubled since the fixture's jitter halves it.
	 */
	private long delayAfter(Disconnection reason, IntConsumer traffic) {
		Duration delay = Duration.ZERO;
		for (int connection = 1; connection <= 10; connection++) {
			traffic.accept(connection);
			this.fixture.advance(Duration.ofSeconds(25));
			this.fixture.end(reason);
			delay = this.fixture.delay();
			this.fixture.advance(delay);
			this.fixture.accept(true);
		}
		return delay.multipliedBy(2).toSeconds();
	}

	private void acknowledge(int packetId, boolean repeated) {
		this.fixture.inbound.epochs.get(this.fixture.dials() - 1).progress().acknowledged(packetId, repeated);
	}

	private ConnectionListener listener() {
		return this.fixture.connector.last().listener();
	}

}
