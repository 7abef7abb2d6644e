package io.gobridge.mqtt.broker;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Devices that publish all at once, each over an MQTT 3.1.1 connection of its own. They
 * are bare sockets, which share no code with the engine and send as fast as they can.
 */
public final class Fleet implements AutoCloseable {

	/** The most unfinished QoS 2 publishes that Mosquitto accepts from one connection. */
	private static final int QOS2_WINDOW = 20;

	private static final int TIMEOUT_MILLIS = 120_000;

	private final List<Socket> devices = new ArrayList<>();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private Fleet() {
	}

	public static Fleet connect(int port, int devices) {
		Fleet fleet = new Fleet();
		try {
			for (int i = 0; i < devices; i++) {
				fleet.add(new Socket(Ports.LOOPBACK, port));
			}
			return fleet;
		}
		catch (IOException ex) {
			fleet.close();
			throw new UncheckedIOException(ex);
		}
	}

	private void add(Socket device) throws IOException {
		this.devices.add(device);
		device.setSoTimeout(TIMEOUT_MILLIS);
		device.setTcpNoDelay(true);
		String clientId = UUID.randomUUID().toString().substring(24);
		device.getOutputStream()
			.write(Packets.packet(PacketType.CONNECT, 0,
					new WireWriter().string("MQTT").u8(4).u8(2).u16(0).string(clientId).toByteArray()));
		if (new DataInputStream(device.getInputStream()).readInt() != 0x20020000) {
			throw new IOException("The broker has refused a device");
		}
	}

	/**
	 * Has every device publish at the same moment.
	 * @param each the number of messages of one device
	 * @param messages creates a message from the index of the device and the index of the
	 * message, both from 0
	 * @return completes when the broker has confirmed all messages at QoS 1 and 2
	 */
	public CompletableFuture<Void> burst(int each, BiFunction<Integer, Integer, Message> messages) {
		CompletableFuture<Void> start = new CompletableFuture<>();
		CompletableFuture<?>[] sent = IntStream.range(0, this.devices.size())
			.mapToObj((device) -> CompletableFuture.runAsync(() -> {
				start.join();
				send(device, each, messages);
			}, this.threads))
			.toArray(CompletableFuture[]::new);
		start.complete(null);
		return CompletableFuture.allOf(sent);
	}

	private void send(int device, int count, BiFunction<Integer, Integer, Message> messages) {
		Socket socket = this.devices.get(device);
		ByteArrayOutputStream packets = new ByteArrayOutputStream();
		int unconfirmed = 0;
		try {
			for (int number = 0; number < count; number++) {
				Message message = messages.apply(device, number);
				packets.write(message.packet(number + 1));
				unconfirmed += Math.min(1, message.qos());
				boolean waits = number == count - 1 || (message.qos() == 2 && unconfirmed >= QOS2_WINDOW);
				if (waits || packets.size() > 1 << 16) {
					packets.writeTo(socket.getOutputStream());
					packets.reset();
				}
				while (waits && unconfirmed > 0) {
					unconfirmed -= readConfirmation(socket) ? 1 : 0;
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Reads one acknowledgement, and returns whether it completes a publish. A PUBREC
	 * does not, and is answered with PUBREL.
	 */
	private static boolean readConfirmation(Socket socket) throws IOException {
		byte[] packet = new byte[4];
		new DataInputStream(socket.getInputStream()).readFully(packet);
		ReceivedPacket answer = ReceivedPacket.of(packet);
		if (answer.type() == PacketType.PUBREC) {
			socket.getOutputStream().write(Packets.packet(PacketType.PUBREL, 2, answer.body()));
			return false;
		}
		return true;
	}

	@Override
	public void close() {
		this.threads.shutdownNow();
		for (Socket device : this.devices) {
			try {
				device.close();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	/** One message of a device. */
	public record Message(String topic, int qos, boolean retained, String payload) {

		private byte[] packet(int packetId) {
			WireWriter body = new WireWriter().string(this.topic);
			if (this.qos > 0) {
				body.u16(packetId);
			}
			return Packets.packet(PacketType.PUBLISH, (this.qos << 1) | (this.retained ? 1 : 0),
					body.bytes(this.payload.getBytes(StandardCharsets.UTF_8)).toByteArray());
		}

	}

}
