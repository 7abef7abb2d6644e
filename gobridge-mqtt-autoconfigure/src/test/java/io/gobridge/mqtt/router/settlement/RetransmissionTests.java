package io.gobridge.mqtt.router.settlement;

import java.time.Duration;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.TestEpochs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a broker that retransmits a message on the same connection.
 */
class RetransmissionTests extends RouterFixture {

	@ParameterizedTest
	@CsvSource({ "MQTT_5,1,true,RECEIVED", "MQTT_5,1,false,RECEIVED", "MQTT_5,2,true,RECEIVED",
			"MQTT_5,2,false,SETTLED", "MQTT_3_1_1,1,false,SETTLED" })
	void isHandledAndAcknowledgedOnce(ProtocolVersion protocol, int qos, boolean dup, AckOrder order) {
		this.router = router(order, 8);
		InboundFlow.OfEpoch epoch = connect(protocol);
		receive(epoch, delivered("a", "x", qos), 7);
		for (int i = 0; i < 5; i++) {
			receive(epoch, new Delivered("a", "x", qos, dup), 7);
		}
		this.acknowledgments.forEach(Acknowledgment::acknowledge);
		assertThat(this.handled).containsExactly("r:x");
		assertThat(this.connection.written).hasSize(1);
		assertThat(this.router.snapshot().unsettled()).isZero();
	}

	@Test
	void isRecognizedWhileItsAcknowledgementWaitsInLineOrItIsLeftToTheBroker() {
		InboundFlow.OfEpoch epoch = connect(ProtocolVersion.MQTT_5);
		receive(epoch, delivered("a", "1", 1), 1);
		receive(epoch, delivered("b", "2", 1), 2);
		this.acknowledgments.get(1).acknowledge();
		receive(epoch, delivered("b", "2", 1), 2);
		this.acknowledgments.get(0).redeliver();
		receive(epoch, again("a", "1", 1), 1);
		assertThat(this.handled).containsExactly("r:1", "r:2");
		assertThat(this.connection.written).containsExactly("PUBACK 2");
		assertThat(this.router.snapshot().unsettled()).isOne();
	}

	@ParameterizedTest
	@EnumSource(ProtocolVersion.class)
	void otherContentWithTheSameHashCodeIsANewMessage(ProtocolVersion protocol) {
		InboundFlow.OfEpoch epoch = connect(protocol);
		receive(epoch, delivered("a", "Aa", 1), 1);
		receive(epoch, again("a", "BB", 1), 1);
		assertThat(this.handled).containsExactly("r:Aa", "r:BB");
	}

	@ParameterizedTest
	@CsvSource({ "MQTT_3_1_1,false,true,3,2", "MQTT_3_1_1,true,true,3,2", "MQTT_3_1_1,false,true,0,1",
			"MQTT_5,false,true,0,2", "MQTT_5,true,false,0,2", "MQTT_5,true,true,3,2", "MQTT_5,true,true,0,1" })
	void afterTheAcknowledgementOnlyACrossingRetransmissionIsIgnored(ProtocolVersion protocol, boolean retransmits,
			boolean dup, int seconds, int messages) {
		InboundFlow.OfEpoch epoch = connect(protocol);
		receive(epoch, delivered("a", "x", 1), 7);
		if (retransmits) {
			receive(epoch, again("a", "x", 1), 7);
		}
		this.acknowledgments.get(0).acknowledge();
		this.clock.advance(Duration.ofSeconds(seconds));
		receive(epoch, new Delivered("a", "x", 1, dup), 7);
		this.acknowledgments.forEach(Acknowledgment::acknowledge);
		assertThat(this.handled).hasSize(messages);
		assertThat(this.connection.written).hasSize(messages);
	}

	private void receive(InboundFlow.OfEpoch epoch, Delivered message, int packetId) {
		epoch.accept(message, packetId, NONE);
		runLanes();
	}

	private InboundFlow.OfEpoch connect(ProtocolVersion protocol) {
		route(manual("r", "#"));
		ConnAck ack = new ConnAck(protocol, false, 65535, 2, true, null, 0, true, true, true, null, null, null, null,
				null);
		return this.router.open(TestEpochs.of(1, ack, this.connection));
	}

}
