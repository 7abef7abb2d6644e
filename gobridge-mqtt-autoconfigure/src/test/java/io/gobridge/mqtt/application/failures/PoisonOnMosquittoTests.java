package io.gobridge.mqtt.application.failures;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Mosquitto forwards a Response Topic with a wildcard.
 */
@EnabledIfMosquitto
class PoisonOnMosquittoTests {

	private static final byte[] CONNECT = Packets.packet(PacketType.CONNECT, 0,
			new byte[] { 0, 4, 'M', 'Q', 'T', 'T', 5, 2, 0, 60, 0, 0, 1, 'p' });

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private final MqttRouteDefinition route = MqttRouteDefinition.builder("r")
		.topic("in/#")
		.qos(2)
		.handler((delivery) -> this.handled.add(new String(delivery.payload())))
		.build();

	@Test
	void endsOneConnectionAndIsSettledOnTheNextAlsoInTheNextProcess() throws Exception {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			try (TestEngine first = TestEngine.start(broker.url(), "me", this.route)) {
				publish(broker.url());
				await().until(() -> this.handled.contains("good"));
				await().until(() -> first.router().statistics().poisonCount(Poison.MALFORMED) == 2);
				await().until(() -> first.router().snapshot().unsettled() == 0);
				assertThat(first.session().statistics().rejected()).isOne();
				assertThat(first.session().statistics().reconnects()).isOne();
			}
			try (TestEngine second = TestEngine.start(broker.url(), "me", this.route)) {
				this.handled.clear();
				publish(broker.url());
				await().until(() -> this.handled.contains("good"));
				await().until(() -> second.router().snapshot().unsettled() == 0);
				assertThat(second.session().statistics().rejected()).isOne();
				assertThat(second.router().statistics().poisonCount(Poison.MALFORMED)).isEqualTo(2);
			}
		}
	}

	private static void publish(String url) throws IOException {
		URI address = URI.create(url);
		try (Socket socket = new Socket(address.getHost(), address.getPort())) {
			OutputStream output = socket.getOutputStream();
			output.write(CONNECT);
			output.write(
					Packets.publish("in/1").qos(1, 1).with(Property.RESPONSE_TOPIC, "reply/#").payload("bad").build());
			output.write(
					Packets.publish("in/2").qos(2, 2).with(Property.RESPONSE_TOPIC, "reply/#").payload("bad").build());
			output.write(Packets.pubrel(2));
			output.write(Packets.publish("in/3").qos(1, 3).payload("good").build());
			output.flush();
			socket.shutdownOutput();
			socket.getInputStream().readAllBytes();
		}
	}

}
