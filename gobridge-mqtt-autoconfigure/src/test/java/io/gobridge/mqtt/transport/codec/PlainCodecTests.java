package io.gobridge.mqtt.transport.codec;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;
import io.gobridge.mqtt.transport.Requests;
import io.gobridge.mqtt.transport.codec.PacketReader.Arrival;
import io.gobridge.mqtt.transport.codec.RandomPackets.Sample;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Holds our codec for MQTT 3.1.1 against that of Netty, and feeds it with packets that
 * are broken.
 */
class PlainCodecTests {

	private static final int PACKETS = 1000;

	private final RandomPackets random = new RandomPackets(311L);

	private final NettyCodec netty = new NettyCodec(MqttVersion.MQTT_3_1_1);

	@Test
	void weDecodeWhatNettyEncodes() throws MalformedPacketException {
		for (int i = 0; i < PACKETS; i++) {
			Sample sample = this.random.sample();
			PacketReader reader = reader();
			assertThat(reader.read(encode(sample))).isZero();
			assertSame(reader.only(), sample);
		}
	}

	@Test
	void nettyDecodesWhatWeEncode() {
		for (int i = 0; i < PACKETS; i++) {
			Sample sample = this.random.sample();
			OutboundPublish publish = sample.publish();
			byte[] packet = written(
					(out) -> PacketEncoder.MQTT_3_1_1.publish(out, publish, sample.packetId(), sample.duplicate()));
			assertThat(packet).hasSize(PacketEncoder.MQTT_3_1_1.sizeOf(publish)).isEqualTo(encode(sample));
			MqttPublishMessage decoded = (MqttPublishMessage) this.netty.decode(packet);
			assertThat(decoded.variableHeader().topicName()).isEqualTo(publish.topic());
			assertThat(ByteBufUtil.getBytes(decoded.payload())).isEqualTo(publish.payload());
		}
	}

	@Test
	void nettyDecodesOurAnswersWhichHaveNoReasonCode() {
		assertAnswer((out) -> PacketEncoder.MQTT_3_1_1.pubAck(out, 513, 0x99), MqttMessageType.PUBACK);
		assertAnswer((out) -> PacketEncoder.MQTT_3_1_1.pubRec(out, 513, 0x99), MqttMessageType.PUBREC);
		assertAnswer((out) -> PacketEncoder.MQTT_3_1_1.pubRel(out, 513), MqttMessageType.PUBREL);
		assertAnswer((out) -> PacketEncoder.MQTT_3_1_1.pubComp(out, 513, 0x92), MqttMessageType.PUBCOMP);
	}

	@Test
	void disconnectIsSentOnlyWhereTheWillIsToBeDiscarded() {
		assertThat(written((out) -> PacketEncoder.MQTT_3_1_1.disconnect(out, 0))).containsExactly(0xE0, 0);
		assertThat(written((out) -> PacketEncoder.MQTT_3_1_1.disconnect(out, 0x81))).isEmpty();
	}

	@Test
	void nettyDecodesOurSubscribeAndUnsubscribe() {
		MqttSubscribeMessage subscribe = (MqttSubscribeMessage) this.netty
			.decode(written((out) -> PacketEncoder.MQTT_3_1_1.subscribe(out, 300, List
				.of(new SubscriptionRequest("a/#", 2, true, true, 2), new SubscriptionRequest("b", 1, false, false, 1)),
					7)));
		assertThat(subscribe.variableHeader().messageId()).isEqualTo(300);
		assertThat(subscribe.payload().topicSubscriptions())
			.extracting((filter) -> filter.topicFilter() + filter.qualityOfService().value())
			.containsExactly("a/#2", "b1");
		MqttUnsubscribeMessage unsubscribe = (MqttUnsubscribeMessage) this.netty
			.decode(written((out) -> PacketEncoder.MQTT_3_1_1.unsubscribe(out, 301, List.of("a/#", "b"))));
		assertThat(unsubscribe.variableHeader().messageId()).isEqualTo(301);
		assertThat(unsubscribe.payload().topics()).containsExactly("a/#", "b");
	}

	@ParameterizedTest
	@CsvSource({ "2002 0100,0,true", "2002 0000,0,false", "2002 0001,84,false", "2002 0002,85,false",
			"2002 0003,88,false", "2002 0004,86,false", "2002 0005,87,false", "2002 0006,80,false",
			"2003 00 8400,84,false", "2004 0000 0000,0,false" })
	void understandsEveryConnAck(String packet, String reasonCode, boolean present) throws MalformedPacketException {
		byte[] bytes = PacketReader.bytes(packet);
		ConnectAnswer answer = ConnectAnswer.decodePlain(bytes, 2, bytes.length);
		assertThat(answer.reasonCode()).isEqualTo(HexFormat.fromHexDigits(reasonCode));
		assertThat(answer.ack()).isEqualTo(new ConnAck(ProtocolVersion.MQTT_3_1_1, present, 20, 2, true, null, 0, true,
				false, true, null, 0xFFFF_FFFFL, null, null, null));
	}

