package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports that stay free while their server is down. They are below the ephemeral
 * ports, and above those of the other modules' tests.
 */
final class FreePorts {

	private static int next = ThreadLocalRandom.current().nextInt(30_000, 32_500);

	private FreePorts() {
	}

	static synchronized int next() {
		while (true) {
			try (ServerSocket socket = new ServerSocket(next++, 1, InetAddress.getLoopbackAddress())) {
				return socket.getLocalPort();
			}
			catch (IOException ex) {
				// The port is in use, so the next is tried.
			}
		}
	}

}
