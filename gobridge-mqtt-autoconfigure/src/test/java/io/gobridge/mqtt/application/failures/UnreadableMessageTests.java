package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a broker sends on every connection, though it must not, does not end them all and
 * does not keep what is behind it from being handled. A message whose packet identifier
 * cannot be read can be answered with nothing.
 */
@Timeout(300)
@Tag("slow")
class UnreadableMessageTests {

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			the topic is longer than the packet | 2 | ffff 74 00 78
			half a packet identifier            | 2 | 0001 74 00
			packet identifier 0 at QoS 1        | 2 | 0001 74 0000 00 78
			packet identifier 0 at QoS 2        | 4 | 0001 74 0000 00 78
			""")
	void isDroppedAndCountedAndTheConnectionGoesOn(String what, int flags, String body) {
		byte[] unreadable = Packets.packet(PacketType.PUBLISH, flags, bytes(body));
		try (ScriptedBroker broker = ScriptedBroker.run()
			.respondWith(Responder.connack(Packets.connack().sessionPresent().build()).or(Responder.standard()));
				TestEngine engine = TestEngine.start(broker.url(), "unreadable", route())) {
			ScriptedConnection first = broker.accept();
			first.send(unreadable);
			first.expectDisconnect();
			first.expectEnd();
			ScriptedConnection second = broker.accept();
			second.awaitPacket("SUBSCRIBE", (packet) -> packet.type() == PacketType.SUBSCRIBE);
			second.send(unreadable, unreadable);
			second.send(Packets.publish("t").qos(1, 7).payload("behind").build());
			second.expectPuback(7);
			assertThat(this.handled).as(what).containsExactly("behind");
			assertThat(engine.router().statistics().poisonCount(Poison.MALFORMED)).isEqualTo(2);
			assertThat(engine.router().snapshot().unsettled()).isZero();
			assertThat(second.isOpen()).isTrue();
		}
	}

	@Test
	void oversizedMessageIsSettledOnTheSameConnection() {
		byte[] large = Packets.publish("t").qos(1, 6).payload(new byte[17 << 20]).build();
		try (ScriptedBroker broker = ScriptedBroker.run()
			.respondWith(Responder.connack(Packets.connack().sessionPresent().build()).or(Responder.standard()));
				TestEngine engine = TestEngine.start(broker.url(), "oversized", route())) {
			ScriptedConnection first = broker.accept();
			first.send(large, Packets.publish("t").qos(1, 7).payload("behind").build());
			first.expectPuback(6);
			first.expectPuback(7);
			assertThat(this.handled).containsExactly("behind");
			assertThat(engine.router().statistics().poisonCount(Poison.PAYLOAD)).isEqualTo(1);
		}
	}

	private MqttRouteDefinition route() {
		return MqttRouteDefinition.builder("r")
			.topic("t")
			.handler((delivery) -> this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build();
	}

	private static byte[] bytes(String hex) {
		return HexFormat.of().parseHex(hex.replace(" ", ""));
	}

}
