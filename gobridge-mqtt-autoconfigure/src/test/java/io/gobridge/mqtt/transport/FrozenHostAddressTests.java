package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.transport.socket.HostAddresses;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which IP address of a host name is dialled after a connection has ended. */
class FrozenHostAddressTests {

	private final HostAddresses addresses = new HostAddresses(
			(host) -> new InetAddress[] { InetAddress.getByName("127.0.0.1"), InetAddress.getByName("127.0.0.2") },
			SessionClock.SYSTEM);

	@ParameterizedTest
	@CsvSource({ "true, 127.0.0.1", "false, 127.0.0.2" })
	void anIpAddressStaysFirstUnlessItWentSilent(boolean answers, String next) throws IOException {
		try (ScriptedBroker broker = ScriptedBroker.run(); WireFixture wire = new WireFixture()) {
			ReflectionTestUtils.setField(wire.connector, "addresses", this.addresses);
			RecordingListener listener = new RecordingListener();
			BrokerConnection connection = wire.connect(Requests.to(broker.url()).build(), listener);
			ScriptedConnection peer = broker.accept();
			peer.handshake();
			listener.awaitConnected();
			connection.ping();
			peer.expectPingreq();
			if (answers) {
				peer.send(Packets.pingresp(), Packets.publish("behind").build());
				listener.awaitReceived(1);
			}
			connection.close(Duration.ZERO, 0);
			listener.awaitClosed();
			assertThat(nextAddress()).isEqualTo(next);
		}
	}

	private String nextAddress() throws IOException {
		List<InetSocketAddress> dialled = new ArrayList<>();
		this.addresses.connect(() -> new Socket() {

			@Override
			public void connect(SocketAddress address, int timeout) {
				dialled.add((InetSocketAddress) address);
			}

		}, "broker", 1883, 10).close();
		return dialled.get(0).getAddress().getHostAddress();
	}

}
