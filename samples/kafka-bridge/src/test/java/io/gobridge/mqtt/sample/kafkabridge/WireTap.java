package io.gobridge.mqtt.sample.kafkabridge;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.sample.kafkabridge.Devices.Reading;

/**
 * Passes the bridge's connections on to the broker, and notes the order in which readings
 * first reach the bridge. That can differ from the publisher's order, since Mosquitto
 * lets new messages overtake a backlog.
 */
final class WireTap implements AutoCloseable {

	private static final Pattern NUMBER = Pattern.compile("\\{\"number\":(\\d+),");

	private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

	private final Set<Reading> received = new LinkedHashSet<>();

	WireTap(int brokerPort) throws IOException {
		run(() -> {
			while (true) {
				Socket bridge = this.server.accept();
				Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
				bridge.setTcpNoDelay(true);
				broker.setTcpNoDelay(true);
				run(() -> {
					try {
						bridge.getInputStream().transferTo(broker.getOutputStream());
					}
					finally {
						broker.shutdownOutput();
					}
				});
				run(() -> {
					try (bridge; broker) {
						passPackets(broker, bridge);
					}
				});
			}
		});
	}

	int port() {
		return this.server.getLocalPort();
	}

	synchronized List<Reading> received() {
		return List.copyOf(this.received);
	}

	private void passPackets(Socket broker, Socket bridge) throws IOException {
		DataInputStream input = new DataInputStream(new BufferedInputStream(broker.getInputStream()));
		OutputStream output = new BufferedOutputStream(bridge.getOutputStream());
		while (true) {
			int type = input.readUnsignedByte();
			output.write(type);
			int length = 0;
			for (int shift = 0, digit = 128; digit >= 128; shift += 7) {
				digit = input.readUnsignedByte();
				output.write(digit);
				length |= (digit & 127) << shift;
			}
			byte[] body = new byte[length];
			input.readFully(body);
			if (type >> 4 == 3) {
				note(body);
			}
			output.write(body);
			output.flush();
		}
	}

	private synchronized void note(byte[] publish) {
		String text = new String(publish, StandardCharsets.ISO_8859_1);
		Matcher number = NUMBER.matcher(text);
		if (number.find()) {
			this.received.add(new Reading(text.substring(2, 2 + publish[1]), Long.parseLong(number.group(1))));
		}
	}

	private static void run(Transfer transfer) {
		Thread thread = new Thread(() -> {
			try {
				transfer.run();
			}
			catch (IOException ex) {
				// A socket was closed, which ends this thread.
			}
		}, "wire-tap");
		thread.setDaemon(true);
		thread.start();
	}

	@Override
	public void close() throws IOException {
		this.server.close();
	}

	private interface Transfer {

		void run() throws IOException;

	}

}
