package io.gobridge.mqtt.application.delivery;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.PublishOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A process was killed between PUBREC and PUBREL. Without a limit for queued messages
 * Mosquitto refuses every publish of the next one, and ends its connection, while as many
 * exchanges are open as it takes at a time.
 */
@EnabledIfMosquitto
@Timeout(120)
class OpenExchangesTests {

	private static final byte[] CONNECT = Packets.packet(PacketType.CONNECT, 0,
			new byte[] { 0, 4, 'M', 'Q', 'T', 'T', 5, 0, 0, 60, 5, 0x11, 0, 0, 1, 0, 0, 2, 'm', 'e' });

	private static final int RECEIVE_MAXIMUM = 20;

	private static final Duration PATIENCE = Duration.ofSeconds(90);

	@Test
	void theNextProcessCompletesThemAndPublishes() throws IOException {
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start()) {
			leaveOpen(broker.port());
			try (TestEngine engine = TestEngine.start(broker.url(), "me")) {
				assertThat(engine.template().publish("out", "x")).failsWithin(Duration.ofSeconds(10))
					.withThrowableThat()
					.havingCause()
					.isInstanceOfSatisfying(MqttPublishException.class,
							(ex) -> assertThat(ex.getReasonCode()).isEqualTo(0x97));
				await().until(() -> engine.session().snapshot().epoch() == 2);
				// The broker first answers a PUBREL for each identifier there is.
				PublishOptions patient = PublishOptions.builder().timeout(PATIENCE).build();
				assertThat(engine.template().publish("out", "x", patient)).succeedsWithin(PATIENCE);
				assertThat(engine.session().snapshot().epoch()).isEqualTo(2);
			}
		}
	}

	private static void leaveOpen(int port) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			OutputStream output = socket.getOutputStream();
			output.write(CONNECT);
			for (int packetId = 1000; packetId < 1000 + RECEIVE_MAXIMUM; packetId++) {
				output.write(Packets.publish("out").qos(2, packetId).payload("left").build());
			}
			output.flush();
			socket.shutdownOutput();
			socket.getInputStream().readAllBytes();
		}
	}

}
