package io.gobridge.mqtt.transport.socket;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

import io.gobridge.mqtt.runtime.SessionClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.abort;

/**
 * Tests for {@link HostAddresses}.
 */
class HostAddressesTests {

	private final HostAddresses addresses = new HostAddresses(
			(host) -> new InetAddress[] { InetAddress.getByName("127.0.0.2"), InetAddress.getByName("127.0.0.1") },
			SessionClock.SYSTEM);

	@BeforeEach
	void requireASecondLoopbackAddress() throws IOException {
		try {
			new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2")).close();
		}
		catch (BindException ex) {
			abort("127.0.0.2 is not a loopback address here (macOS: sudo ifconfig lo0 alias 127.0.0.2)");
		}
	}

	@Test
	void aDeadAddressIsFollowedByTheNext() throws IOException {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
				Socket socket = this.addresses.connect(Socket::new, "broker", server.getLocalPort(), 10)) {
			assertThat(socket.getInetAddress().getHostAddress()).isEqualTo("127.0.0.1");
		}
	}

	@Test
	void oneThatAnswersAndIsNoBrokerIsNotTriedFirstAgain() throws IOException {
		try (ServerSocket other = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.2"));
				ServerSocket server = new ServerSocket(other.getLocalPort(), 5, InetAddress.getByName("127.0.0.1"))) {
			int port = server.getLocalPort();
			assertThat(connected(port)).isEqualTo("127.0.0.2");
			assertThat(connected(port)).isEqualTo("127.0.0.1");
			this.addresses.proven();
			assertThat(connected(port)).isEqualTo("127.0.0.1");
			assertThat(connected(port)).isEqualTo("127.0.0.2");
		}
	}

	private String connected(int port) throws IOException {
		try (Socket socket = this.addresses.connect(Socket::new, "broker", port, 10)) {
			return socket.getInetAddress().getHostAddress();
		}
	}

	@Test
	void allThatFailedAreNamed() throws IOException {
		int port;
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
			port = server.getLocalPort();
		}
		assertThatExceptionOfType(IOException.class)
			.isThrownBy(() -> this.addresses.connect(Socket::new, "broker", port, 10))
			.withMessageContaining("127.0.0.1")
			.satisfies((ex) -> assertThat(ex.getSuppressed()[0]).hasMessageContaining("127.0.0.2"));
	}

}
