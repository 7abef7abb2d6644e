package io.gobridge.mqtt.application.sessions;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttRequestException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * What a session that speaks MQTT 3.1.1 sends, and what it makes of a broker that does
 * what only brokers of MQTT 3.1.1 may do.
 */
@Timeout(120)
@Tag("slow")
class Mqtt311SessionTests {

	private final ScriptedBroker broker = ScriptedBroker.run();

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private final CountDownLatch release = new CountDownLatch(1);

	@SuppressWarnings("NullAway.Init")
	private TestEngine engine;

	@AfterEach
	void stop() {
		this.release.countDown();
		this.engine.close();
		this.broker.close();
	}

	@Test
	void speaksMqtt311() {
		ScriptedConnection connection = start(
				(settings) -> settings.will(new ConnectRequest.Will("gone", new byte[] { 1 }, 1, false, null)));
		ReceivedPacket.Connect connect = connection.packets(PacketType.CONNECT).get(0).connect();
		assertThat(connect.version()).isEqualTo(4);
		assertThat(connect.protocol()).isEqualTo("MQTT");
		assertThat(connect.cleanStart()).isFalse();
		assertThat(connect.will()).isNotNull();
		assertThat(connection.packets(PacketType.SUBSCRIBE).get(0).raw()).isEqualTo(new byte[] { (byte) 0x82, 8, 0,
				connection.packets(PacketType.SUBSCRIBE).get(0).raw()[3], 0, 3, 'a', '/', '#', 2 });
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void whatTheBrokerRepeatsOnTheSameConnectionIsHandledAndAnsweredOnce(int qos) {
		ScriptedConnection connection = start(UnaryOperator.identity());
		connection.send(Packets.publish("a/1").qos(qos, 7).payload("slow").build());
		await().until(() -> this.handled.contains("slow"));
		for (int i = 0; i < 3; i++) {
			connection.send(Packets.publish("a/1").qos(qos, 7).payload("slow").duplicate().build());
		}
		connection.send(Packets.publish("a/2").qos(qos, 8).payload("next").build());
		await().until(() -> this.engine.router().snapshot().unsettled() == 2);
		this.release.countDown();
		PacketType answer = (qos == 1) ? PacketType.PUBACK : PacketType.PUBREC;
		assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(7);
		assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(8);
		assertThat(this.handled).containsExactly("slow", "next");
		// It crosses the acknowledgement.
		connection.send(Packets.publish("a/1").qos(qos, 7).payload("slow").duplicate().build());
		connection.send(Packets.publish("a/2").qos(qos, 9).payload("last").build());
		assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(9);
		assertThat(this.handled).containsExactly("slow", "next", "last");
		// The broker has not got the acknowledgement, and never will.
		connection.send(Packets.publish("a/1").qos(qos, 7).payload("slow").duplicate().build());
		assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(7);
		// Another message, of a broker that has an odd idea of DUP.
		connection.send(Packets.pubrel(7));
		connection.expectPubcomp(7);
		connection.send(Packets.publish("a/1").qos(qos, 7).payload("other").duplicate().build());
		assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(7);
		assertThat(this.handled).endsWith("other").hasSize((qos == 1) ? 5 : 4);
	}

	@Test
	void cleanStartTakesAConnectionThatEndsTheOldSession() {
		this.engine = TestEngine.create(this.broker.url(), "me",
				(settings) -> settings.protocol(SessionProtocol.MQTT_3_1_1).cleanStart(true), route());
		this.engine.start();
		ScriptedConnection first = this.broker.accept();
		assertThat(first.handshake().cleanStart()).isTrue();
		first.expectDisconnect();
		first.close();
		// It is enough once, even if the next attempt fails.
		ScriptedConnection second = this.broker.accept();
		assertThat(second.expectConnect().cleanStart()).isFalse();
		second.close();
		ScriptedConnection third = this.broker.accept();
		assertThat(third.handshake().cleanStart()).isFalse();
		third.autoRespond();
		this.engine.awaitActive();
		third.close();
		assertThat(this.broker.accept().handshake(Packets.connack().sessionPresent()).cleanStart()).isFalse();
		assertThat(this.engine.events).noneMatch(MqttSessionLostEvent.class::isInstance);
	}

	@Test
	void publishesWhatMqtt311CanCarryAndRefusesTheRest() {
		ScriptedConnection connection = start(UnaryOperator.identity());
		CompletableFuture<PublishResult> plain = this.engine.template()
			.publish("out", "text", PublishOptions.builder().contentType("text/plain").build());
		ReceivedPacket packet = connection.expect(PacketType.PUBLISH);
		assertThat(packet.publish().payload()).asString(StandardCharsets.UTF_8).isEqualTo("text");
		assertThat(packet.raw()).hasSize(2 + 2 + 3 + 2 + 4);
		connection.send(Packets.puback(packet.publish().packetId()));
		assertThat(plain.join().reasonCode()).isZero();
		for (PublishOptions options : List.of(PublishOptions.builder().userProperty("a", "b").build(),
				PublishOptions.builder().responseTopic("r").build(),
				PublishOptions.builder().correlationData(new byte[1]).build(),
				PublishOptions.builder().messageExpiry(Duration.ofSeconds(1)).build())) {
			Throwable failure = catchThrowable(() -> this.engine.template().publish("out", "x", options).join());
			assertThat(failure).hasCauseInstanceOf(MqttPublishException.class).hasMessageContaining("MQTT 3.1.1");
		}
		assertThat(catchThrowable(() -> this.engine.template().request("out", "x", String.class).join()))
			.hasCauseInstanceOf(MqttRequestException.class)
			.hasMessageContaining("MQTT 3.1.1");
		assertThat(connection.packets(PacketType.PUBLISH)).hasSize(1);
	}

	@Test
	void aLargeMessageAndANewPacketTypeDoNotEndTheConnectionAgainAndAgain() {
		ScriptedConnection connection = start((settings) -> settings.maxPayloadSize(10));
		connection.send(Packets.publish("a/1").qos(1, 1).payload(new byte[200_000]).build());
		connection.expectPuback(1);
		assertThat(connection.isOpen()).isTrue();
		// AUTH does not exist in MQTT 3.1.1: the first breach ends the connection.
		connection.sendAsItIs(new byte[] { (byte) 0xF0, 0 });
		connection.expectEnd();
		assertThat(connection.packets(PacketType.DISCONNECT)).isEmpty();
		ScriptedConnection next = this.broker.accept();
		next.handshake(Packets.connack().sessionPresent());
		next.sendAsItIs(new byte[] { (byte) 0xF0, 0, 0x30, 0, (byte) 0x90, 0, (byte) 0xB0, 1, 0, 0x40, 0 });
		next.send(Packets.publish("a/1").qos(1, 2).payload("fine").build());
		await().until(() -> this.handled.contains("fine"));
	}

	/**
	 * The first one ends the connection, as with MQTT 5. The broker sees no reason code
	 * and releases the message like any other, so it may come again until then.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void aMessageThatCannotBeReadIsGivenUpOnceAndAcknowledgedLikeAnyOther(int qos) {
		byte[] malformed = Packets.publish("a/\u0000").qos(qos, 7).payload("x").build();
		byte[] again = Packets.publish("a/\u0000").qos(qos, 7).duplicate().payload("x").build();
		PacketType answer = (qos == 1) ? PacketType.PUBACK : PacketType.PUBREC;
		ScriptedConnection connection = start(UnaryOperator.identity());
		connection.send(malformed);
		connection.expectEnd();
		connection = resumed();
		connection.send(again);
		assertThat(connection.expect(answer).raw()).hasSize(4);
		if (qos == 2) {
			connection.close();
			connection = resumed();
			connection.send(again);
			assertThat(connection.expect(answer).acknowledgement().packetId()).isEqualTo(7);
			connection.send(Packets.pubrel(7));
			connection.expectPubcomp(7);
		}
		assertThat(this.engine.router().statistics().poisonCount(Poison.MALFORMED)).isEqualTo(1);
	}

	@Test
	void sendsNoMoreAtATimeThanABrokerTakesThatCannotSayHowMuchThatIs() {
		ScriptedConnection connection = start(UnaryOperator.identity());
		List<CompletableFuture<PublishResult>> results = IntStream.range(0, 22)
			.mapToObj((i) -> this.engine.template().publish("out", "x"))
			.toList();
		List<Integer> identifiers = IntStream.range(0, 20)
			.mapToObj((i) -> connection.expectPublish().packetId())
			.toList();
		connection.send(Packets.puback(identifiers.get(0)));
		int next = connection.expectPublish().packetId();
		assertThat(connection.packets(PacketType.PUBLISH)).hasSize(21);
		connection.respondWith(Responder.acknowledging());
		connection.send(Packets.puback(next));
		identifiers.subList(1, 20).forEach((identifier) -> connection.send(Packets.puback(identifier)));
		assertThat(results).allSatisfy((result) -> assertThat(result).succeedsWithin(Duration.ofSeconds(10)));
	}

	@Test
	void pingsByItsOwnClockAndNoticesSilence() {
		ScriptedConnection connection = start((settings) -> settings.keepAlive(Duration.ofSeconds(1)));
		connection.awaitPacket("PINGREQ", (packet) -> packet.type() == PacketType.PINGREQ);
		connection.respondWith(Responder.none());
		connection.expectEnd();
		assertThat(this.broker.accept().handshake(Packets.connack().sessionPresent()).cleanStart()).isFalse();
	}

	@Test
	void aSubscriptionThatIsRefusedIsTriedAgainAndOtherwiseHarmless() {
		this.engine = create(UnaryOperator.identity());
		this.engine.start();
		ScriptedConnection connection = this.broker.accept();
		connection.handshake();
		connection.send(Packets.suback(connection.expectSubscribe().packetId(), 0x80));
		await().until(() -> this.engine.session().state() == SessionState.DEGRADED);
		assertThat(connection.isOpen()).isTrue();
	}

	private ScriptedConnection start(UnaryOperator<SessionSettings.Builder> customizer) {
		this.engine = create(customizer);
		this.engine.start();
		ScriptedConnection connection = this.broker.accept();
		connection.handshake();
		connection.autoRespond();
		this.engine.awaitActive();
		return connection;
	}

	private ScriptedConnection resumed() {
		ScriptedConnection connection = this.broker.accept();
		connection.handshake(Packets.connack().sessionPresent());
		connection.autoRespond();
		return connection;
	}

	private TestEngine create(UnaryOperator<SessionSettings.Builder> customizer) {
		return TestEngine.create(this.broker.url(), "me",
				(settings) -> customizer
					.apply(settings.protocol(SessionProtocol.MQTT_3_1_1).drainTimeout(Duration.ofMillis(100))),
				route());
	}

	private MqttRouteDefinition route() {
		return MqttRouteDefinition.builder("route").topic("a/#").qos(2).handler((delivery) -> {
			String text = new String(delivery.payload(), StandardCharsets.UTF_8);
			this.handled.add(text);
			if (text.equals("slow")) {
				this.release.await();
			}
		}).build();
	}

}