	@Test
	void understandsTheOtherAnswers() throws MalformedPacketException {
		PacketReader reader = reader();
		reader.read("9006 0007 00 01 02 80  b002 0008  4002 0009  5002 000a  6202 000b  7002 000c  d000");
		assertThat(reader.others).containsExactly(
				new SubscriptionAnswer(7, new SubscriptionAck(List.of(0, 1, 2, 0x80), null)),
				new SubscriptionAnswer(8, new SubscriptionAck(List.of(), null)), "PINGRESP");
		assertThat(reader.answers).containsExactly("PUBACK id=9 code=0x0 null", "PUBREC id=10 code=0x0 null",
				"PUBCOMP id=12 code=0x0 null");
		assertThat(reader.released).containsExactly(11);
	}

	@Test
	void aSubAckWithAnUnknownCodeGrantsNothing() throws MalformedPacketException {
		PacketReader reader = reader();
		reader.read("9004 0007 03 87  9002 0008  9000");
		assertThat(reader.others).containsExactly(
				new SubscriptionAnswer(7, new SubscriptionAck(List.of(0x80, 0x87), null)),
				new SubscriptionAnswer(8, new SubscriptionAck(List.of(), null)),
				new SubscriptionAnswer(0, new SubscriptionAck(List.of(), null)));
	}

	@Test
	void thereIsNoAuth() {
		assertThatExceptionOfType(MalformedPacketException.class).isThrownBy(() -> reader().read("f000"))
			.withMessageContaining("reserved type 15");
	}

	@Test
	void aPacketAboveOurCapIsNoBreachAsNoneWasAnnounced() throws MalformedPacketException {
		PacketReader reader = reader();
		OutboundPublish large = Requests.message("a", new byte[200_000], 1);
		reader.read(written((out) -> PacketEncoder.MQTT_3_1_1.publish(out, large, 1, false)));
		assertThat(reader.poisons).singleElement().satisfies((poison) -> {
			assertThat(poison.packetId()).isEqualTo(1);
			assertThat(poison.reasonCode()).isEqualTo(ReasonCodes.SUCCESS);
		});
	}

	/**
	 * From the second breach on, whatever has arrived whole comes to an end without
	 * ending the connection.
	 */
	@Test
	void brokenPacketsAreTakenOrKeptAsPoison() {
		PacketReader reader = reader();
		int refused = 0;
		for (int i = 0; i < 20_000; i++) {
			byte[] packet = encode(this.random.sample());
			int header = (packet[1] < 0) ? 3 : 2;
			if (packet.length > 127 + 2) {
				continue;
			}
			packet[header + this.random.below(packet.length - header)] = (byte) this.random.below(256);
			packet[0] = (byte) (0x30 | this.random.below(16));
			int before = reader.publishes.size() + reader.poisons.size();
			try {
				assertThat(reader.read(packet)).isZero();
				assertThat(reader.publishes.size() + reader.poisons.size()).isEqualTo(before + 1);
			}
			catch (MalformedPacketException ex) {
				refused++;
			}
		}
		assertThat(refused).isEqualTo(1);
		assertThat(reader.publishes).hasSizeGreaterThan(1000);
		assertThat(reader.poisons).hasSizeGreaterThan(1000);
	}

	private static PacketReader reader() {
		return PacketReader.connected(ProtocolVersion.MQTT_3_1_1, PacketReader.MAX_PAYLOAD_SIZE);
	}

	private byte[] encode(Sample sample) {
		OutboundPublish publish = sample.publish();
		return this.netty.encode(new MqttPublishMessage(
				new MqttFixedHeader(MqttMessageType.PUBLISH, sample.duplicate(), MqttQoS.valueOf(publish.qos()),
						publish.retain(), 0),
				new MqttPublishVariableHeader(publish.topic(), sample.packetId()),
				Unpooled.wrappedBuffer(publish.payload())));
	}

	private static void assertSame(Arrival arrival, Sample sample) {
		OutboundPublish publish = sample.publish();
		assertThat(arrival.packetId()).isEqualTo(sample.packetId());
		assertThat(arrival.delivery().qos()).isEqualTo(publish.qos());
		assertThat(arrival.delivery().retained()).isEqualTo(publish.retain());
		assertThat(arrival.delivery().duplicate()).isEqualTo(sample.duplicate());
		assertThat(arrival.delivery().topic()).isEqualTo(publish.topic());
		assertThat(arrival.delivery().payload()).isEqualTo(publish.payload());
		assertThat(arrival.delivery().userProperties()).isEmpty();
		assertThat(arrival.delivery().messageExpiry()).isNull();
	}

	private void assertAnswer(Consumer<OutboundBuffer> packet, MqttMessageType type) {
		byte[] bytes = written(packet);
		assertThat(bytes).hasSize(4);
		MqttMessage decoded = this.netty.decode(bytes);
		assertThat(decoded.fixedHeader().messageType()).isEqualTo(type);
		assertThat(((MqttMessageIdVariableHeader) decoded.variableHeader()).messageId()).isEqualTo(513);
	}

	private static byte[] written(Consumer<OutboundBuffer> packet) {
		OutboundBuffer out = new OutboundBuffer(1);
		packet.accept(out);
		return Arrays.copyOf(out.array(), out.size());
	}

}
