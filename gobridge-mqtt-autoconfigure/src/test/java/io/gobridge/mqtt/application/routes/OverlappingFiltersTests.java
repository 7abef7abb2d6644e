package io.gobridge.mqtt.application.routes;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Two routes whose filters overlap, at a broker that the test plays.
 */
@Timeout(300)
class OverlappingFiltersTests {

	private final List<String> exact = new CopyOnWriteArrayList<>();

	private final List<String> wild = new CopyOnWriteArrayList<>();

	private TestEngine start(String url) {
		return TestEngine.start(url, "overlap", route("exact", "h/1", this.exact), route("wild", "h/+", this.wild));
	}

	private static MqttRouteDefinition route(String id, String topic, List<String> handled) {
		return MqttRouteDefinition.builder(id)
			.topic(topic)
			.handler((delivery) -> handled.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build();
	}

	private static int identifier(ScriptedConnection connection, String filter) {
		return connection.packets(PacketType.SUBSCRIBE)
			.stream()
			.map(ReceivedPacket::subscribe)
			.filter((subscribe) -> subscribe.subscriptions().get(0).filter().equals(filter))
			.mapToInt((subscribe) -> subscribe.properties()
				.number(Property.SUBSCRIPTION_IDENTIFIER)
				.orElseThrow()
				.intValue())
			.findFirst()
			.orElseThrow();
	}

	private static byte[] message(String payload, int packetId, int identifier) {
		return Packets.publish("h/1")
			.qos(1, packetId)
			.payload(payload)
			.with(Property.SUBSCRIPTION_IDENTIFIER, identifier)
			.build();
	}

	@Test
	void oneCopyWithOneOfTwoIdentifiersIsAcknowledgedWhenBothHaveHandledIt() {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond(); TestEngine engine = start(broker.url())) {
			ScriptedConnection connection = broker.accept();
			int named = identifier(connection, "h/1");
			connection.send(message("first", 1, named));
			connection.expectPuback(1);
			assertThat(this.exact).containsExactly("first");
			assertThat(this.wild).containsExactly("first");
			connection.send(message("second", 2, named));
			connection.expectPuback(2);
			assertThat(this.exact).containsExactly("first", "second");
			assertThat(this.wild).containsExactly("first", "second");
			assertThat(engine.session().snapshot().epoch()).as("on one connection").isOne();
		}
	}

	@Test
	void aCopyForEachIdentifierIsHandledOnceForEach() {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond(); TestEngine engine = start(broker.url())) {
			ScriptedConnection connection = broker.accept();
			for (int i = 1; i < 6; i += 2) {
				connection.send(message("m" + i, i, identifier(connection, "h/1")),
						message("m" + i, i + 1, identifier(connection, "h/+")));
				connection.expectPuback(i);
				connection.expectPuback(i + 1);
			}
			assertThat(this.exact).containsExactly("m1", "m3", "m5");
			assertThat(this.wild).containsExactly("m1", "m3", "m5");
			assertThat(engine.session().snapshot().epoch()).as("on one connection").isOne();
		}
	}

	@Test
	void copiesThatNameAllFiltersAreForTheRoutesOfAll() {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond(); TestEngine engine = start(broker.url())) {
			ScriptedConnection connection = broker.accept();
			for (int packetId = 1; packetId <= 2; packetId++) {
				connection.send(Packets.publish("h/1")
					.qos(1, packetId)
					.payload("m")
					.with(Property.SUBSCRIPTION_IDENTIFIER, identifier(connection, "h/1"))
					.with(Property.SUBSCRIPTION_IDENTIFIER, identifier(connection, "h/+"))
					.build());
				connection.expectPuback(packetId);
			}
			assertThat(this.exact).containsExactly("m", "m");
			assertThat(this.wild).containsExactly("m", "m");
			assertThat(engine.session().snapshot().epoch()).as("on one connection").isOne();
		}
	}

}
